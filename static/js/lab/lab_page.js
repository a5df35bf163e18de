/**
 * The lab's page (templates/lab/lab.html): connects its buttons, its dialogs, and its address to the workbench. All
 * exercises share one page, so that Python only loads once.
 *
 * @import { Exercise } from "./task.js"
 */

import { html } from "lit";
import { openAssignment } from "../assignments/hand_in.js";
import { isAssigned } from "../lib/assignment.js";
import { closePops, startDialog } from "../lib/dialogs.js";
import { byId, copy, download, hasModifier, onClick, setText, toast } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { currentPath, sharedUrlOf, urlOf } from "../lib/urls.js";
import { keepSamples, t } from "../lib/words.js";
import { useQuoted } from "./answers.js";
import { SavedCode, unsaved } from "./saved_code.js";
import { fileOf, pack, sourceIn, unpack } from "./sharing.js";
import { exerciseIn } from "./task.js";
import { Workbench } from "./workbench.js";

const boot = startReadingPage();
keepSamples();
useQuoted(boot.quoted);
/** @type {Exercise[]} */
const course = boot.course.map((/** @type {Exercise} */ one) => ({
  ...one,
  key: one.name,
  fragment: "",
}));
await openAssignment();
const bench = new Workbench(course);
/** The exercise that the page was opened with. */
let firstKey = "";
await follow(true);
startButtons();
startMenu();
startSharing();
// This event also comes when only the fragment changes.
addEventListener("popstate", () => follow());
for (const event of ["storage", "pageshow"]) addEventListener(event, () => bench.catchUp());
addEventListener("beforeunload", (event) => unsaved.size && event.preventDefault());

/** Open what the address names, or else the first exercise that the learner hasn't solved. */
async function follow(isFirst = false) {
  const { href, hash } = location;
  const named = course.find(({ name }) => currentPath() === `lab/${name}`);
  const link = await unpack(hash).catch(() => toast(t("exercise.bad_link")));
  const linked = link?.file ? await exerciseIn(link.file) : null;
  if (href !== location.href) return follow(isFirst);
  const unsolved = course.find(({ key }) => new SavedCode(key).passed === null);
  const exercise = linked ?? named ?? unsolved ?? /** @type {Exercise} */ (course[0]);
  if (isFirst) firstKey = (named ?? linked)?.key ?? "";
  const url = new URL(linked || named ? href : urlOf(`lab/${exercise.name}`) + location.search + hash);
  if (!link) url.hash = "";
  // Otherwise, a reload would make this exercise the assigned one.
  if (exercise.key !== firstKey) url.searchParams.delete("assignment");
  history.replaceState(null, "", url);
  const isOpen = !isFirst && exercise.file === bench.exercise.file && exercise.key === bench.exercise.key;
  if (!isOpen || link?.work || bench.isShared) void bench.open(isOpen ? bench.exercise : exercise, link?.work ?? null);
}

/** @param {string} path @param {string} [fragment] */
function go(path, fragment = "") {
  const url = urlOf(path) + fragment;
  if (url !== location.href) history.pushState(null, "", url);
  return follow();
}

function startButtons() {
  // The reference would cover the answer.
  const start = (/** @type {"check" | "run"} */ action) => {
    byId("api").hidePopover();
    if (bench.exercise.title) void bench[action]();
  };
  onClick("break", () => (bench.request ? bench.sandbox.stop() : start("check")));
  onClick("stop", () => bench.sandbox.stop());
  onClick("run", () => start("run"));
  // On a new device, the untouched code would replace what the student has handed in before.
  const isUntouched = () => bench.editor.code === bench.exercise.start;
  onClick("hand-in", () => (isUntouched() ? toast(t("hand_in.untouched")) : bench.handIn()));
  onClick("hint", () => bench.nextHint());
  onClick("show-checks", () => bench.toggleChecks());
  onClick("code-tab", () => bench.showTab("code"));
  onClick("result-tab", () => bench.showTab("result"));
  onClick("main", async (event) => {
    const name = /** @type {Element} */ (event.target).closest("[data-exercise]")?.getAttribute("data-exercise");
    if (!name || event.shiftKey || hasModifier(/** @type {any} */ (event))) return;
    event.preventDefault();
    await go(`lab/${name}`);
    byId("exercise-title").focus();
  });
  // A teacher's exercise is in the fragment, so it has to come along into another language.
  for (const link of /** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll("a[hreflang]")))
    link.addEventListener("click", () => (link.hash = location.hash));
  addEventListener("keydown", (event) => {
    if (event.key === "Escape") byId("api").hidePopover();
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey) || !byId("code").matches(":focus-within")) return;
    event.preventDefault();
    start("check");
  });
}

function startMenu() {
  byId("code-menu").addEventListener("click", closePops);
  onClick("start-over", () => bench.replace(bench.exercise.start));
  startDialog("solution-dialog", "solution");
  onClick("use-solution", () => bench.replace(bench.exercise.solution));
  startDialog("earlier-dialog", "earlier", () => {
    const { earlier, passed } = bench.saved;
    const versions = [...new Set(passed === null ? earlier : [passed, ...earlier])].map(
      (code) => html`<li><pre tabindex="0" dir="ltr">${code}</pre><button class="button" type="button" data-close
        @click=${() => bench.replace(code)}>${t(code === passed ? "exercise.restore_passed" : "exercise.restore")}</button></li>`,
    );
    show(versions.length ? versions : html`<li>${t("exercise.no_earlier")}</li>`, byId("versions"));
  });
  onClick("download", () => {
    const { name } = bench.exercise;
    download(fileOf(name, bench.editor.code), `${name.replaceAll("-", "_") || "protocol"}.py`);
  });
  startPicker("upload", "file", (code) => bench.replace(code));
  startPicker("open-exercise", "exercise-file", async (file) => go("lab", await pack(file, null)));
  byId("open-exercise").hidden = isAssigned();
}

/** @param {string} button @param {string} input @param {(code: string) => unknown} use */
function startPicker(button, input, use) {
  const picker = byId(input, HTMLInputElement);
  onClick(button, () => picker.click());
  picker.addEventListener("change", async () => {
    const file = picker.files?.[0];
    try {
      if (file) await use(await sourceIn(file));
    } catch {
      toast(t("exercise.bad_file"));
    }
    // Otherwise, choosing the same file again would do nothing.
    picker.value = "";
  });
}

function startSharing() {
  const [field, withCode] = [byId("share-link", HTMLInputElement), byId("share-code", HTMLInputElement)];
  const fill = async () => {
    const { file, name, solution } = bench.exercise;
    const work = withCode.checked ? bench.work : null;
    const what = [
      name ? "" : t(solution ? "exercise.share_solution" : "exercise.share_exercise"),
      work ? t(work.recording || work.charts.length ? "exercise.share_run" : "exercise.share_code") : "",
      t("exercise.share_private"),
    ];
    field.value = "";
    setText(byId("share-what"), what.filter(Boolean).join(" "));
    try {
      const fragment = await pack(name ? "" : file, work);
      if (withCode.checked === Boolean(work)) field.value = sharedUrlOf(name ? `lab/${name}` : "lab") + fragment;
    } catch {
      setText(byId("share-what"), t("exercise.too_long"));
    }
  };
  startDialog("share-dialog", "share", () => {
    // A teacher who has tried their own exercise has the answer in the editor.
    withCode.checked = byId("share-choice").hidden = bench.exercise.name !== "";
    void fill();
  });
  withCode.addEventListener("change", fill);
  onClick("share-copy", () => copy(byId("share-copy", HTMLButtonElement)));
}
