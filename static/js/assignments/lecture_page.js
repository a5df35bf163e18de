/** The summary of a lecture, for a teacher or a student. */
import { nothing } from "lit";
import { studentSummary, teacherSummary } from "../classroom/lecture_summary.js";
import { QuestionClusters } from "../classroom/question_clusters.js";
import { entrance } from "../classroom/sign_in.js";
import { mayRetry, reasonOf } from "../lib/class_requests.js";
import { byId, setText } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

/** How often to ask whether the chapter has been assigned. */
const REFRESH_MS = 20_000;

const { class_id: id, lecture, role, accounts } = startReadingPage();
const isTeacher = role === "teacher";
const requests = await entrance.enterClass(id, role, Boolean(accounts?.signed_in));
const clusters = new QuestionClusters(requests);
let latestRequest = 0;

async function load() {
  latestRequest += 1;
  const request = latestRequest;
  const summary = await (isTeacher ? requests.ask(`lectures/${lecture}`) : requests.ask(`lectures/${lecture}/answers`));
  if (request !== latestRequest) return;
  setText(byId("class-problem"), "error" in summary ? reasonOf(summary) : "");
  if ("error" in summary) {
    // The page may be open on a computer whose access has ended.
    if (!mayRetry(summary, 0)) show(nothing, byId("lecture"));
    return;
  }
  if (isTeacher) show(teacherSummary(summary, clusters, id), byId("lecture"));
  else show(studentSummary(summary, clusters, id, t("lecture.title")), byId("lecture"));
}

if (requests.token) {
  void load();
  addEventListener("pageshow", ({ persisted }) => persisted && load());
  addEventListener("focus", load);
  setInterval(() => document.hidden || load(), REFRESH_MS);
} else {
  // That page says how to get in.
  location.replace(urlOf(isTeacher ? `teach/${id}` : `class/${id}`));
}
