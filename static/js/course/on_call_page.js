/**
 * You're on call, the check of the chapter on Cassandra. After a worked example, the learner only has the console.
 * The stage returns with each ticket's verdict.
 *
 * @import { Draft, Ticket } from "./shifts.js"
 */
import { html, nothing } from "lit";
import { Terminal } from "../console/terminal.js";
import { AssignmentLink } from "../learner/assignment_link.js";
import { assignedItems, joinedClasses, openAssignment } from "../learner/hand_in.js";
import { markMilestones } from "../learner/milestones.js";
import { Progress } from "../learner/progress.js";
import { focusText } from "../lib/announcer.js";
import { byId, createElement, onClick, setLabel, setText } from "../lib/dom.js";
import { announced, show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { t } from "../lib/words.js";
import { Timeline } from "../model/timeline.js";
import { FramedPlayback } from "../player/framed_playback.js";
import { assignedShift, beginShift, introduction, leaveTicket, ownShift, saveDraft, savedDraft } from "./shifts.js";

const STEPS = ["writetime", "example", "rules", "tickets"];
/** @param {number} copies */
const alter = (copies) =>
  `ALTER KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': ${copies}};`;
/** The lines that have run, unseen, when a step begins. @type {Record<string, string[] | undefined>} */
const PREPARED = {
  example: [alter(2), "CONSISTENCY QUORUM;", "UPDATE shop.orders SET cake = 'plum' WHERE name = 'ada';"],
};
/** The lines that a step leads through, by the text that follows each. @type {Record<string, Record<string, string>>} */
const GUIDED = {
  writetime: { after: "SELECT cake, WRITETIME(cake) FROM shop.orders WHERE name = 'ada';" },
  example: {
    up: "nodetool status shop",
    copies: "DESCRIBE KEYSPACE shop;",
    level: "CONSISTENCY;",
    altered: alter(3),
    repaired: "nodetool repair --full shop",
  },
};
/** The questions that find a ticket's cause. */
const METHOD = ["up", "copies", "level", "agree", "written"];
/** Tickets take turns with these wordings. If they depended on the cause, they would give it away. */
const CALLERS = ["first", "second", "third"];
/** The longest times for watching a line, and a drill. */
const LINE_MS = 2500;
const DRILL_MS = 12_000;

/** @type {{ on_call: { id: string, needed: number, lines_max: number } }} */
const { on_call } = startReadingPage();
const { id, needed, lines_max } = on_call;
const progress = Progress.load();
const root = byId("main");
const playback = new FramedPlayback(root);
const section = createElement("section");
root.querySelector(".world")?.append(section);
const terminal = new Terminal(section, enter);

await openAssignment(new AssignmentLink());
const practice = ownShift(progress, id);
let assigned = await dueShift();
let shift = assigned ?? practice;

let step = STEPS.find((name) => name === progress.lesson(id).step) ?? "writetime";
/** @type {Ticket | undefined} */
let ticket;
/** What the learner has entered in this step or ticket. @type {string[]} */
let lines = [];
/** Whether the learner has missed this ticket, and knows its cause. */
let isRetry = false;
let showsHint = false;
let problem = "";
/** Whether the last reply waits for the stage. */
let isPlaying = false;
let queue = Promise.resolve();
let waiting = 0;

/** Return the shift of an assignment that isn't passed yet, preferably the one that the student came from. */
async function dueShift() {
  const due = assignedItems(await joinedClasses()).filter(({ kind, result }) => kind === "tickets" && !result);
  const named = new URLSearchParams(location.search).get("assignment");
  const item = due.find(({ joined, chapter, key }) => named === `${joined.id}/${chapter}/${key}`) ?? due[0];
  return item ? assignedShift(item) : undefined;
}

/** Act after all earlier requests, because a learner can type ahead. @param {() => unknown} act */
function inTurn(act) {
  waiting += 1;
  root.setAttribute("aria-busy", "true");
  queue = queue.then(async () => {
    await act();
    waiting -= 1;
    root.setAttribute("aria-busy", String(waiting > 0));
  });
}

/** Replay lines, and show the result. After a failure, everything stays as it was. @param {Draft} changed */
async function replay(changed) {
  const draft = { number: ticket?.number, isRetry, ...changed };
  const work = {
    number: draft.number,
    lines: [...(PREPARED[step] ?? []), ...draft.lines],
    runs_drill: draft.runs_drill,
  };
  const response = await (step === "tickets" ? shift : introduction)(work);
  problem = typeof response === "string" ? response : "";
  if (typeof response !== "string") {
    const saved = draft.number ? null : savedDraft(response);
    if (saved) return replay(saved);
    ticket = response;
    ({ lines, isRetry } = draft);
    if (draft.number) saveDraft(ticket, draft);
    if (isPassed()) progress.change(id, () => ({ finished: true }));
    watch(ticket);
  }
  draw();
}

function isPassed() {
  return (ticket?.streak ?? 0) >= needed;
}

/** @param {Ticket} shown */
function watch({ view }) {
  const { run, verdict } = view;
  isPlaying = Boolean(run && !verdict && lines.length > 0 && run.from_us < run.until_us);
  if (!run) return playback.stop();
  playback.app.key = view.lines.findLast(({ key }) => key)?.key ?? "ada";
  playback.show({ timeline: Timeline.of(run.changes) }, { from_us: 0, to_us: run.until_us }, run.from_us);
  const onEnd = () => {
    isPlaying = false;
    draw();
  };
  playback.play({ within_ms: verdict ? DRILL_MS : LINE_MS, onEnd });
}

/** @param {string} text */
function enter(text) {
  inTurn(async () => {
    if (!ticket || ticket.view.verdict) return;
    if (lines.length < lines_max) return replay({ lines: [...lines, text] });
    problem = t("ticket.full");
    draw();
  });
}

/** Open a step. The last one has the open ticket, or else the ending. @param {string} name */
async function open(name) {
  step = name;
  ticket = undefined;
  lines = [];
  isRetry = false;
  showsHint = false;
  progress.change(id, ({ reached }) => ({ step, reached: Math.max(reached, STEPS.indexOf(step)) }));
  await replay({ lines });
}

function isOver() {
  return isPassed() && !ticket?.view.verdict;
}

/** Make a move that replaces the text, and let screen readers start there. @param {() => unknown} move */
function turnPage(move) {
  inTurn(async () => {
    await move();
    playback.frame.part("story").scrollTop = 0;
    if (isOver()) byId("score").focus();
    else focusText(byId("ticket"));
  });
}

/** Return the label of the main button, and what it does. @returns {[string, () => unknown]} */
function mainButton() {
  if (!ticket) return [t("question.again"), () => open(step)];
  const nextStep = () => open(STEPS[STEPS.indexOf(step) + 1] ?? step);
  if (step !== "tickets") return [t(guidance().line ? "lesson.skip" : "lesson.next"), nextStep];
  if (!ticket.view.verdict) return [t("ticket.drill"), () => replay({ lines, runs_drill: true })];
  return [t(isPassed() ? "lesson.next" : "ticket.next"), nextTicket];
}

async function nextTicket() {
  if (ticket) leaveTicket(ticket);
  const hasRunOut = ticket?.left === 0 && !isPassed();
  // The link back to the assignments shows the new result.
  if (shift === assigned && (isPassed() || hasRunOut)) await openAssignment(new AssignmentLink());
  if (hasRunOut) shift = practice;
  await open("tickets");
}

function draw() {
  markMilestones(progress);
  byId("ending").hidden = !isOver();
  root.hidden = isOver();
  // A frame would hide the site's header.
  root.classList.toggle("frame", !isOver());
  if (ticket && isOver()) return setText(byId("score"), t("ticket.passed", { tickets: ticket.number - 1 }));

  const view = ticket?.view;
  const isTicket = step === "tickets";
  const takesInput = Boolean(isTicket && view && !view.verdict);
  const entries = view?.lines.slice(PREPARED[step]?.length) ?? [];
  const shown = entries.map((line) =>
    isPlaying && line === entries.at(-1) ? { ...line, is_finished: false, reply: "", note: null } : line,
  );
  const isDiagnosing = step === "example" && !lines.includes(GUIDED.example.altered);
  root.toggleAttribute("data-blind", !view?.run || step === "rules" || isDiagnosing);
  terminal.show({ lines: shown, session: { prompt: view?.prompt ?? "" }, takesInput });

  const go = (/** @type {number} */ place) => turnPage(() => open(STEPS[place] ?? step));
  playback.frame.showSteps({ place: STEPS.indexOf(step), count: STEPS.length, go });
  const hasLine = Boolean(guidance().line);
  if (!hasLine && document.activeElement?.id === "new-line") byId("go").focus();
  show(isTicket ? ticketText() : introductionText(), byId("ticket"));
  byId("hint").hidden = !takesInput;
  byId("hint").setAttribute("aria-pressed", String(showsHint));
  byId("go").classList.toggle("primary", !hasLine);
  byId("undo").setAttribute("aria-disabled", String(!canUndo() && !isMissed()));
  setLabel(byId("undo"), t(isMissed() ? "question.again" : "frame.undo"));
  setLabel(byId("go"), mainButton()[0]);
}

function canUndo() {
  return lines.length > 0 && !ticket?.view.verdict;
}

function isMissed() {
  const verdict = ticket?.view.verdict;
  return Boolean(verdict) && verdict !== "closed";
}

function trouble() {
  return html`<div ${announced}>${problem ? html`<p class="problem">${problem}</p>` : nothing}</div>`;
}

/** Return how many of a step's lines have their reply, the text about the last of them, and the next line. */
function guidance() {
  const guided = Object.entries(GUIDED[step] ?? {});
  const done = isPlaying ? lines.length - 1 : lines.length;
  return { done, feedback: guided[done - 1]?.[0], line: guided[done]?.[1] };
}

function introductionText() {
  const { done, feedback, line } = guidance();
  // A second press must not run the line again.
  const run = () => line && inTurn(() => lines.length === done && replay({ lines: [...lines, line] }));
  return html`<h2>${t(`ticket.${step}.title`)}</h2>
    <div class="frame-story">
      ${trouble()}
      ${feedback ? nothing : html`<p>${t(`ticket.${step}.text`)}</p>`}
      <div ${announced}>${feedback ? html`<p class="feedback">${t(`ticket.${step}.${feedback}`)}</p>` : nothing}</div>
      ${step === "rules" ? html`<p>${t("ticket.rules.level")}</p><p>${t("ticket.rules.drill")} ${t("ticket.passing")}</p>` : nothing}
    </div>
    ${line ? html`<button class="button small primary wraps" id="new-line" type="button" translate="no" data-is-line @click=${run}>${line}</button>` : nothing}`;
}

function ticketText() {
  if (!ticket) return html`<div class="frame-story">${trouble()}</div>`;
  const { symptom, verdict, cause } = ticket.view;
  const caller = CALLERS[(ticket.number - 1) % CALLERS.length];
  const standing = isRetry ? t("ticket.retry") : t("ticket.streak", { streak: ticket.streak, needed });
  return html`<h2>${t("ticket.number", { number: ticket.number })}</h2>
    <div class="frame-story">
      ${trouble()}
      <p>${t(verdict ? `ticket.cause.${cause}` : `ticket.symptom.${symptom}.${caller}`)}</p>
      <div ${announced}>${showsHint && !verdict ? method() : nothing}</div>
      ${assigned && !verdict && !isRetry ? assignmentNote(ticket) : nothing}
    </div>
    <p class="card small accent goal ${verdict === "closed" ? "met" : ""}"><em>${standing}</em>
      ${t(verdict ? `ticket.verdict.${verdict}` : "ticket.goal")}</p>`;
}

function method() {
  return html`<ol class="hint">${METHOD.map((question) => html`<li>${t(`ticket.method.${question}`)}</li>`)}</ol>`;
}

/** Say whether a student's ticket counts, and let them switch. @param {Ticket} shown */
function assignmentNote({ left = 0 }) {
  const counts = shift === assigned;
  const toggle = () => {
    shift = counts ? practice : (assigned ?? practice);
    return open("tickets");
  };
  return html`<p class="soft">${counts ? t("ticket.left", { left }) : t("ticket.no_point")}</p>
    <button class="button link-button" id="switch" type="button"
      @click=${() => turnPage(toggle)}>${t(counts ? "ticket.practice" : "ticket.to_assignment")}</button>`;
}

onClick("undo", () => {
  if (isMissed()) turnPage(() => isMissed() && replay({ lines: [], isRetry: true }));
  else inTurn(() => canUndo() && replay({ lines: lines.slice(0, -1) }));
});
onClick("hint", () => {
  showsHint = !showsHint;
  draw();
  root.querySelector(".hint")?.scrollIntoView({ block: "nearest" });
});
onClick("go", (event) => {
  // A second press must not skip a verdict, or run the next ticket's drill.
  const [label] = mainButton();
  if (event.detail <= 1) turnPage(() => mainButton()[0] === label && mainButton()[1]());
});
byId("go").addEventListener("keydown", (event) => event.repeat && event.key === "Enter" && event.preventDefault());
onClick("again", () =>
  turnPage(async () => {
    beginShift(progress, id);
    assigned = await dueShift();
    shift = assigned ?? practice;
    await open("tickets");
  }),
);
inTurn(() => open(step));
