/** The three questions that end a chapter. Each learner gets their own numbers. */
import { assignedItems, joinedClasses } from "../assignments/hand_in.js";
import { markMilestones } from "../lessons/milestones.js";
import { Progress } from "../lessons/progress.js";
import { byId, onClick, setText } from "../lib/dom.js";
import { fetchAnswer } from "../lib/http.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { startQuestions } from "./questions.js";

/** @type {{ id: string, kinds: string[] }} */
const { id, kinds } = startReadingPage().questions;
const progress = Progress.load();

// The server tells anyone the answers to these numbers. Only those of the assignment can give a point.
const due = assignedItems(await joinedClasses()).find(
  ({ key, result }) => !result && kinds.some((kind) => key === `question-${kind}`),
);
if (due) location.replace(urlOf(`class/${due.joined.id}/questions/${due.chapter}#${due.key}`));

/** The progress has the learner's seed, and "right" or "wrong" for each question's number. */
const answers = () => progress.lesson(id).answers;

function begin() {
  const seed = String(Number(crypto.getRandomValues(new Uint32Array(1))[0]) % 10 ** 9);
  progress.change(id, () => ({ step: "questions", answers: { seed } }));
}

/** @template {string} Path @param {Path} path @param {number} place */
const request = (path, place) => fetchAnswer(`${path}?kind=${kinds[place]}&seed=${answers().seed}`, {});

const openUpcoming = startQuestions({
  count: kinds.length,
  upcoming() {
    // There's no seed at first, or after a reset in another tab. Imported progress may have any text in its place.
    if (!/^\d{1,9}$/.test(answers().seed ?? "")) begin();
    return kinds.findIndex((_, place) => !answers()[place + 1]);
  },
  async load(place) {
    const card = await request("question", place);
    if ("error" in card) return t("question.failed");
    const outcome = answers()[place + 1];
    if (!outcome) return { card };
    const answer = await request("question/answer", place);
    if ("error" in answer) return t("question.failed");
    // The progress doesn't say which wrong choice it was.
    return { card, answer, choice: outcome === "right" ? answer.right : outcome };
  },
  async check(place, { card }, choice) {
    const answer = await request("question/answer", place);
    if ("error" in answer) return t("question.failed");
    progress.change(id, (known) => ({
      reached: place + 1,
      answers: { ...known.answers, [place + 1]: answer.right === choice ? "right" : "wrong" },
      finished: known.finished || place + 1 === kinds.length,
    }));
    return { card, choice, answer };
  },
  onDraw(isOver) {
    markMilestones(progress);
    byId("ending").hidden = !isOver;
    const right = Object.values(answers()).filter((outcome) => outcome === "right").length;
    setText(byId("score"), t("question.score", { of: kinds.length }, right));
  },
});

onClick("again", () => {
  begin();
  void openUpcoming();
});
