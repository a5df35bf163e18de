/** The page "Is this history linearizable?": draw or paste a history, and see the checker's verdict. */

import { html } from "lit";
import { byId, onClick, toast } from "../lib/dom.js";
import { shortcutKey } from "../lib/keyboard.js";
import { copyUrl } from "../lib/links.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { keepSamples, t } from "../lib/words.js";
import { answer, choices, remark, tools } from "./cards.js";
import { newChart } from "./chart.js";
import { check } from "./checker.js";
import { Editor } from "./editor.js";
import { exampleHistories } from "./examples.js";
import { focusSelected, startInput } from "./input.js";
import { isLong, readFile, readLink, writeLink } from "./link.js";
import { timelines } from "./timelines.js";

// Wait for a pause before checking typed text, or updating the address. Safari limits how often a page may do the
// latter.
const PAUSE_MS = 300;
const PROBLEMS_MAX = 5;

startReadingPage();
keepSamples();

const editor = new Editor(draw);
const plot = byId("timelines");
const field = byId("history-text", HTMLTextAreaElement);
const PLACEHOLDER = field.placeholder;
const initialField = byId("history-initial", HTMLInputElement);
const picker = byId("history-file", HTMLInputElement);
const button = (/** @type {string} */ id) => byId(id, HTMLButtonElement);
const isField = (/** @type {EventTarget | null} */ target) => target === field || target === initialField;
let addressTimer = 0;
let drawnId = editor.chart.id;
/** Whether the next input in the field replaces all of its text. */
let isReplacingAll = false;

function draw() {
  byId("answer").classList.toggle("exercise", editor.guessFirst);
  for (const [id, view] of Object.entries({ answer, timelines, tools, choices, remark })) show(view(editor), byId(id));
  const problems = editor.loading ? [] : editor.sheet.problems.slice(0, PROBLEMS_MAX);
  show(
    problems.map((problem) => html`<p class="problem">${problem}</p>`),
    byId("problems"),
  );
  drawText();
  if (initialField.value !== editor.initial) initialField.value = editor.initial;
  button("undo").disabled = !editor.past.length;
  button("redo").disabled = !editor.future.length;
  for (const id of ["add-bar", "add-chart", "history-keys"]) byId(id).hidden = !editor.isEditable;
  if (drawnId !== editor.chart.id) scrollToProof();
  drawnId = editor.chart.id;
  clearTimeout(addressTimer);
  addressTimer = window.setTimeout(updateAddress, PAUSE_MS);
}

function drawText() {
  const isShown = !isLong(editor.text);
  // A field only has line feeds. Setting its value again would move the cursor.
  const text = isShown ? editor.text.replace(/\r\n?/g, "\n") : "";
  if (field.value !== text) field.value = text;
  byId("history-long").hidden = isShown;
  field.placeholder = isShown ? PLACEHOLDER : "";
}

function scrollToProof() {
  const bars = /** @type {HTMLElement[]} */ ([...plot.querySelectorAll("[data-proof]")]);
  if (bars.length) plot.scrollTo(bars[0].offsetLeft, Math.min(...bars.map((bar) => bar.offsetTop)));
  else plot.scrollTo(0, 0);
}

async function updateAddress() {
  const { text, initial, guessFirst, sheet } = editor;
  // A chart that was left empty isn't in the text.
  const number = sheet.charts.slice(0, sheet.number).filter(({ bars, verdict }) => bars.length || verdict).length;
  const fragment = isLong(text) ? "" : await writeLink({ text, initial, number, guessFirst });
  if (text === editor.text) history.replaceState(null, "", `#${fragment}`);
}

async function openAddress() {
  clearTimeout(addressTimer);
  const link = await readLink(location.hash.slice(1)).catch(() => editor.refuse(t("history.bad_link")));
  editor.guessFirst = link?.guessFirst ?? false;
  if (typeof link?.text === "string") await editor.load(link.text, link);
  editor.examples = (await examples).charts;
  if (editor.text || editor.loading || editor.sheet.charts.length || editor.sheet.problems.length) draw();
  else editor.open(editor.examples[0] ?? newChart());
}

/** Replace the history. @param {string | Promise<string>} text */
function openAnother(text, after_ms = 0) {
  // The initial value belongs to the history that goes, unless it was typed before there was any.
  const initial = editor.text.trim() ? "" : editor.initial;
  void editor.load(text, { initial, number: 0, after_ms });
}

/** @param {File[]} files */
function openFiles(files) {
  // The verdict on one of them would seem to be about all.
  if (files.length > 1) editor.refuse(t("history.several_files"));
  else if (files[0]) openAnother(readFile(files[0]));
}

async function copyLink() {
  if (isLong(editor.text)) return toast(t("history.no_link"));
  await updateAddress();
  try {
    await copyUrl(location.href);
    toast(t(editor.guessFirst ? "history.copied_exercise" : "history.copied"));
  } catch {
    toast(t("history.copy_by_hand"));
  }
}

onClick("undo", () => editor.undo());
onClick("redo", () => editor.redo());
onClick("clear", () => editor.open(newChart()));
onClick("copy-link", copyLink);
onClick("open-file", () => picker.click());
onClick("add-chart", () => editor.addChart());
onClick("add-bar", () => {
  editor.addBar();
  focusSelected(plot)?.scrollIntoView({ block: "nearest", inline: "nearest" });
});

startInput(editor, plot);
field.addEventListener("beforeinput", () => {
  const { value, selectionStart, selectionEnd } = field;
  isReplacingAll = !(value.slice(0, selectionStart) + value.slice(selectionEnd)).trim();
});
field.addEventListener("input", () => {
  if (isReplacingAll || !field.value.trim()) openAnother(field.value, PAUSE_MS);
  else void editor.load(field.value, { after_ms: PAUSE_MS });
  isReplacingAll = false;
});
initialField.addEventListener(
  "input",
  () => void editor.load(editor.text, { initial: initialField.value, after_ms: PAUSE_MS }),
);
picker.addEventListener("change", () => {
  openFiles([...(picker.files ?? [])]);
  picker.value = "";
});
document.addEventListener("paste", (event) => {
  const text = event.clipboardData?.getData("text") ?? "";
  if (!text || (isField(event.target) && !isLong(text))) return;
  event.preventDefault();
  openAnother(text);
});
document.addEventListener("dragover", (event) => event.dataTransfer?.types.includes("Files") && event.preventDefault());
document.addEventListener("drop", (event) => {
  const files = [...(event.dataTransfer?.files ?? [])];
  if (files.length) event.preventDefault();
  openFiles(files);
});
document.addEventListener("keydown", (event) => {
  if (isField(event.target) || !(event.ctrlKey || event.metaKey) || shortcutKey(event) !== "z") return;
  event.preventDefault();
  if (event.shiftKey) editor.redo();
  else editor.undo();
});
window.addEventListener("hashchange", openAddress);

const examples = check(exampleHistories());
void openAddress();
