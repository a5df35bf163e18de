/**
 * The quiz: ten questions, from easy to hard. The server reveals the right answer only after the learner has answered.
 *
 * @import { Facts } from "../lib/words.js"
 * @typedef {{ code: string, facts: Facts }} Sentence the code of a text without `review.`, and its values
 * @typedef {{ at_us: number | null, says: Sentence }} Event
 *
 * @typedef {object} Question from the server (webapp/lessons/quiz/quiz.py)
 * @property {number} number
 * @property {string} lesson
 * @property {Cluster} picture the cluster at one moment
 * @property {Event[]} past
 * @property {Event[]} then
 * @property {boolean} beside whether there's a comparison cluster
 * @property {Sentence} asks
 * @property {{ id: string, says: Sentence }[]} choices
 *
 * @typedef {{ at_us: number, nodes: ClusterNode[], n: number, w: number, r: number | null, rules: Sentence[] }} Cluster
 *
 * @typedef {object} ClusterNode
 * @property {string} id
 * @property {"up" | "down" | "frozen" | "joining" | "leaving"} status
 * @property {boolean} leads
 * @property {number} slow
 * @property {string[]} holds
 * @property {string[]} hints
 * @property {boolean} home whether it stores the key
 *
 * @typedef {{ right: boolean, correct: string, why: Sentence, packed: string, from_us: number, to_us: number }}
 *   Feedback
 */
import { html, keyed, nothing, render } from "lit";
import { byId, copy } from "../lib/dom.js";
import { fetchFrom, keepLanguage } from "../lib/http.js";
import { startReadingPage } from "../lib/theme.js";
import { say } from "../lib/words.js";
import { ReviewRecord } from "./quiz_record.js";

/** Show a run in about this many seconds, but never slower than one second per virtual millisecond. */
const RUN_S = 7;
const SPEED_MIN = 0.001;
/** The most nodes to describe with text. In larger clusters, boxes only show who stores the value. */
const NODES_MAX = 9;
const DAY_MS = 86_400_000;

/**
 * @type {{ review: { seed: number | null, beat: number | null, next_seed: number, wall_ms: number, levels: string[],
 *   lessons: { slug: string, number: number, title: string }[] } }}
 */
const boot = startReadingPage();

const { beat, next_seed, wall_ms, levels, lessons } = boot.review;
const count = levels.length;
const today = Math.floor((wall_ms - new Date(wall_ms).getTimezoneOffset() * 60_000) / DAY_MS);
const seed = boot.review.seed ?? today;
const record = new ReviewRecord(seed, count, today);
/** The numbers of the missed questions that are left for a second try. @type {number[]} */
let practice = [];
/** The question on screen. @type {Question | null} */
let question = null;
let choice = "";
/** @type {Feedback | null} */
let feedback = null;
let isWaiting = false;
/** Repeats the request that the server didn't answer. @type {(() => void) | null} */
let retry = null;

/** Return the number of the next question, if there's one. */
function upcoming() {
  const answered = record.given.length;
  return answered < count ? answered + 1 : practice.find((missed) => missed > (question?.number ?? 0));
}

/** Load the next question, or show the result. Return the ID of the element to focus. */
async function next() {
  const number = upcoming();
  question = number ? await request("question", { number }) : null;
  practice = practice.filter((missed) => number && missed >= number);
  choice = "";
  feedback = null;
  scrollTo({ top: 0 });
  return question ? "place" : "score";
}

/** Return the ID of the element to focus. */
async function answer() {
  const { number, lesson } = /** @type {Question} */ (question);
  feedback = /** @type {Feedback} */ (await request("answer", { number, choice }));
  record.answer(number, { lesson, right: feedback.right });
  return "go";
}

/** @param {"question" | "answer"} what @param {Record<string, string | number>} wanted @returns {Promise<any>} */
async function request(what, wanted) {
  const parameters = new URLSearchParams(
    Object.entries({ seed, ...wanted }).map(([name, value]) => [name, String(value)]),
  );
  const response = await fetchFrom(`lessons/review/${what}?${parameters}`);
  if (!response.ok) throw new Error(response.statusText);
  return response.json();
}

/** Do one thing at a time. If the server doesn't answer, offer to try again. @param {() => Promise<string>} act */
async function attempt(act) {
  if (isWaiting) return;
  const isFirst = !question && !practice.length;
  isWaiting = true;
  retry = null;
  draw();
  const target = await act().catch(() => "");
  isWaiting = false;
  if (!target) retry = () => void attempt(act);
  draw();
  // A new page starts at its top.
  if (target && !isFirst) byId(target, HTMLElement).focus({ preventScroll: true });
  if (feedback) byId("explanation", HTMLElement).scrollIntoView({ block: "nearest" });
}

function draw() {
  const { given, days, streaks } = record;
  const isDone = !question && given.length === count;
  const streak = isDone || practice.length ? 0 : (streaks.at(-1) ?? 0);
  const mark = (/** @type {string} */ level, /** @type {number} */ i) =>
    html`<li class=${i + 1 === question?.number ? "current" : ""} ?data-level-up=${i && level !== levels[i - 1]} data-judged=${judged(given[i]?.right)}></li>`;
  const where = question
    ? html`${say(practice.length ? "review.practice" : "review.of", { number: question.number, count })} · <strong>${say(`review.level.${levels[question.number - 1]}`)}</strong>`
    : isDone
      ? ""
      : say("review.loading");
  const page = html`
    <p class="lead" id="about" ?data-started=${given.length}>${say("review.about")}</p>
    <div class="review-steps">
      <ol class="review-marks" id="marks" aria-hidden="true">${levels.map(mark)}</ol>
      <p id="place" tabindex="-1">${where}</p>
      <ul class="review-badges" id="badges">
        ${streak > 1 ? keyed(streak, html`<li class="review-streak" id="streak">${say("review.streak", {}, streak)}</li>`) : nothing}
        ${beat === null ? nothing : html`<li>${say("review.beat", { of: count }, beat)}</li>`}
        ${days ? html`<li id="days">${say("review.days", {}, days)}</li>` : nothing}
        <li>${say(seed === today ? "review.today" : "review.numbered", { seed })}</li>
      </ul>
    </div>
    <div role="alert">${retry ? html`<div id="trouble" class="review-trouble"><p>${say("review.failed")}</p><button class="button" type="button" id="retry" @click=${retry}>${say("review.again")}</button></div>` : nothing}</div>
    ${isDone ? result() : question ? keyed(question.number, form(question)) : nothing}`;
  render(page, byId("quiz", HTMLElement));
}

/** @param {boolean | undefined} right */
const judged = (right) => (right === undefined ? nothing : right ? "right" : "wrong");

/** @param {Sentence} sentence */
const sentence = ({ code, facts }) => say(`review.${code}`, facts);

/** @param {number} us */
const ms = (us) => String(Number((us / 1000).toFixed(1)));

/** @param {Question} question */
function form({ picture, past, beside, then, asks, choices, lesson }) {
  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    void attempt(feedback ? next : answer);
  };
  // Ignore the second click of a double click, or it would skip the explanation.
  const click = (/** @type {MouseEvent} */ event) => event.detail > 1 && event.preventDefault();
  const item = (/** @type {Question["choices"][number]} */ { id, says }) => {
    const choose = () => {
      choice = id;
      draw();
    };
    const isJudged = feedback && (id === feedback.correct || id === choice);
    return html`<li><label class="choice" data-judged=${isJudged ? judged(id === feedback?.correct) : nothing}><input type="radio" name="choice" value=${id} ?disabled=${feedback} @change=${choose}><span>${sentence(says)}</span></label></li>`;
  };
  return html`<form class="review-question" id="question" @submit=${submit}>
    <div class="review-cluster">
      ${figures(picture)}
      ${past.length ? html`<h2>${say("review.so_far")}</h2>${story(past)}` : nothing}
      <h2 id="cluster-title">${say("review.cluster", { ms: ms(picture.at_us) })}</h2>
      <ul class="review-nodes ${picture.nodes.length > NODES_MAX ? "many" : ""}" aria-labelledby="cluster-title">${picture.nodes.map((node) => box(node, picture.n < picture.nodes.length))}</ul>
      ${beside ? html`<p id="beside">${say("review.beside")}</p>` : nothing}
    </div>
    <div class="review-ask">
      <h2>${say("review.next_up")}</h2>
      ${story(then)}
      <fieldset><legend>${sentence(asks)}</legend><ul class="choices" id="choices">${choices.map(item)}</ul></fieldset>
      <div id="explanation">
        <div class="review-said" role="status">${feedback && verdict(feedback, choices)}</div>
        ${feedback ? run(feedback) : nothing}
        <p class="review-foot">${feedback ? lessonLink(lesson, "review-lesson") : nothing} <button class="button primary" id="go" ?disabled=${!choice || isWaiting} @click=${click}>${say(!feedback ? "review.answer" : upcoming() ? "review.next" : "review.finish")}</button></p>
      </div>
    </div>
  </form>`;
}

/** The settings that matter. @param {Cluster} cluster */
function figures({ n, w, r, rules }) {
  const numbers = Object.entries({ n, w, r }).filter(([, value]) => value !== null);
  return html`<dl class="review-numbers">${numbers.map(([name, value]) => html`<div><dt>${name} = ${value}</dt><dd class="soft">${say(`review.figure.${name}`)}</dd></div>`)}</dl>
    <ul class="review-rules">${rules.map((rule) => html`<li>${sentence(rule)}</li>`)}<li>${say("review.defaults")}</li></ul>`;
}

/** @param {ClusterNode} node @param {boolean} isPartial whether only some nodes store the key */
function box({ id, status, leads, slow, holds, hints, home }, isPartial) {
  const notes = [
    status !== "up" && say(`review.node.${status}`),
    leads && say("review.node.leads"),
    slow > 1 && say("review.node.slow", { factor: slow }),
    isPartial && !home && say("review.node.guest"),
    ...hints.map((value) => say("review.node.hint", { value })),
  ].filter(Boolean);
  return html`<li class="review-node" data-status=${status}><strong>${id}</strong> <span class=${holds.length ? "review-value" : "review-nothing"}>${holds.join(", ") || say("review.node.empty")}</span>${notes.map((note) => html` <span class="review-is">${note}</span>`)}</li>`;
}

/** @param {Event[]} events */
function story(events) {
  return html`<ol class="review-story">${events.map(({ at_us, says }) => html`<li><span class="review-at">${at_us === null ? "" : say("review.at", { ms: ms(at_us) })}</span> <span>${sentence(says)}</span></li>`)}</ol>`;
}

/** @param {Feedback} feedback @param {Question["choices"]} choices */
function verdict({ right, correct, why }, choices) {
  const says = choices.find(({ id }) => id === correct)?.says;
  return html`<p class="review-verdict" data-judged=${judged(right)}>${right ? say("review.right") : say("review.wrong", { choice: says ? sentence(says) : "" })}</p><p>${sentence(why)}</p>`;
}

/** The run. It plays up to the moment that shows the answer. @param {Feedback} feedback */
function run({ packed, from_us, to_us }) {
  const speed = Math.min(1, Math.max(SPEED_MIN, (to_us - from_us) / 1e6 / RUN_S));
  const player = keepLanguage(
    `embed?speed=${Number(speed.toPrecision(3))}&from=${from_us / 1000}&to=${to_us / 1000}#${packed}`,
  );
  return html`<iframe class="review-run" id="run" title=${say("review.watched")} src=${player}></iframe>`;
}

/** @param {string} slug @param {string} [style] */
function lessonLink(slug, style = "") {
  const lesson = lessons.find((one) => one.slug === slug);
  return lesson
    ? html`<a class=${style} href=${keepLanguage(`lessons/${slug}`)}>${say("review.from_lesson", { number: lesson.number, title: lesson.title })}</a>`
    : nothing;
}

/** The score, the streaks, and the lessons to look at again. */
function result() {
  const { given, kept, right, days, streaks } = record;
  const retryMissed = () => {
    practice = given.flatMap((one, i) => (one.right ? [] : [i + 1]));
    void attempt(next);
  };
  const statistics = [
    [say("review.stat_streak"), Math.max(...streaks)],
    [say("review.stat_days"), days],
    [say("review.stat_best"), `${kept.best}/${count}`],
    [say("review.stat_topics"), `${lessons.filter(({ slug }) => kept.lessons[slug]?.right).length}/${lessons.length}`],
  ];
  const isTodayDone = record.answersTo(today).length === count;
  return html`<section id="result" aria-labelledby="score">
    <div>
      <h2 id="score" tabindex="-1">${say("review.score", { of: count }, right)}</h2>
      ${beat === null ? nothing : html`<p id="duel">${say(right > beat ? "review.won" : right < beat ? "review.lost" : "review.tied", {}, beat)}</p>`}
      <dl class="review-statistics">${statistics.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
      <p class="soft">${say("review.tomorrow")}</p>
      ${sharing()}
    </div>
    <div>
      <ol class="review-rows">${given.map(({ lesson, right }) => html`<li class="review-row" data-judged=${judged(right)}><span class="review-row-word">${say(right ? "review.row_right" : "review.row_wrong")}</span> ${lessonLink(lesson)}</li>`)}</ol>
      <p class="row">
        ${right < count ? html`<button class="button" type="button" id="missed" @click=${retryMissed}>${say("review.missed")}</button>` : nothing}
        <a class="button" id="another" href=${keepLanguage(isTodayDone ? `lessons/review?seed=${next_seed}` : "lessons/review")}>${say(isTodayDone ? "review.new" : "review.play_today")}</a>
      </p>
    </div>
  </section>`;
}

/** The result as a message that gives no answer away. */
function sharing() {
  const { given, right } = record;
  const marks = given.map((one) => (one.right ? "✓" : "✗")).join("");
  const text = [
    say("review.shared", { of: count }, right),
    marks,
    keepLanguage(`lessons/review?seed=${seed}&beat=${right}`),
  ].join("\n");
  // Closing the system's dialog rejects the promise.
  const share = () => navigator.share({ text }).catch(() => {});
  return html`<div class="review-share">
    <label for="shared">${say("review.send")}</label>
    <textarea id="shared" rows="5" readonly .value=${text}></textarea>
    <p class="row">
      <button class="button primary" type="button" id="copy" data-copy="shared" aria-live="polite" .textContent=${say("share.copy")} @click=${() => copy(byId("copy", HTMLButtonElement))}></button>
      ${"share" in navigator ? html`<button class="button" type="button" @click=${share}>${say("review.share")}</button>` : nothing}
    </p>
  </div>`;
}

void attempt(next);
