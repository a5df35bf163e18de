/**
 * A student's page is in the room that the class assigns, and offers what they may do there.
 *
 * @import { App } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { OwnView } from "../wire.js"
 */
import { showControls } from "../lessons/experiment.js";
import { isInOtherLesson } from "./classroom.js";

/** Refusals that need no retry: the class has moved on and the next update says where. */
const ELSEWHERE = new Set(["not_your_room"]);

/** First delay before a retry. It doubles each time. */
const RETRY_MS = 1000;
const RETRY_MAX_MS = 16000;

/**
 * Take the page to the room of the class. Each step finishes before the next one starts, even if the class
 * has changed again.
 */
export class AssignedRoom {
  /** @param {App} app @param {Classroom} classroom */
  constructor(app, classroom) {
    this.app = app;
    this.classroom = classroom;
    this.isGoing = false;
    this.retry_ms = RETRY_MS;
    this.timer = 0;
    classroom.on(["own_view"], () => void this.go());
  }

  async go() {
    clearTimeout(this.timer);
    if (this.isGoing) return;
    this.isGoing = true;
    while (await this.step());
    this.isGoing = false;
  }

  /**
   * Ask for a room if the student has none, or else join it.
   * @returns {Promise<boolean>} whether there may be more to do
   */
  async step() {
    const { app, classroom } = this;
    const { ownView } = classroom;
    if (!ownView || classroom.accessError || isInOtherLesson(app, classroom)) return false;
    // Wait for a new branch first.
    if (app.actions.forking) {
      await app.actions.forking;
      return true;
    }
    if (ownView.room === null) {
      const answer = await classroom.do({ type: "request_place" }, ELSEWHERE);
      this.retryUnless(Boolean(answer && !answer.error), ownView, answer?.error?.retry_s);
    } else if (ownView.room !== app.connection.room) {
      const { connection } = app;
      const roomBefore = connection.room;
      app.leave();
      connection.room = ownView.room;
      const answer = await connection.join("join", { room: ownView.room }, ELSEWHERE);
      const isThere = Boolean(answer && !answer.error);
      if (!isThere) connection.room = roomBefore;
      this.retryUnless(isThere, ownView, answer?.error?.retry_s);
    }
    return classroom.ownView !== ownView;
  }

  /**
   * @param {boolean} isDone
   * @param {OwnView} ownView if the class has changed since, the next step handles that
   * @param {number | null} [retry_s] the earliest time for a retry, if the server sets one
   */
  retryUnless(isDone, ownView, retry_s) {
    if (isDone) this.retry_ms = RETRY_MS;
    if (isDone || this.classroom.ownView !== ownView) return;
    this.timer = setTimeout(() => void this.go(), Math.max(this.retry_ms, 1000 * (retry_s ?? 0)));
    this.retry_ms = Math.min(2 * this.retry_ms, RETRY_MAX_MS);
  }
}

/** Show only the controls that the student may use. A lesson does that for its page. @param {App} app @param {Classroom} classroom */
export function followPermissions(app, classroom) {
  const show = () => {
    const { permissions, controls, lesson } = app.mode;
    const names = [...permissions].join(" ");
    if (names === document.body.dataset.permissions) return;
    document.body.dataset.permissions = names;
    if (!lesson) showControls(controls);
  };
  classroom.on(["own_view"], show);
  show();
}
