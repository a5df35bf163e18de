/**
 * What only the last goal of a lesson has, its puzzle: a count of the actions that are left, and the hand-in.
 *
 * @import { App } from "../app.js"
 * @import { Course } from "./course.js"
 * @import { LessonCommand } from "./moves.js"
 * @typedef {{ command: LessonCommand, actor: string, seq: number, at_us: number }} LoggedAction
 */
import { assignment } from "../lib/assignment.js";
import { entriesOf, logOf } from "../lib/room_log.js";
import { t } from "../lib/words.js";
import { isMet } from "./facts.js";
import { matches } from "./moves.js";

const RETRY_MS = 3000;

export class Puzzle {
  /** @param {App} app @param {Course} course */
  constructor(app, course) {
    this.app = app;
    this.course = course;
    /** The last room in which the puzzle was solved, and whether the learner did it. */
    this.solution = { room: "", isOwn: false };
    /** The room whose log was last handed in. */
    this.handedIn = "";
  }

  /**
   * Return the actions that were used in a room, from its log; null: it can't be loaded.
   * @param {string} room
   * @returns {Promise<LoggedAction[] | null>}
   */
  async usedIn(room) {
    const allowed = this.course.step.allowed.flat();
    const log = await logOf(room);
    if (log === null) return null;
    return entriesOf(log).flatMap(({ command, actor, seq, at_us }) => {
      if (command.type === "line") return [{ command, actor, seq, at_us }];
      // The sliders send n, w, and r together, so the log has more settings than the action.
      const action =
        allowed.find((option) => matches(option, command)) ?? allowed.find((option) => matches(command, option));
      return action ? [{ command: action, actor, seq, at_us }] : [];
    });
  }

  /** Note who solved the puzzle, once for each room. @param {boolean} isShowing whether the script is playing */
  credit(isShowing) {
    const { app, course } = this;
    const { room, timeline } = app.run;
    const isSolved = course.step.tasks.every((task) => isMet(timeline, task));
    if (isShowing) course.noteSolution(false);
    if (room === this.solution.room || !isSolved) return;
    this.solution = { room, isOwn: !isShowing && !course.isWatching && !course.shownMoves };
    course.noteSolution(this.solution.isOwn);
    course.notify();
  }

  /** If the learner has solved it, hand in the room's log, once. */
  async handIn() {
    const { room } = this.app.run;
    if (!assignment || !this.isSolvedByLearner || this.handedIn === room) return;
    this.handedIn = room;
    let log = await logOf(room);
    while (log === null) {
      await new Promise((done) => setTimeout(done, RETRY_MS));
      log = await logOf(room);
    }
    await assignment.handIn({ type: "log", log });
  }

  /** Whether it's solved in the room on screen. */
  get isSolved() {
    return this.course.isDone && this.solution.room === this.app.run.room;
  }

  /** When its last task was met. Later moves aren't part of the solution. */
  get solved_us() {
    const { timeline } = this.app.run;
    return Math.max(...this.course.step.tasks.map((task) => timeline.at("goal", task, Infinity)?.done_us ?? 0));
  }

  /** Whether the ending has taken the puzzle's place. */
  get isSolvedByLearner() {
    return this.isSolved && this.solution.isOwn;
  }

  /**
   * @param {number} used how many actions are made, or wait for their turn
   * @param {boolean} mayAct
   * @param {boolean} isBusy whether messages are in flight
   */
  statusText(used, mayAct, isBusy) {
    const { isSolved } = this;
    // Students who watch don't see the list of actions that this is about.
    if (this.course.isWatching) return "";
    const hasStatus = (mayAct || isSolved) && !this.isSolvedByLearner;
    if (!hasStatus) return "";
    if (!isSolved && this.course.step.takes_any_line) return "";
    const left = Math.max(0, this.course.step.actions - used);
    if (!isSolved) return isBusy && left === 0 ? t("puzzle.busy") : t("puzzle.left", {}, left);
    const isLearnersTurn = mayAct && !this.course.known.finished && this.app.classroom?.ownView?.member !== null;
    return t(isLearnersTurn ? "puzzle.your_turn" : "puzzle.shown");
  }
}
