/**
 * The lab's page (templates/lab/lab.html): connects its buttons, its dialogs, and its address to the workbench. All
 * exercises share one page, so that Python only loads once.
 *
 * An exercise of the course has a name, and its address is lab/NAME. A teacher's own has none: its file is in the
 * address's fragment. So is shared work, which is someone's code and its run.
 *
 * @import { Work } from "./sharing.js"
 * @import { Exercise } from "./task.js"
 */
import { AssignmentLink } from "../learner/assignment_link.js";
import { openAssignment } from "../learner/hand_in.js";
import { unsaved } from "../learner/work_layouts.js";
import { isAssigned } from "../lib/assignment.js";
import { closePops, startDialog } from "../lib/dialogs.js";
import { byId, download, hasModifier, onClick, setText, toast } from "../lib/dom.js";
import { FileError } from "../lib/files.js";
import { copy, sharedUrlOf, warnBelow } from "../lib/links.js";
import { isSignedOut } from "../lib/sign_ins.js";
import { startReadingPage } from "../lib/theme.js";
import { currentPath, urlOf } from "../lib/urls.js";
import { keepSamples, t } from "../lib/words.js";
import { useQuoted } from "./answers.js";
import { listEarlierVersions } from "./earlier_versions.js";
import { SavedCode } from "./saved_code.js";
import { fileOf, pack, sourceIn, unpack } from "./sharing.js";
import { exerciseIn } from "./task.js";
import { Workbench } from "./workbench.js";

const boot = startReadingPage();
keepSamples();
useQuoted(boot.quoted);
/** @type {Exercise[]} */
const course = boot.course.map((/** @type {Exercise} */ exercise) => ({
  ...exercise,
  key: exercise.name,
  fragment: "",
}));
await openAssignment(new AssignmentLink());
const bench = new Workbench(course);
/** The exercise that the page was opened with. */
let firstKey = "";
await openAddress(true);
startButtons();
startMenu();
startSharing();
// This event also comes when only the fragment changes.
addEventListener("popstate", () => openAddress());
for (const event of ["storage", "pageshow"]) addEventListener(event, () => bench.catchUp());
addEventListener("beforeunload", (event) => unsaved.size && !isSignedOut && event.preventDefault());

/** Open what the address names, or else the first exercise that the learner hasn't solved. */
async function openAddress(isFirst = false) {
  const { href, hash } = location;
  const fromPath = course.find(({ name }) => currentPath() === `lab/${name}`);
  const link = await unpack(hash).catch(() => toast(t("exercise.bad_link")));
  const fromLink = link?.file ? await exerciseIn(link.file) : null;
  // The address may have changed while the link was unpacked.
  if (href !== location.href) return openAddress(isFirst);

  const requested = fromLink ?? fromPath;
  const exercise = requested ?? firstUnsolved();
  if (isFirst) firstKey = (fromPath ?? fromLink)?.key ?? "";

  const url = new URL(requested ? href : urlOf(`lab/${exercise.name}`) + location.search + hash);
  if (!link) url.hash = "";
  // Otherwise, a reload would make this exercise the assigned one.
  if (exercise.key !== firstKey) url.searchParams.delete("assignment");
  history.replaceState(null, "", url);

  const work = link?.work ?? null;
  const isOpen = !isFirst && exercise.file === bench.exercise.file && exercise.key === bench.exercise.key;
  if (!isOpen) void bench.open(exercise, work);
  else if (work || bench.isShared) void bench.open(bench.exercise, work);
}

/** Return the first exercise that the learner hasn't solved, or else the very first. */
function firstUnsolved() {
  return course.find(({ key }) => new SavedCode(key).passed === null) ?? course[0];
}

/** Go to another address of the lab without loading the page again. @param {string} path @param {string} [fragment] */
function navigate(path, fragment = "") {
  const url = urlOf(path) + fragment;
  if (url !== location.href) history.pushState(null, "", url);
  return openAddress();
}

function startButtons() {
  // The reference would cover the answer.
  const start = (/** @type {"check" | "run"} */ action) => {
    byId("api").togglePopover(false);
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
    await navigate(`lab/${name}`);
    byId("exercise-title").focus();
  });
  // A teacher's exercise is in the fragment, so it has to come along into another language.
  for (const link of /** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll("a[hreflang]")))
    link.addEventListener("click", () => (link.hash = location.hash));
  addEventListener("keydown", (event) => {
    if (event.key === "Escape") byId("api").togglePopover(false);
    const isCheckShortcut = event.key === "Enter" && (event.ctrlKey || event.metaKey);
    if (!isCheckShortcut || !byId("code").matches(":focus-within")) return;
    event.preventDefault();
    start("check");
  });
}

function startMenu() {
  byId("code-menu").addEventListener("click", closePops);
  onClick("start-over", () => bench.replace(bench.exercise.start));
  startDialog("solution-dialog", "solution");
  onClick("use-solution", () => bench.replace(bench.exercise.solution));
  startDialog("earlier-dialog", "earlier", () => listEarlierVersions(bench));
  onClick("download", () => {
    const { name } = bench.exercise;
    download(fileOf(name, bench.editor.code), `${name.replaceAll("-", "_") || "protocol"}.py`);
  });
  startPicker("upload", "file", (code) => bench.replace(code));
  startPicker("open-exercise", "exercise-file", async (file) => navigate("lab", await pack(file, null)));
  byId("open-exercise").hidden = isAssigned();
}

/** Let a button open a file picker, and pass on the file's text. @param {string} buttonId @param {string} inputId @param {(code: string) => unknown} onText */
function startPicker(buttonId, inputId, onText) {
  const picker = byId(inputId, HTMLInputElement);
  onClick(buttonId, () => picker.click());
  picker.addEventListener("change", async () => {
    const file = picker.files?.[0];
    try {
      if (file) await onText(await sourceIn(file));
    } catch (error) {
      bench.refuse(
        error instanceof FileError ? error.message : t("exercise.file_too_long", { name: file?.name ?? "" }),
      );
    }
    // Otherwise, choosing the same file again would do nothing.
    picker.value = "";
  });
}

function startSharing() {
  const includeCode = byId("share-code", HTMLInputElement);
  startDialog("share-dialog", "share", () => {
    // A teacher who has tried their own exercise has the answer in the editor, so they get a choice.
    const isFromCourse = bench.exercise.name !== "";
    includeCode.checked = isFromCourse;
    byId("share-choice").hidden = isFromCourse;
    void showShareLink();
  });
  includeCode.addEventListener("change", showShareLink);
  warnBelow(byId("share-link").parentElement);
  onClick("share-copy", () => copy(byId("share-copy", HTMLButtonElement)));
}

/** Fill the dialog with the link and what it contains, or say that it would be too long. */
async function showShareLink() {
  const field = byId("share-link", HTMLInputElement);
  const includeCode = byId("share-code", HTMLInputElement);
  const { file, name } = bench.exercise;
  const work = includeCode.checked ? bench.work : null;
  field.value = "";
  setText(byId("share-what"), describeLink(bench.exercise, work));
  try {
    const fragment = await pack(name ? "" : file, work);
    const isStillWanted = includeCode.checked === (work !== null);
    if (isStillWanted) field.value = sharedUrlOf(name ? `lab/${name}` : "lab") + fragment;
  } catch {
    setText(byId("share-what"), t("exercise.too_long"));
  }
}

/** Say what a link contains. @param {Exercise} exercise @param {Work | null} work */
function describeLink({ name, solution }, work) {
  const sentences = [];
  if (!name) sentences.push(t(solution ? "exercise.share_solution" : "exercise.share_exercise"));
  if (work) sentences.push(t(work.recording || work.charts.length ? "exercise.share_run" : "exercise.share_code"));
  sentences.push(t("exercise.share_private"));
  return sentences.join(" ");
}
