/**
 * The editor of a teacher's own chapter. For the format, see docs/reference/files.md.
 *
 * The fragment names the `chapter`, unless it's new. The sandbox also passes an item to `add`.
 *
 * @import { Chapter, ChapterItem } from "../lib/class_requests.js"
 * @import { ChapterSummary } from "../wire.js"
 */
import { html, keyed, nothing, repeat } from "lit";
import { readLink } from "../challenges/links.js";
import { questionAbout, reason, textOf } from "../course/story.js";
import { chapterName, DRAFT, fileName, moment, reasonOf, storedDraft } from "../lib/class_requests.js";
import { byId, download, oneAtATime } from "../lib/dom.js";
import { FileError, readText } from "../lib/files.js";
import { isSignedOut } from "../lib/sign_ins.js";
import { readStored, writeStored } from "../lib/storage.js";
import { announced, show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { ChoiceFields } from "./choice_fields.js";
import { button, Dialog, onFields } from "./forms.js";
import { OwnLesson } from "./own_lesson.js";
import { pictureFields } from "./picture_field.js";
import { entrance } from "./sign_in.js";

/**
 * @type {{ class_id: string, limits: Record<string, number>, catalog: { item: ChapterItem, title: string }[], skeleton: { html: string, yaml: string } }}
 */
const boot = startReadingPage();
const requests = await entrance.enterClass(boot.class_id, "teacher");
const dialog = new Dialog();
const fragment = new URLSearchParams(location.hash.slice(1));
let id = fragment.get("chapter") ?? "";
const classPage = urlOf(`teach/${boot.class_id}`);

/** @type {Chapter} */
let chapter = { quorumscope_chapter: 1, title: "", items: [] };
let savedJson = JSON.stringify(chapter);
/** When each version of the chapter was saved. @type {number[]} */
let saved_ms = [];
/** The version that saving replaces, counted from 1. */
let version = 0;
/** The latest version, while an earlier one is on screen. @type {Chapter | null} */
let edited = null;
/** The chapters that a new one can start from. @type {ChapterSummary[]} */
let others = [];
/** The item whose fields are shown. @type {ChapterItem | undefined} */
let expandedItem;
/** @type {WeakMap<ChapterItem, OwnLesson>} */
const ownLessons = new WeakMap();
/** @type {WeakMap<ChapterItem, ChoiceFields>} */
const choiceFields = new WeakMap();
/** What the editor says about each question's right answer. @type {WeakMap<ChapterItem, unknown>} */
const answerKeys = new WeakMap();
let query = "";
let problem = "";

/** @param {ChapterItem} item */
function titleOf(item) {
  const known = boot.catalog.find(
    (entry) => entry.item.kind === item.kind && (entry.item.name ?? "") === (item.name ?? ""),
  );
  return (
    item.title ||
    (item.operation && questionAbout(item.operation)) ||
    item.custom?.title ||
    known?.title ||
    t(`item.${item.kind}`)
  );
}

/** @param {ChapterItem} item @param {boolean} needsFields */
function add(item, needsFields) {
  chapter.items.push(item);
  expandedItem = needsFields ? item : undefined;
  draw();
  document.querySelector(".editor-items > :last-child")?.scrollIntoView({ block: "nearest" });
}

/** @param {Promise<any>} request returns a chapter */
async function startFrom(request) {
  const answer = (await request.catch(() => null)) ?? {};
  const isChapter =
    answer.quorumscope_chapter === 1 &&
    Array.isArray(answer.items) &&
    answer.items.every((/** @type {ChapterItem} */ item) => item?.kind);
  if (isChapter) {
    chapter = answer;
    problem = "";
  } else {
    problem = answer.error ? reasonOf(answer) : t("editor.bad_file");
  }
  draw();
}

const save = oneAtATime(async () => {
  const answer = await requests.ask(id ? `chapters/${id}?version=${version}` : "chapters", "POST", chapter);
  if (!("error" in answer)) return leave();
  // Otherwise, a reload would bring the stale draft back.
  if (answer.error?.code === "stale_chapter") writeStored(DRAFT, null, true);
  const [, index, name] = answer.error?.field?.match(/^items\[(\d+)\]\.?(\w*)/) ?? [];
  const place = Number(index ?? -1);
  expandedItem = chapter.items[place];
  problem = expandedItem ? t("editor.problem", { number: place + 1, sentence: reasonOf(answer) }) : reasonOf(answer);
  draw();
  markInvalid(answer.error?.field === "title" ? "#chapter-title" : `.editor-items [name="${name}"]`);
});

/** Mark the field that the problem is about, if there is one, until it's edited. @param {string} selector */
function markInvalid(selector) {
  const field = document.querySelector(selector);
  if (!(field instanceof HTMLElement)) return;
  field.setAttribute("aria-invalid", "true");
  field.addEventListener("input", () => field.removeAttribute("aria-invalid"), { once: true });
  field.focus();
}

/** The chapter is still here when the teacher comes back from the sandbox. */
function keepDraft() {
  const draft = JSON.stringify({ classId: boot.class_id, id, version, chapter });
  writeStored(DRAFT, draft, true);
  if (readStored(DRAFT, true) === draft) savedJson = JSON.stringify(chapter);
}

function leave() {
  writeStored(DRAFT, null, true);
  savedJson = JSON.stringify(chapter);
  location.assign(`${classPage}#own`);
}

/** @param {ChapterItem} item @param {number} place */
function row(item, place) {
  const { items } = chapter;
  // Each of these buttons moves the item to another place in the list, or removes it if that's null.
  const action = (/** @type {string} */ sign, /** @type {string} */ code, /** @type {number | null} */ to) => {
    const move = () => {
      items.splice(place, 1);
      if (to !== null) items.splice(to, 0, item);
      draw();
    };
    return html`<button class="button quiet square" type="button" title=${t(code)} aria-label="${t(code)}: ${titleOf(item)}"
      ?disabled=${to !== null && !items[to]} @click=${move}>${sign}</button>`;
  };
  const toggle = () => {
    expandedItem = expandedItem === item ? undefined : item;
    draw();
  };
  return html`<li class="card"><div class="editor-row">
      <button class="editor-name" type="button" aria-expanded=${expandedItem === item} @click=${toggle}>
        <small>${place + 1} · ${t(`item.${item.kind}`)}</small> <b>${titleOf(item)}</b></button>
      ${action("↑", "editor.up", place - 1)}${action("↓", "editor.down", place + 1)}${action("×", "editor.remove", null)}
    </div>${expandedItem === item ? fields(item) : nothing}</li>`;
}

/** Return the fields that this kind of item has. @param {ChapterItem} item */
function fields(item) {
  const { limits } = boot;
  const set = (/** @type {Partial<ChapterItem>} */ changes) => {
    Object.assign(item, changes);
    draw();
  };
  const setNotes = (/** @type {{ target: HTMLInputElement }} */ { target }) => set({ notes: target.value });
  const isOwnQuestion = item.kind === "question" && !item.name;
  const isOwnExercise = typeof item.file === "string";
  if (item.files && !ownLessons.has(item)) ownLessons.set(item, new OwnLesson(item, boot, requests, draw));
  const hasChoices = isOwnQuestion && !item.operation;
  if (hasChoices && !choiceFields.has(item)) choiceFields.set(item, new ChoiceFields(limits, item));
  const hasOwnTitle = isOwnQuestion || isOwnExercise || item.packed || item.files;
  const preview =
    item.packed && html`<p><a target="_blank" href=${urlOf(`run#${item.packed}`)}>${t("editor.preview")}</a></p>`;
  return html`<div class="form">${ownLessons.get(item)?.draw()}${isOwnExercise ? exerciseFields(item, set) : nothing}
    ${hasOwnTitle ? titleField(item, isOwnQuestion, set) : nothing}${choiceFields.get(item)?.element}
    ${item.operation ? html`<div ${announced}>${answerKey(item)}</div>` : nothing}${preview || nothing}
    ${isOwnQuestion ? pictureFields(item.picture, limits, (picture) => set({ picture })) : nothing}
    <label class="form-field">${t("editor.notes")}
      <textarea name="notes" rows="3" maxlength=${limits.notes} .value=${item.notes ?? ""} @input=${setNotes}></textarea></label>
  </div>`;
}

/** Return a question's right answer, and why it is. The first call asks the server. @param {ChapterItem} item */
function answerKey(item) {
  if (!answerKeys.has(item)) {
    answerKeys.set(item, nothing);
    void loadAnswerKey(item);
  }
  return answerKeys.get(item);
}

/** @param {ChapterItem} item */
async function loadAnswerKey(item) {
  const key = await requests.ask("question", "POST", { packed: item.packed, operation: item.operation });
  if ("error" in key) answerKeys.set(item, html`<p class="problem">${reasonOf(key)}</p>`);
  else answerKeys.set(item, html`<p><b>${t("editor.right", { choice: textOf(key.right) })}</b></p>${reason(key)}`);
  draw();
}

/** @param {ChapterItem} item @param {boolean} isOwnQuestion @param {(changes: Partial<ChapterItem>) => void} set */
function titleField(item, isOwnQuestion, set) {
  const setTitle = (/** @type {{ target: HTMLInputElement }} */ { target }) => set({ title: target.value });
  const questionLabel = item.operation ? "editor.scene" : "editor.question";
  const questionHint = item.operation ? "poll.run_answers" : "poll.own_about";
  return html`<label class="form-field">${t(isOwnQuestion ? questionLabel : "editor.item_title")}
    <input name="title" maxlength=${boot.limits.question} .value=${item.title ?? ""} @input=${setTitle}>
    ${isOwnQuestion ? html`<small>${t(questionHint)}</small>` : nothing}</label>`;
}

/**
 * Return a listener for a file field. It passes the text on, or shows why the file can't be used.
 * @param {(text: string, name: string) => unknown} onText may throw a FileError
 */
function onFile(onText) {
  return async (/** @type {{ target: HTMLInputElement }} */ { target }) => {
    const [file] = target.files ?? [];
    // Otherwise, choosing the same file again after an edit wouldn't count as a change.
    target.value = "";
    if (!file) return;
    problem = "";
    try {
      await onText(await readText(file), file.name);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      problem = t("editor.file_refused", { reason: error.message });
      draw();
      document.querySelector(".editor-note")?.scrollIntoView({ block: "nearest" });
    }
  };
}

/** Throw a FileError if a file's text isn't JSON. @param {string} text @param {string} name */
function parseJson(text, name) {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new FileError(t("file.not_json", { name, reason: /** @type {SyntaxError} */ (error).message }));
  }
}

/** @param {ChapterItem} item @param {(changes: Partial<ChapterItem>) => void} set */
function exerciseFields({ file, title }, set) {
  const choose = onFile((text) => set({ file: text }));
  const downloadFile = () => download(new Blob([file ?? ""]), fileName(title || "my", "exercise.py"));
  return html`<p>${t("editor.exercise.about")}</p>
    <label class="form-field">${t("editor.exercise.file")}<input name="file" type="file" accept=".py" @change=${choose}></label>
    ${file ? html`<p>${button(t("editor.lesson.download", { kind: "py" }), downloadFile)}</p>` : nothing}`;
}

function addChallenge() {
  const read = (/** @type {FormData} */ fields) => {
    try {
      const { challenge } = readLink([], new URL(String(fields.get("link"))).hash.slice(1));
      if (!challenge) throw new Error("no challenge");
      add({ kind: "challenge", custom: challenge }, false);
      dialog.box.close();
    } catch {
      dialog.problem = t("challenges.bad_link");
      dialog.draw();
    }
  };
  dialog.open(
    t("editor.own.challenge"),
    () => html`<form class="form" @submit=${onFields(read)}><p>${t("editor.challenge_how")}</p>
      <label class="form-field">${t("editor.link")}<input name="link" required autocomplete="off"></label>
      <p><button class="button primary">${t("editor.add")}</button></p></form>`,
  );
}

/** Return the column that adds items: the teacher's own, and those of the course. */
function sources() {
  const words = query.toLowerCase().split(/\s+/);
  const matches = boot.catalog.filter(({ item, title }) =>
    words.every((word) => `${t(`item.${item.kind}`)} ${title} ${item.name}`.toLowerCase().includes(word)),
  );
  const search = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
    query = target.value;
    draw();
  };
  const entry = (/** @type {(typeof matches)[number]} */ { item, title }) =>
    html`<li>${button(html`<small>${t(`item.${item.kind}`)}</small> ${title}`, () => add({ ...item }, false), "item")}</li>`;
  return html`<aside class="card form" ?inert=${chapter.items.length >= (boot.limits.items ?? 0)}>
    <h2>${t("editor.add_own")}</h2>
    <p class="row">${button(t("editor.own.question"), () => add({ kind: "question" }, true))}
      ${button(t("editor.own.lesson"), () => add({ kind: "lesson", files: { html: "", yaml: "" } }, true))}
      ${button(t("item.exercise"), () => add({ kind: "exercise", file: "" }, true))}
      ${button(`${t("editor.own.challenge")}…`, addChallenge)}</p>
    <p class="soft">${t("editor.sandbox_how")} <a href=${urlOf("sandbox")} @click=${keepDraft}>${t("editor.sandbox")}</a></p>
    <label class="form-field"><h2>${t("editor.add_course")}</h2>
      <input type="search" placeholder=${t("editor.search")} @input=${search}></label>
    <ul class="editor-catalog">${matches.map(entry)}</ul>
  </aside>`;
}

/** Return what an empty chapter offers: to copy another chapter, or to import a file. */
function startingPoints() {
  const copy = (/** @type {ChapterSummary} */ other) =>
    button(chapterName(other), () => startFrom(requests.ask(`chapters/${other.id}`)));
  const read = onFile((text, name) => startFrom(Promise.resolve(parseJson(text, name))));
  return html`<div class="card form"><p>${t("editor.empty")}</p><p class="row">${others.map(copy)}</p>
    <label class="form-field">${t("editor.import")}<input type="file" accept=".json" @change=${read}></label></div>`;
}

/** The choice of an earlier version, to undo an edit. */
function versions() {
  if (!id || saved_ms.length < 2) return nothing;
  const choose = async (/** @type {{ target: HTMLSelectElement }} */ { target }) => {
    const chosen = Number(target.value);
    // Looking at an earlier version doesn't lose the teacher's edits.
    edited ??= chapter;
    if (chosen < saved_ms.length) return startFrom(requests.ask(`chapters/${id}?version=${chosen}`));
    chapter = edited;
    edited = null;
    draw();
  };
  const option = (/** @type {number} */ at_ms, /** @type {number} */ place) =>
    html`<option value=${place + 1}>${t("editor.version", { number: place + 1, at: moment(at_ms) })}</option>`;
  return html`<label class="form-field versions">${t("editor.versions")}
    <select @change=${choose}>${saved_ms.map(option).reverse()}</select></label>`;
}

function note() {
  if (edited) return t("editor.old_version");
  return others.find((other) => other.id === id)?.due_ms ? t("editor.assigned") : "";
}

function draw() {
  const rename = (/** @type {{ target: HTMLInputElement }} */ { target }) => (chapter.title = target.value);
  const share = () => download(new Blob([JSON.stringify(chapter, null, 2)]), fileName(chapter.title, "chapter.json"));
  const remove = () =>
    dialog.confirm(t("editor.delete"), t("editor.delete_about"), async () => {
      if (await dialog.settle(requests.ask("commands", "POST", { command: { type: "delete_chapter", chapter: id } })))
        leave();
    });
  const name = html`<input id="chapter-title" required maxlength=${boot.limits.title} .value=${chapter.title} @input=${rename}>`;
  show(
    html`<form class="editor-head" @submit=${onFields(save)}>
        <label class="form-field">${t("editor.title")}${keyed(chapter, name)}</label>
        <button class="button primary">${t("editor.save")}</button>
        ${button(t("editor.export"), share)}${id ? button(`${t("editor.delete")}…`, remove, "quiet") : nothing}
        ${versions()}
        <p class="editor-note ${problem ? "problem" : "soft"}" ${announced}>${problem || note()}</p>
      </form>
      ${chapter.items.length ? html`<ol class="editor-items">${repeat(chapter.items, (item) => item, row)}</ol>` : startingPoints()}
      ${sources()}`,
    byId("editor"),
  );
}

addEventListener("beforeunload", (event) => {
  if (JSON.stringify(chapter) !== savedJson && !isSignedOut) event.preventDefault();
});
const summary = await requests.ask();
if ("error" in summary) location.replace(classPage);
others = summary.chapters ?? [];
saved_ms = others.find((other) => other.id === id)?.saved_ms ?? [];
version = saved_ms.length;
if (id) await startFrom(requests.ask(`chapters/${id}`));
// Saving must not replace a chapter that has failed to load.
if (id && problem) id = "";
savedJson = JSON.stringify(chapter);
const draft = storedDraft();
if (draft?.classId === boot.class_id && draft.id === id) {
  chapter = draft.chapter;
  version = draft.version ?? version;
}
draw();
try {
  const item = JSON.parse(fragment.get("add") ?? "null");
  if (item?.kind) add(item, true);
} catch {
  // A damaged link adds nothing.
}
history.replaceState(null, "", `#${new URLSearchParams({ chapter: id })}`);
