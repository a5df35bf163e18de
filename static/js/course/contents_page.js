/**
 * All chapters, and the learner's progress in them, which can be exported, imported, and reset.
 *
 * @import { RecentRoom } from "../lib/storage.js"
 */

import { followProgress, markMilestones } from "../learner/milestones.js";
import { Progress, ProgressError } from "../learner/progress.js";
import { exportScores, importScores } from "../learner/scores.js";
import { forgetSolutions } from "../learner/stored_work.js";
import { startDialog } from "../lib/dialogs.js";
import { byId, createElement, download, setText, showProblem } from "../lib/dom.js";
import { engine } from "../lib/http.js";
import { recentRooms } from "../lib/storage.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { followAssignments } from "./due.js";

const FILE = "quorumscope-progress.json";
/** Far more than a complete progress file needs. Without a server, the file also has all rooms. */
const BYTES_MAX = engine ? 200_000_000 : 1_000_000;
const backup = () => import("../local/backup.js");

startReadingPage();
const progress = Progress.load();
/** @type {Map<string, boolean>} */
let handedIn = new Map();

function draw() {
  const next = markMilestones(progress, handedIn);
  const link = next?.querySelector("a") ?? byId("rules", HTMLAnchorElement);
  const done = document.querySelectorAll("[data-lesson][data-state=done]").length;
  const all = document.querySelectorAll("[data-lesson]").length;
  const isNew = progress.lessons.size === 0 && !done;
  byId("go", HTMLAnchorElement).href = link.href;
  setText(byId("go-label"), t(isNew ? "course.start" : "course.continue"));
  setText(byId("go-title"), next?.dataset.name ?? link.text);
  setText(byId("done"), isNew ? t("course.no_account") : t("course.count", { done, all }));
  byId("sandboxes").replaceChildren(...recentRooms().map(sandboxItem));
}

/** Most sandboxes have the same title, so the time tells them apart. @param {RecentRoom} room */
function sandboxItem({ id, title, opened_ms }) {
  const item = createElement("li");
  item.append(Object.assign(createElement("a", "", title), { href: urlOf(`r/${id}`) }));
  if (opened_ms) {
    const { lang } = document.documentElement;
    const time = new Date(opened_ms).toLocaleString(lang, { dateStyle: "medium", timeStyle: "short" });
    item.append(createElement("p", "soft", t("course.opened", { time })));
  }
  return item;
}

/** Say what was done with the progress, and draw it. @param {string} text @param {boolean} [isProblem] */
function report(text, isProblem = false) {
  setText(byId("progress-status", HTMLElement), isProblem ? "" : text);
  showProblem(byId("progress-problem", HTMLElement), isProblem ? text : "");
  draw();
}

async function exportProgress() {
  const rooms = engine ? await (await backup()).exportRooms().catch(() => null) : {};
  const all = { ...progress.all(), ...rooms, challenges: exportScores() };
  download(new Blob([`${JSON.stringify(all, null, 2)}\n`], { type: "application/json" }), FILE);
  report(t(rooms ? "course.exported" : "local.no_database", { file: FILE }), !rooms);
}

/** @param {File} file */
async function importProgress(file) {
  if (file.size > BYTES_MAX) return report(t("course.too_large"), true);
  const reached = () =>
    new Map([...progress.lessons].map(([slug, { reached, finished }]) => [slug, finished ? Infinity : reached]));
  const before = reached();
  const text = await file.text();
  try {
    progress.merge(text);
    importScores(JSON.parse(text).challenges);
  } catch (error) {
    if (!(error instanceof ProgressError)) throw error;
    return report(t(error.code), true);
  }
  const advancedLessons = [...reached()].filter(([slug, place]) => place > (before.get(slug) ?? -1));
  const summary = t("course.imported", {}, advancedLessons.length);
  if (!engine) return report(summary);

  const { importRooms } = await backup();
  const roomCount = await importRooms(JSON.parse(text)).catch(() => undefined);
  if (roomCount === undefined) return report(t("local.no_database"), true);
  if (roomCount === null) return report(t("local.damaged"), true);
  return report(roomCount ? `${summary} ${t("local.imported", {}, roomCount)}` : summary);
}

function resetProgress() {
  for (const slug of [...progress.lessons.keys()]) progress.reset(slug);
  forgetSolutions();
  report(t("course.was_reset"));
}

const file = byId("progress-file", HTMLInputElement);
file.addEventListener("change", async () => {
  const [chosen] = file.files ?? [];
  if (chosen) await importProgress(chosen);
  // Allow choosing the same file again.
  file.value = "";
});
const resetting = startDialog("forget", "progress-forget");
byId("forget-yes", HTMLButtonElement).addEventListener("click", () => {
  resetting.close();
  resetProgress();
});
byId("progress-export", HTMLButtonElement).addEventListener("click", exportProgress);
byId("progress-import", HTMLButtonElement).addEventListener("click", () => file.click());
startDialog("progress", "progress-open");
byId("saved").hidden = false;
followProgress(progress, draw);
followAssignments((loaded) => {
  handedIn = loaded;
  draw();
});
