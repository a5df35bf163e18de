/**
 * The teacher's page of a lesson: each step with its still, its text, its right answer, and its notes.
 *
 * @import { LessonPlan, LessonStep } from "../app.js"
 * @import { Clusters } from "../lessons/figures.js"
 * @import { StepNotes } from "../wire.js"
 */
import { html, nothing } from "lit";
import { entrance } from "../classroom/sign_in.js";
import { fillInNotes } from "../classroom/teacher_notes.js";
import { colorValues, showNumbers, stateLimit } from "../lessons/experiment.js";
import { largeFigures } from "../lessons/figures.js";
import { labelOf } from "../lessons/moves.js";
import { reasonOf } from "../lib/class_requests.js";
import { byId, createElement, onClick, setText } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { history } from "../model/history.js";
import { clusterStills, worksheetStill } from "./stills.js";

/** What answers a learner's own moves and votes, or needs a run that moves. */
const LEFT_OUT = ".hint, .near, .next, .feedback, .task-number, [data-figure], [data-state], input";

const boot = startReadingPage();
/** @type {LessonPlan} */
const lesson = boot.lesson;
const texts = byId("texts", HTMLTemplateElement).content;
const requests = await entrance.enterClass(boot.class_id, "teacher", Boolean(boot.accounts?.signed_in));

/** Return the scripted run up to the end of a step. @param {LessonStep | undefined} step */
async function runUntil(step) {
  if (!step) return null;
  const run = await history(...requests.request(`lessons/${lesson.slug}/runs/${step.id}`, "GET"));
  if (!run) throw new Error(t("class.no_answer"));
  return run;
}

async function load() {
  const answer = await requests.ask(`lessons/${lesson.slug}`);
  if ("error" in answer) throw new Error(reasonOf(answer));
  const story = await runUntil(lesson.steps.findLast(({ kind }) => kind !== "puzzle"));
  const puzzle = await runUntil(lesson.steps.find(({ kind }) => kind === "puzzle"));
  const cards = [];
  for (const step of lesson.steps) {
    const run = /** @type {Clusters} */ (step.kind === "puzzle" ? puzzle : story);
    cards.push(await stepCard(step, answer.steps[step.id], run));
  }
  const minutes = Object.values(answer.steps).reduce((sum, step) => sum + step.minutes, 0);
  setText(byId("about"), t("preparation.about", { minutes }));
  show(cards, byId("steps"));
  byId("print", HTMLButtonElement).disabled = false;
}

/** @param {LessonStep} step @param {StepNotes} stepNotes @param {Clusters} run */
async function stepCard(step, { notes, right, taps, minutes, still_us }, run) {
  const section = /** @type {HTMLElement} */ (texts.querySelector(`[data-step="${step.id}"]`));
  const view = largeFigures(section).length > 0 ? "figure" : (step.view ?? "stage");
  stateLimit(section, step);
  const text = readable(section, right);
  showNumbers(text, run, still_us);
  colorValues(text.querySelectorAll("q-value"), run.timeline);
  const lines = createElement("div", "card small accent step-notes");
  lines.innerHTML = notes;
  fillInNotes(lines, run, still_us);
  const { worksheet } = step;
  const stills = worksheet ? await worksheetStill(worksheet.name, taps) : clusterStills(lesson, step, run, still_us);
  const number = lesson.steps.indexOf(step) + 1;
  return html`<section class="card prepared-step" data-step=${step.id}>
    <div>
      <p class="soft">${t("preparation.step", { number, kind: t(`preparation.kind.${step.kind}`), minutes })}</p>
      ${text}${solutionOf(step)}${notes ? lines : nothing}
    </div>
    <div>${stills}${view === "stage" ? nothing : html`<p class="soft">${t(`preparation.view.${view}`)}</p>`}</div>
  </section>`;
}

/** Return a step's text without its controls, and mark its right choice. @param {HTMLElement} section @param {string | null} right */
function readable(section, right) {
  const rightChoice = section.querySelector(`input[value="${right}"]`)?.closest("li");
  rightChoice?.append(" ", createElement("b", "right-answer", t("poll.right")));
  for (const element of section.querySelectorAll(LEFT_OUT)) element.remove();
  for (const control of section.querySelectorAll("label, button")) control.replaceWith(...control.childNodes);
  for (const choice of section.querySelectorAll("[role]")) choice.removeAttribute("role");
  for (const goal of section.querySelectorAll(".goal")) goal.className = "asked";
  // It tells how the puzzle ends, so it follows the goal.
  for (const ending of section.querySelectorAll(".won")) section.appendChild(ending).removeAttribute("hidden");
  section.querySelector("p.takeaway")?.remove();
  const text = createElement("div", "prose");
  text.append(...section.childNodes);
  return text;
}

/** Return the moves that a step's text doesn't name: a goal's, or the lines for the console. @param {LessonStep} step */
function solutionOf({ is_goal, solution, impossible, moves }) {
  const guided = Object.values(moves).flat(2);
  const commands = is_goal ? solution : guided.filter(({ type }) => type === "line");
  if (commands.length === 0) return nothing;
  const heading = t(impossible.length > 0 ? "preparation.closest" : "preparation.solution");
  const labels = commands.map((command) => labelOf([command]));
  return html`<p class="solution"><b>${heading}:</b> ${labels.join(" → ")}</p>`;
}

/** @param {Error} error */
function showProblem({ message }) {
  setText(byId("about"), "");
  setText(byId("class-problem"), message);
}

onClick("print", () => print());
// Without a token, the class's page says how to get in.
if (!requests.token) location.replace(urlOf(`teach/${boot.class_id}`));
else await load().catch(showProblem);
