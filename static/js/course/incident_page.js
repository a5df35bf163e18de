/**
 * A real incident as a case to solve: first its cause, then its fix. All runs and texts come with the page
 * (webapp/course/incidents.py), so it needs no engine.
 *
 * @import { IncidentProgress } from "../learner/work_records.js"
 * @import { Question } from "./questions.js"
 */
import { startTerms, withTerms } from "../learner/terms.js";
import { WORK } from "../learner/work.js";
import { timeAfter } from "../learner/work_records.js";
import { byId, onClick } from "../lib/dom.js";
import { startReadingPage } from "../lib/theme.js";
import { addWords } from "../lib/words.js";
import { startQuestions } from "./questions.js";

/** @type {{ incident: string, questions: Question[], texts: Record<string, string>, terms: string[] }} */
const { incident, questions, texts, terms } = startReadingPage();
addWords(texts);
startTerms(byId("question"));

/** @param {(known: IncidentProgress) => Partial<IncidentProgress>} change */
function save(change) {
  WORK.incidents.change(incident, (known = { choices: [], round: 0, finished: false, saved_ms: 0 }) => ({
    ...known,
    ...change(known),
    saved_ms: timeAfter(known.saved_ms),
  }));
}

/** Return the learner's answers, up to the first that's no longer offered. The incident may have been edited since. */
function savedChoices() {
  const saved = WORK.incidents.get(incident)?.choices ?? [];
  const open = questions.findIndex(({ card }, place) => !card.choices.some(([value]) => value === saved[place]));
  return saved.slice(0, open < 0 ? questions.length : open);
}

let choices = savedChoices();

/** @param {number} place @returns {Question} */
const questionAt = (place) =>
  place < choices.length ? { ...questions[place], choice: choices[place] } : { card: questions[place].card };

const openUpcoming = startQuestions({
  count: questions.length,
  showsAllRuns: true,
  // The first question is about the cause.
  hidesReplicas: (place) => place === 0,
  upcoming: () => (choices.length < questions.length ? choices.length : -1),
  load: async (place) => questionAt(place),
  async check(place, _question, choice) {
    const saved = savedChoices();
    // Only the first answer counts, and another tab may have given it.
    choices = saved.length > place ? saved : [...choices.slice(0, place), choice];
    save(({ finished }) => ({ choices, finished: finished || choices.length === questions.length }));
    return questionAt(place);
  },
  lessonFor: () => undefined,
  markUp: (text) => withTerms(text, terms),
  onDraw(isOver) {
    byId("ending").hidden = !isOver;
  },
});

onClick("again", () => {
  choices = [];
  // The check mark stays.
  save(({ round }) => ({ choices, round: round + 1 }));
  void openUpcoming();
});
