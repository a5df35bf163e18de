/**
 * The questions of an assignment, starting with the one in the fragment. The first answer to each counts.
 *
 * @import { AssignedChapter } from "../wire.js"
 */

import { lessonOfChoice, startQuestions, verdictOf } from "../course/questions.js";
import { handIn, loadStudent, studentRequests } from "../learner/hand_in.js";
import { reasonOf } from "../lib/class_requests.js";
import { toast } from "../lib/dom.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

const { class_id: id, chapter, reviews } = startReadingPage();
await loadStudent(id);
const requests = studentRequests(id);
/** @type {{ assignments?: AssignedChapter[] }} */
const { assignments } = await requests.ask("assignments");
const assignment = assignments?.find((candidate) => candidate.chapter === chapter);
const keys = assignment?.items.filter(({ kind }) => kind === "question").map(({ key }) => key) ?? [];
const unanswered = new Set(keys.filter((key) => !assignment?.results[key]));
let linkedPlace = keys.indexOf(location.hash.slice(1));

/** @param {number} place */
async function loadChoices(place) {
  const question = await requests.ask(`assignments/${chapter}/${keys[place]}`);
  if ("error" in question) return reasonOf(question);
  linkedPlace = -1;
  if (question.choice !== null) unanswered.delete(keys[place] ?? "");
  return question;
}

/** Have the server judge the taps in a worksheet. It hands in the one that decides. @param {number} place @param {string} taps */
async function work(place, taps) {
  const question = await requests.ask(`worksheets/${chapter}/${keys[place]}`, "POST", { taps });
  if ("error" in question) return question;
  linkedPlace = -1;
  const isRight = verdictOf(question.worksheet);
  if (isRight !== undefined) unanswered.delete(keys[place] ?? "");
  return { ...question, isRight };
}

/** @param {number} place */
async function loadWorksheet(place) {
  const question = await work(place, "");
  return "error" in question ? reasonOf(question) : question;
}

/** @param {number} place */
const kindAt = (place) => keys[place]?.replace("question-", "") ?? "";

startQuestions({
  count: keys.length,
  upcoming: () => (linkedPlace >= 0 ? linkedPlace : keys.findIndex((key) => unanswered.has(key))),
  load: (place) => (reviews.by_hand.includes(kindAt(place)) ? loadWorksheet(place) : loadChoices(place)),
  work,
  async check(place, _, choice) {
    const delayed = () => toast(t("hand_in.delayed"));
    const { error } = await handIn(
      `${id}/${chapter}/${keys[place]}`,
      { type: "choice", choice },
      requests.token,
      delayed,
    );
    if (error) toast(error.sentence);
    return loadChoices(place);
  },
  lessonFor: (place, question) => reviews.lessons[lessonOfChoice(question) ?? reviews.usual[kindAt(place)]],
  onDraw: (isOver) => isOver && location.replace(urlOf(`class/${id}`)),
});
