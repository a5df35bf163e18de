/**
 * The lesson's card in a class. The teacher sets the step for everyone.
 *
 * @import { Part } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 */
import { Card } from "../lessons/card.js";
import { Results } from "../lessons/experiment.js";
import { startTerms } from "../lessons/terms.js";
import { byId, setText } from "../lib/dom.js";
import { t } from "../lib/words.js";

/** Return the place of the class's step. @param {readonly { id: string }[]} steps @param {string | null} step */
export function placeOfStep(steps, step) {
  const place = steps.findIndex(({ id }) => id === step);
  return Math.max(0, place);
}

export class ClassCard extends Card {
  get classroom() {
    return /** @type {Classroom} */ (this.app.classroom);
  }

  /** Start the rest of the lesson's page. @param {Part} controls @param {Part} view */
  startParts(controls, view) {
    startTerms(byId("prose"));
    for (const part of [new Results(this.app, this.course), this.coach, controls, view]) this.app.add(part);
  }

  /** The class is at another step. Move the focus only if it would be lost. */
  arriveWithClass() {
    const { activeElement } = document;
    const isLost = activeElement !== document.body && activeElement?.checkVisibility() === false;
    this.arrive(isLost);
    const title =
      (this.isWaiting ? this.waiting : this.sections[this.course.place]?.querySelector("h2"))?.textContent ?? "";
    this.help.status.textContent = t("class_lesson.at_step", { place: this.course.place + 1, title });
  }

  /** @override The reader has already seen what's above it in the panel. */
  scroll() {
    if (getComputedStyle(this.panel).overflowY === "visible") this.card.scrollIntoView();
    else this.panel.scrollTop += this.card.getBoundingClientRect().top - this.panel.getBoundingClientRect().top;
  }

  /** The class sets the address, not the other way around. */
  address() {
    const hash = `#${this.course.step.id}`;
    if (location.hash !== hash) history.replaceState(null, "", hash);
  }

  /** @param {string} note */
  noteWith(note) {
    setText(this.note, note);
    this.note.hidden = !note;
  }
}
