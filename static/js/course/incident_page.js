/**
 * A real incident as a case to solve: first its cause, then its fix. All runs and texts come with the page
 * (webapp/course/incidents.py), so it needs no engine.
 *
 * @import { Question } from "./questions.js"
 */
import { startTerms, withTerms } from "../learner/terms.js";
import { byId, onClick } from "../lib/dom.js";
import { startReadingPage } from "../lib/theme.js";
import { addWords } from "../lib/words.js";
import { startQuestions } from "./questions.js";

/** @type {{ questions: Question[], texts: Record<string, string>, terms: string[] }} */
const { questions, texts, terms } = startReadingPage();
addWords(texts);
startTerms(byId("question"));

/** The questions that the learner has answered. @type {Question[]} */
let answered = [];

const openUpcoming = startQuestions({
  count: questions.length,
  showsAllRuns: true,
  upcoming: () => (answered.length < questions.length ? answered.length : -1),
  load: async (place) => answered[place] ?? { card: questions[place].card },
  async check(place, _question, choice) {
    answered[place] = { ...questions[place], choice };
    return answered[place];
  },
  lessonFor: () => undefined,
  markUp: (text) => withTerms(text, terms),
  onDraw(isOver) {
    byId("ending").hidden = !isOver;
  },
});

onClick("again", () => {
  answered = [];
  void openUpcoming();
});
