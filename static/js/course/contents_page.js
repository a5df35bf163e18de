/**
 * All chapters, and the learner's progress in them, which can be exported, imported, and reset.
 *
 * @import { RecentRoom } from "../lib/storage.js"
 */

import { followProgress, markMilestones } from "../learner/milestones.js";
import { Progress } from "../learner/progress.js";
import { byId, createElement, setText } from "../lib/dom.js";
import { recentRooms } from "../lib/storage.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { followAssignments } from "./due.js";
import { startProgressDialog } from "./progress_dialog.js";

/** The older sandboxes are folded away. */
const SANDBOXES_SHOWN = 12;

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
  const sandboxes = recentRooms().map(sandboxItem);
  byId("sandboxes").replaceChildren(...sandboxes.slice(0, SANDBOXES_SHOWN));
  byId("older-sandboxes").replaceChildren(...sandboxes.slice(SANDBOXES_SHOWN));
  byId("older").hidden = sandboxes.length <= SANDBOXES_SHOWN;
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

startProgressDialog(() => {
  progress.read();
  draw();
});
followProgress(progress, draw);
followAssignments((loaded) => {
  handedIn = loaded;
  draw();
});
