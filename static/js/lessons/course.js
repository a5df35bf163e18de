/**
 * The learner's place in a lesson. Other parts listen for its changes.
 *
 * @import { LessonPlan, LessonStep } from "../app.js"
 * @import { Progress } from "../learner/progress.js"
 * @import { LessonProgress } from "../learner/work_records.js"
 */

/** Return the impossible goal whose closest try a step is about, if any. @param {LessonStep[]} steps @param {number} place */
export const claimedBefore = (steps, place) => (steps[place - 2]?.impossible.length ? steps[place - 2] : undefined);

export class Course {
  /** @param {LessonPlan} lesson @param {Progress} progress */
  constructor({ slug, steps }, progress) {
    this.slug = slug;
    this.steps = steps;
    this.progress = progress;
    /** The tasks and awaited goals that are met in the current room. @type {Set<string>} */
    this.met = new Set();
    /** The steps whose worksheet is solved. @type {Set<string>} */
    this.solved = new Set();
    /** @type {(() => void)[]} */
    this.listeners = [];
    /** The current room. @type {string | null} */
    this.room = null;
    this.place = 0;
    // The step may have been removed since.
    this.place = this.placeOf(this.known.step) ?? (this.known.finished ? 0 : this.reached);
  }

  /** @returns {Readonly<LessonProgress>} */
  get known() {
    return this.progress.lesson(this.slug);
  }

  get step() {
    return /** @type {LessonStep} */ (this.steps[this.place]);
  }

  /** The furthest step that the learner has reached. */
  get reached() {
    const { reached, step, finished } = this.known;
    // Steps may have been added since the progress was saved.
    const current = this.steps.findIndex(({ id }) => id === step);
    return Math.min(finished ? Infinity : Math.max(reached, current), this.steps.length - 1);
  }

  /** Return the learner's choice in a step. @param {string} step @returns {string | null} */
  answer(step) {
    const answer = this.known.answers[step] ?? "";
    // The lesson may have been edited since.
    const isStillOffered = this.steps.some(({ id, choices }) => id === step && choices.includes(answer));
    return answer === "unsure" || isStillOffered ? answer : null;
  }

  /** Whether the step tells a result that the run hasn't reached yet. */
  get isWaiting() {
    return this.step.awaits !== null && !this.met.has(this.step.awaits);
  }

  /** Whether someone else does the tasks. */
  get isWatching() {
    return false;
  }

  /** A student's moves, if a class is watching those. @returns {import("./moves.js").LessonCommand[] | undefined} */
  get shownMoves() {
    return undefined;
  }

  /** Whether the step has nothing left to do. */
  get isDone() {
    const { kind, id, tasks, impossible } = this.step;
    if (kind === "example" || kind === "by_hand") return this.solved.has(id);
    if (kind === "predict") return this.answer(id) !== null;
    return impossible.length === 0 && tasks.every((task) => this.met.has(task));
  }

  /**
   * Return true if a prediction can't be changed anymore, because the learner has seen the result.
   * @param {number} place
   */
  isLocked(place) {
    return place < this.reached && this.answer(this.steps[place]?.id ?? "") !== null;
  }

  /** Return the number of a step; null: it isn't reached yet, or doesn't exist. @param {string} id */
  placeOf(id) {
    const place = this.steps.findIndex((step) => step.id === id);
    return place >= 0 && place <= this.reached ? place : null;
  }

  /** @param {number} place */
  goTo(place) {
    if (place < 0 || place >= this.steps.length) return;
    this.place = place;
    const step = this.step.id;
    const last = this.steps.length - 1;
    // Without a puzzle, there's nothing to solve.
    const ending = place === last && !this.step.is_puzzle ? { finished: true } : {};
    this.save(({ reached }) => ({ step, reached: Math.min(Math.max(reached, place), last), ...ending }));
  }

  /** @param {string} choice @param {string} [id] the step that asks */
  choose(choice, id = this.step.id) {
    this.save(({ answers }) => ({ answers: { ...answers, [id]: choice } }));
  }

  /** Show one more hint for the step. */
  hint() {
    const { id } = this.step;
    this.save(({ hints }) => ({ hints: { ...hints, [id]: (hints[id] ?? 0) + 1 } }));
  }

  /** @param {string} room */
  enter(room) {
    // Reconnecting must not save a forgotten room again.
    if (room === this.room) return;
    this.room = room;
    this.save(() => ({ room }));
  }

  /** Don't return to the current room in the next visit. */
  forgetRoom() {
    this.save(() => ({ room: null }));
  }

  /** Set the completed tasks of the room. @param {Set<string>} met */
  meet(met) {
    if (met.size === this.met.size && [...met].every((task) => this.met.has(task))) return;
    this.met = met;
    const known = this.known.done;
    if ([...met].some((task) => !known.includes(task)))
      this.save(({ done }) => ({ done: [...new Set([...done, ...met])] }));
    else this.notify();
  }

  /** Note a solution of the puzzle. Only the learner's own one finishes the lesson. @param {boolean} isOwn */
  noteSolution(isOwn) {
    const { finished, watched } = this.known;
    if (finished) return;
    if (isOwn) this.save(() => ({ finished: true }));
    else if (!watched) this.save(() => ({ watched: true }));
  }

  /** @param {(known: Readonly<LessonProgress>) => Partial<LessonProgress>} change */
  save(change) {
    const { place, room } = this;
    const step = this.step.id;
    // If progress was reset in another tab, start again with the current state.
    this.progress.change(this.slug, (known) => ({
      step,
      reached: Math.max(known.reached, place),
      room: known.step ? known.room : room,
      ...change(known),
    }));
    this.notify();
  }

  /** @param {() => void} listener */
  onChange(listener) {
    this.listeners.push(listener);
  }

  notify() {
    for (const listener of this.listeners) listener();
  }
}
