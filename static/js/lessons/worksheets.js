/**
 * A lesson's worksheets. Each takes the stage's place in its step. One that's worked by hand in the last step is the
 * lesson's puzzle.
 *
 * @import { LessonStep } from "../app.js"
 * @import { Course } from "./course.js"
 */
import { assignment } from "../lib/assignment.js";
import { byId } from "../lib/dom.js";
import { judgeOf, Worksheet } from "../worksheets/worksheet.js";

/** Return a step's worksheet, before it's opened. @param {LessonStep} step @param {() => void} [onChange] */
export function worksheetOf({ kind, worksheet }, onChange) {
  const name = worksheet?.name ?? "";
  const mode = kind === "example" || kind === "by_hand" ? kind : "picture";
  return new Worksheet(name, judgeOf(name), mode, onChange);
}

export class LessonWorksheets {
  /** The worksheets that the learner has seen, by step. @type {Map<string, Worksheet>} */
  opened = new Map();
  /** Whether the puzzle's current solution has been handed in. */
  isHandedIn = false;

  /** @param {Course} course @param {HTMLElement[]} sections one per step */
  constructor(course, sections) {
    this.course = course;
    this.sections = sections;
  }

  /** The one on screen. */
  get current() {
    return this.opened.get(this.course.step.id);
  }

  /** Whether the step's worksheet has buttons in the place of the lesson's way forward. */
  get hasButtons() {
    return Boolean(this.current?.buttons.childElementCount);
  }

  /** Show the step's worksheet, if it has one, and no other. @param {boolean} offersHelp */
  show(offersHelp) {
    const { step, place } = this.course;
    if (step.worksheet && !this.current) this.open(step, place);
    for (const worksheet of this.opened.values()) {
      worksheet.figure.hidden = worksheet !== this.current;
      worksheet.buttons.hidden = worksheet !== this.current;
    }
    if (!this.current || this.current.offersHelp === offersHelp) return;
    this.current.offersHelp = offersHelp;
    this.current.draw();
  }

  /** @param {LessonStep} step @param {number} place */
  open(step, place) {
    const worksheet = worksheetOf(step, () => this.noteProgress(step, worksheet));
    this.opened.set(step.id, worksheet);
    byId("stages").after(worksheet.figure);
    byId("lesson-next").before(worksheet.buttons);
    const story = this.sections[place].querySelector(".frame-story");
    const firstOptional = story?.querySelector(":scope > :is(.hint, .won)");
    story?.insertBefore(worksheet.text, firstOptional ?? null);
    void worksheet.resume(step.worksheet?.taps);
  }

  /** @param {boolean} showsSolution whether a button makes the taps. Then it isn't the learner's own solution */
  restart(showsSolution) {
    const { current, course } = this;
    if (!current) return;
    if (course.step.kind === "by_hand") current.mode = showsSolution ? "example" : "by_hand";
    // If no answer comes, a solution that was shown mustn't be left over as the learner's own.
    current.view = null;
    void current.open();
  }

  /** @param {LessonStep} step @param {Worksheet} worksheet */
  noteProgress(step, worksheet) {
    const { course } = this;
    const { view, isSolved } = worksheet;
    const isOwn = worksheet.mode === "by_hand";
    if (isSolved) course.solved.add(step.id);
    else course.solved.delete(step.id);
    if (isSolved && step.is_puzzle) course.noteSolution(isOwn);
    course.notify();
    if (!isSolved) this.isHandedIn = false;
    if (!view || !isSolved || !isOwn || !step.is_puzzle || this.isHandedIn) return;
    this.isHandedIn = true;
    void assignment?.handIn({ type: "taps", taps: view.taps });
  }
}
