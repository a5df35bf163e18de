/**
 * The page for joining a class with a code and a name.
 *
 * @import { Error as Refusal } from "../wire.js"
 * @import { Choices } from "./entrance.js"
 */
import { html, render } from "lit";
import { studentRequests } from "../learner/hand_in.js";
import { isSameName } from "../learner/stored_work.js";
import { mayRetry, updateNames } from "../lib/class_requests.js";
import { byId, onClick, onSubmit, setText, showProblem } from "../lib/dom.js";
import { send } from "../lib/http.js";
import { classesAs, loadSignIns, signIns } from "../lib/sign_ins.js";
import { readStored, writeStored } from "../lib/storage.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { earlierStudents } from "./entrance.js";
import { button } from "./forms.js";
import { choicesIn, entrance, signOutLink, workField } from "./sign_in.js";

/** How many of the classes that this browser is already in to list, the newest first. */
const KNOWN_SHOWN = 3;
/** How often to ask again at the door. */
const ASK_EVERY_MS = 2000;
/** Refusals that a student who has joined before can get past. */
const FOR_NEWCOMERS = new Set(["name_taken", "door_closed", "class_full"]);
/** Stores the request at the door, so that a reload keeps its number. */
const WAITING = "quorumscope.waiting";
/** Stores a random key until the student is in. If an answer gets lost, the next request gets the same one. */
const IDEMPOTENCY_KEY = "quorumscope.joining";

/** @typedef {{ code: string, name: string, returning: boolean, ticket?: string }} JoinForm */

startReadingPage();

const form = byId("join", HTMLFormElement);
const code = byId("join-code", HTMLInputElement);
const name = byId("join-name", HTMLInputElement);
const again = byId("join-again", HTMLButtonElement);
const remember = byId("join-remember", HTMLInputElement);
let isAsking = false;
/** The class in which the visitor has said that they aren't the student who this browser knows. */
let newPersonIn = "";
const idempotency_key = readStored(IDEMPOTENCY_KEY, true) ?? crypto.getRandomValues(new Uint32Array(5)).join("-");

onSubmit(form, () => join(false));
again.addEventListener("click", () => void join(true));
onClick("join-cancel", () => {
  writeStored(WAITING, null, true);
  location.reload();
});
code.addEventListener("keydown", (event) => {
  if (event.key !== "Enter" || event.isComposing || !code.value.trim() || name.value.trim()) return;
  event.preventDefault();
  name.focus();
});
for (const field of [code, name]) field.addEventListener("input", () => showFieldProblem(field, ""));
addEventListener("pageshow", (event) => {
  if (event.persisted) isAsking = false;
});
byId("join-device").addEventListener("change", () => showFieldProblem(remember, ""));
name.addEventListener("input", showChoices);
showChoices();
(code.value ? name : code).focus();
await loadSignIns();
listKnownClasses();
void resume();

function showChoices() {
  render(workField(name.value.trim()), byId("join-choices"));
}

/** Continue to wait after a reload. Or offer the way back, if the student has scanned its code again. */
async function resume() {
  /** @type {[string, JoinForm, Choices?] | null} */
  const waiting = JSON.parse(readStored(WAITING, true) ?? "null");
  const [waitingClassId, request, choices] = waiting ?? [];
  const hasJoined = signIns().some(({ role }) => role === "student");
  let classId = waitingClassId;
  if (code.value && (waiting || hasJoined)) {
    const answer = await send("classes/find", { code: code.value });
    classId = answer.class_id;
  }
  if (!classId || isAsking) return;

  if (request && classId === waitingClassId) {
    isAsking = true;
    code.value = request.code;
    name.value = request.name;
    return ask(classId, request, choices);
  }
  if (!name.value && (await entrance.offerReturn(classId, "student"))) return enter(classId);
  const known = await knownStudent(classId);
  if (known.name && !isAsking && !name.value) askWho(classId, known.name, "");
}

/**
 * Return the `name` under which this browser is in a class, or an `error`.
 * @param {string} id @returns {Promise<{ name?: string, error?: Refusal | null }>}
 */
async function knownStudent(id) {
  await loadSignIns();
  const requests = studentRequests(id);
  return requests.token && id !== newPersonIn ? requests.ask("me") : {};
}

/**
 * Ask whether the visitor is the student who this browser knows, because a computer can be shared.
 * @param {string} id of the class @param {string} known that student's name @param {string} typed the name, or ""
 */
function askWho(id, known, typed) {
  const box = byId("join-who");
  const joinAsOther = () => {
    newPersonIn = id;
    isAsking = false;
    box.hidden = true;
    form.hidden = false;
    name.focus();
    if (typed) void join(false);
  };
  render(
    html`<h2 id="join-who-title">${t(typed ? "join.who" : "join.who_known", { known, name: typed })}</h2>
      ${button(t("join.continue_as", { name: known }), () => enter(id), typed ? "" : "primary")}
      ${button(t(typed ? "join.as" : "join.as_other", { name: typed }), joinAsOther, typed ? "primary" : "")}`,
    box,
  );
  form.hidden = true;
  byId("join-known").hidden = true;
  box.hidden = false;
  box.focus();
}

/** @param {boolean} returning whether the student has joined under this name on another device */
async function join(returning) {
  const hasName = name.value.trim() !== "";
  const hasCode = code.value.trim() !== "";
  showFieldProblem(name, hasName ? "" : t("join.name_required"));
  showFieldProblem(code, hasCode ? "" : t("join.code_required"));
  if (isAsking || !hasName || !hasCode) return;

  // A second request would add a second member.
  isAsking = true;
  setText(byId("join-problem"), "");
  const lookup = await send("classes/find", { code: code.value });
  if ("error" in lookup) return showRefusal(lookup.error);
  const typed = name.value.trim();
  const known = await knownStudent(lookup.class_id);
  const earlier = await earlierStudent(lookup.class_id, typed);
  if (mayRetry(known, 1)) showRefusal(known.error);
  else if (known.name?.toLowerCase() === typed.toLowerCase()) enter(lookup.class_id);
  else if (earlier) await switchTo(earlier);
  else if (known.name) askWho(lookup.class_id, known.name, typed);
  else if (!new FormData(form).has("remember")) askAboutDevice();
  else await ask(lookup.class_id, { code: code.value, name: name.value, returning });
}

/** No default is safe: a shared computer must forget a student, and their own phone may be their only way back. */
function askAboutDevice() {
  isAsking = false;
  showFieldProblem(remember, t("join.remember_required"));
}

/** Return the student with this name who was here before another, if their token works. @param {string} id @param {string} typed */
async function earlierStudent(id, typed) {
  const working = await updateNames((signIn) => signIn.id === id && !signIn.isCurrent);
  return earlierStudents(id).find((student) => isSameName(student.name, typed) && working.has(student.token));
}

/** @param {import("./entrance.js").Person} student */
async function switchTo(student) {
  if (await entrance.offerSignIn(student)) enter(student.id);
  else isAsking = false;
}

/**
 * Ask to join, and repeat the request while the student waits at the door.
 * @param {string} id
 * @param {JoinForm} request
 */
async function ask(id, request, choices = choicesIn(new FormData(form))) {
  writeStored(IDEMPOTENCY_KEY, idempotency_key, true);
  const answer = await send(`classes/${id}/members`, { ...request, idempotency_key });
  const { token, error, number, ticket = request.ticket } = answer;
  if (token) {
    await entrance.signInAs({ id, title: answer.title, role: "student", name: request.name.trim(), token }, choices);
    enter(id);
  } else if (error || !ticket) showRefusal(error);
  else {
    // Without a connection, keep waiting.
    if (number) showWaiting(number, request);
    writeStored(WAITING, JSON.stringify([id, { ...request, ticket }, choices]), true);
    setTimeout(() => void ask(id, { ...request, ticket }, choices), ASK_EVERY_MS);
  }
}

/** Replace this page, or the Back button would lead into the class again. @param {string} id */
function enter(id) {
  writeStored(IDEMPOTENCY_KEY, null, true);
  writeStored(WAITING, null, true);
  location.replace(urlOf(`class/${id}/live#joined`));
}

/** @param {number} number @param {JoinForm} request */
function showWaiting(number, request) {
  setText(byId("join-number"), String(number));
  setText(byId("join-how"), t("join.wait", { name: request.name }));
  if (form.hidden) return;
  form.hidden = true;
  const box = byId("join-waiting");
  box.hidden = false;
  box.focus();
}

/** @param {Refusal | null} [error] without one, there was no answer */
function showRefusal(error) {
  isAsking = false;
  writeStored(WAITING, null, true);
  byId("join-waiting").hidden = true;
  if (form.hidden) {
    form.hidden = false;
    name.focus();
  }
  again.hidden = !FOR_NEWCOMERS.has(error?.code ?? "");
  const sentence = error?.code === "name_taken" ? t("join.name_taken") : (error?.sentence ?? t("join.no_answer"));
  if (error?.field === "code") showFieldProblem(code, sentence);
  else if (error?.field === "name") showFieldProblem(name, sentence);
  else setText(byId("join-problem"), sentence);
}

/**
 * Show what's wrong with a field and focus it, or clear the message.
 * @param {HTMLInputElement} field
 * @param {string} problem
 */
function showFieldProblem(field, problem) {
  showProblem(byId(`${field.id}-problem`), problem);
  if (!problem) {
    field.removeAttribute("aria-invalid");
    return;
  }
  field.setAttribute("aria-invalid", "true");
  field.focus();
}

function listKnownClasses() {
  const known = classesAs("student").slice(0, KNOWN_SHOWN);
  byId("join-known").hidden = !known.length;
  const item = (/** @type {{ id: string, title: string }} */ { id, title }) =>
    html`<li><a href=${urlOf(`class/${id}/live#joined`)}>${t("join.back_to", { title: title || t("class.title") })}</a></li>`;
  render([...known.map(item), html`<li>${signOutLink()}</li>`], byId("join-known-list"));
}
