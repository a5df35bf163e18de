/**
 * A student's page is in the room that the class assigns, and offers what they may do there.
 *
 * The server enforces the rules (webapp/classroom/permissions.py). The page follows them to offer only what works.
 *
 * @import { App, Part, Permission } from "../app.js"
 * @import { ClassView, OwnView } from "../protocol.js"
 * @import { Classroom } from "./classroom.js"
 */
import { byId } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { hold } from "../page.js";
import { isInOtherLesson, turnToLessons } from "./classroom.js";

/** Refusals that need no retry: the class has moved on and the next update says where, or it has ended. */
const ELSEWHERE = new Set(["not_your_room", "class_ended"]);

/** First delay before a retry. It doubles each time. */
const RETRY_MS = 1000;
const RETRY_MAX_MS = 16000;

const TO_LOOK = ["spacetime", "time", "inspector", "operations", "log", "verdict", "conditions", "lab"];
const TO_OPERATE = ["clients", "how"];
const TO_BREAK = ["nodes", "gossip", "deliveries"];

/**
 * Take the page to the room and lesson of the class. Each step finishes before the next one starts, even if the class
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
    turnToLessons("class", app, classroom);
    classroom.on(["seat"], () => void this.go());
  }

  async go() {
    clearTimeout(this.timer);
    if (this.isGoing) return;
    this.isGoing = true;
    while (await this.step());
    this.isGoing = false;
  }

  /** @returns {Promise<boolean>} whether there may be more to do */
  async step() {
    const { app, classroom } = this;
    const { seat } = classroom;
    if (!seat || classroom.out || isInOtherLesson(app, classroom)) return false;
    // Wait for a new branch first.
    if (app.actions.forking) {
      await app.actions.forking;
      return true;
    }
    if (seat.room === null) {
      const answer = await classroom.line?.call("class", { command: { type: "take_place" } }, ELSEWHERE);
      this.retryUnless(Boolean(answer && !answer.error), seat, answer?.error?.retry_s);
    } else if (seat.room !== app.connection.room) {
      const { connection } = app;
      const { room } = connection;
      app.leave();
      connection.room = seat.room;
      const answer = await connection.join("join", { room: seat.room }, ELSEWHERE);
      const isThere = Boolean(answer && !answer.error);
      if (!isThere) connection.room = room;
      this.retryUnless(isThere, seat, answer?.error?.retry_s);
    }
    return classroom.seat !== seat;
  }

  /**
   * @param {boolean} isDone
   * @param {OwnView} seat if the class has changed since, the next step handles that
   * @param {number | null} [retry_s] the earliest time for a retry, if the server sets one
   */
  retryUnless(isDone, seat, retry_s) {
    if (isDone) this.retry_ms = RETRY_MS;
    if (isDone || this.classroom.seat !== seat) return;
    this.timer = setTimeout(() => void this.go(), Math.max(this.retry_ms, 1000 * (retry_s ?? 0)));
    this.retry_ms = Math.min(2 * this.retry_ms, RETRY_MAX_MS);
  }
}

/**
 * Return the controls that a student may use now (`data-control`); null: all. A lesson also hides the controls that its
 * steps haven't introduced yet. Pure.
 * @param {ClassView | null} seen
 * @param {OwnView | null} seat
 * @returns {Set<string> | null}
 */
export function controlsFor(seen, seat) {
  const permissions = powersFor(seen, seat);
  if (permissions.has("arrange")) return null;
  return new Set([
    ...TO_LOOK,
    ...(permissions.has("operate") ? TO_OPERATE : []),
    ...(permissions.has("break") ? TO_BREAK : []),
  ]);
}

/**
 * Return what a student may do to the cluster now. Without a copy or client, that's nothing yet. Pure.
 * @param {ClassView | null} seen
 * @param {OwnView | null} seat
 * @returns {Set<Permission>}
 */
function powersFor(seen, seat) {
  if (!seen || !seat || seat.room === null || seen.ended || seat.mode === "follow") return new Set();
  if (seat.mode === "own_copy") return new Set(["operate", "break", "arrange"]);
  if (seat.client === null) return new Set();
  return new Set(seen.hands === "nodes" ? ["operate", "break"] : ["operate"]);
}

/** @implements {Part} */
export class Permissions {
  /** @param {App} app @param {Classroom} classroom */
  constructor(app, classroom) {
    this.app = app;
    this.classroom = classroom;
    this.elements = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("[data-control]")]);
    this.applied = "";
    classroom.on(["class", "seat"], () => this.show());
    this.show();
  }

  show() {
    const { app, classroom } = this;
    const { seen, seat } = classroom;
    const permissions = powersFor(seen, seat);
    const isHeld = seen?.frozen === true && !seen.ended && permissions.size > 0;
    const own = seat?.mode === "hands_on" ? seat.client : null;
    const applied = JSON.stringify([...permissions, isHeld, own]);
    if (applied === this.applied) return;
    this.applied = applied;
    app.permissions = permissions;
    app.own = own;
    app.held = isHeld ? t("refused.class_frozen") : null;
    app.actions.forks = permissions.has("arrange");
    const named = [...permissions].join(" ");
    const isOther = document.body.dataset.permissions !== named;
    document.body.dataset.permissions = named;
    hold(isHeld);
    app.redraw();
    if (app.boot.lesson) return;
    this.showControls(controlsFor(seen, seat));
    // Open the actions first or, if there aren't any, the story.
    if (isOther) byId(permissions.has("operate") ? "tab-act" : "tab-story", HTMLElement).click();
  }

  /** @param {Set<string> | null} controls */
  showControls(controls) {
    this.app.introduced = controls;
    for (const element of this.elements) {
      const names = (element.dataset.control ?? "").split(" ");
      element.toggleAttribute("data-in", controls === null || names.some((name) => controls.has(name)));
    }
  }

  /** Pause new elements as well. */
  draw() {
    if (this.app.held !== null) hold(true);
  }
}
