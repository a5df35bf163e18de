/**
 * After a lecture, a student's answers take the frame's place. The page stays connected, in case the class resumes.
 *
 * @import { Classroom } from "../model/classroom.js"
 */
import { html } from "lit";
import { announce } from "../lib/announcer.js";
import { ClassRequests } from "../lib/class_requests.js";
import { createElement } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { studentSummary } from "./lecture_summary.js";
import { QuestionClusters } from "./question_clusters.js";

/** Delay before answers that didn't arrive are requested again. */
const RETRY_MS = 3000;

export class StudentEnding {
  /** @param {Classroom} classroom @param {HTMLElement} frame */
  constructor(classroom, frame) {
    this.classroom = classroom;
    this.frame = frame;
    this.requests = new ClassRequests(classroom.id, classroom.token);
    this.clusters = new QuestionClusters(this.requests);
    this.root = createElement("main", "lecture");
    this.root.tabIndex = -1;
    // Space and End have to scroll, instead of moving the hidden cluster's clock.
    this.root.addEventListener("keydown", (event) => event.stopPropagation());
    /** The lecture and its deadlines, as they were at the latest request. */
    this.loadedFor = "";
  }

  show() {
    const { classView, ownView } = this.classroom;
    const ended = ownView?.was_member && classView?.ended;
    if (!ended) {
      this.loadedFor = "";
      return this.root.remove();
    }
    this.frame.hidden = true;
    if (!this.root.isConnected) {
      this.frame.after(this.root);
      show(html`<h1>${t("student.ended")}</h1><p>${t("live.loading")}</p>`, this.root);
      this.root.focus({ preventScroll: true });
      announce(t("student.ended"));
    }
    const wanted = JSON.stringify(ended);
    if (wanted === this.loadedFor) return;
    this.loadedFor = wanted;
    void this.load(ended.id, wanted);
  }

  /** @param {string} lecture @param {string} wanted as in `loadedFor` */
  async load(lecture, wanted) {
    const { id } = this.classroom;
    const summary = await this.requests.ask(`lectures/${lecture}/answers`);
    if (wanted !== this.loadedFor) return;
    if ("error" in summary) return void setTimeout(() => this.load(lecture, wanted), RETRY_MS);
    show(
      html`${studentSummary(summary, this.clusters, id, t("student.ended"))}
        <p><a href=${urlOf(`class/${id}`)}>${t("student.assignments")}</a></p>`,
      this.root,
    );
  }
}
