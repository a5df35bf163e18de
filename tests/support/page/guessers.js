/** Take a chapter's check in several ways, by the page's rules. Reads the questions by kind and seed, and prints JSON. */
import { json } from "node:stream/consumers";
import { ChapterCheck, gistOf } from "../../../static/js/course/check.js";
import { orderedChoices } from "../../../static/js/course/choice_order.js";
import { Progress } from "../../../static/js/learner/progress.js";

const ANSWERS_MAX = 20;
const LEARNERS = 2000;

const kinds = await json(process.stdin);
for (const question of kinds.flat()) {
  question.shown = orderedChoices(question.card).map(([value]) => value);
  question.gist = gistOf(question.card);
}

let state = 1;
/** Lehmer's generator, so that each run has the same result. */
function randomBelow(limit) {
  state = (state * 48271) % 2147483647;
  return state % limit;
}

/** Return how many answers it takes to pass; Infinity: too many. */
function answersToPass(choose) {
  const progress = new Progress(null);
  const check = new ChapterCheck(progress, "questions", Object.keys(kinds));
  check.begin(0);
  // Questions are slow to draw, so each kind starts anywhere in its sample.
  const starts = kinds.map(({ length }) => randomBelow(length));
  const questionAt = (place) => kinds[place][(starts[place] + check.seed(place)) % kinds[place].length];
  while (check.tries < ANSWERS_MAX) {
    const place = check.upcoming < 0 ? check.missing[0] : check.upcoming;
    const answered = check.outcome(place) && questionAt(place).gist;
    while (questionAt(place).gist === answered) check.replace(place);
    const question = questionAt(place);
    check.record(place, { isRight: choose(question, check.tries) === question.right, choice: 0 });
    if (progress.lesson("questions").finished) return check.tries;
  }
  return Infinity;
}

function passRate(choose) {
  const answers = Array.from({ length: LEARNERS }, () => answersToPass(choose));
  return answers.filter(Number.isFinite).length / LEARNERS;
}

const rates = {
  random: passRate(({ shown }) => shown[randomBelow(shown.length)]),
  first: passRate(({ shown }) => shown[0]),
  second: passRate(({ shown }) => shown[1]),
  last: passRate(({ shown }) => shown.at(-1)),
  longest: passRate(({ shown, labels }) => shown.toSorted((a, b) => labels[b].length - labels[a].length)[0]),
};
const slips = kinds.map((_, slip) => answersToPass(({ right }, tries) => (tries === slip ? null : right)));
process.stdout.write(JSON.stringify({ rates, slips }));
