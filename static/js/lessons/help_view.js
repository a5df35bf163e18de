/**
 * The buttons and texts of a step's help. help.js decides what they offer.
 *
 * @import { Course } from "./course.js"
 * @import { Coach } from "./help.js"
 */
import { announce, spokenText } from "../lib/announcer.js";
import { byId, setText } from "../lib/dom.js";
import { Help } from "./help.js";

export class HelpView {
  /** The request whose answer is on screen. @type {Help["request"]} */
  answered = null;

  /** @param {Coach} coach @param {Course} course @param {HTMLElement[]} sections one per step */
  constructor(coach, course, sections) {
    this.course = course;
    this.row = byId("lesson-help", HTMLElement);
    this.hint = byId("lesson-hint", HTMLButtonElement);
    this.answer = byId("lesson-advice", HTMLElement);
    this.solution = byId("lesson-show", HTMLButtonElement);
    this.hints = sections.map(
      (section) =>
        /** @type {HTMLElement[]} */ ([
          ...section.querySelectorAll("[data-hint]:not([data-hint=purpose], [data-hint=last])"),
        ]),
    );
    const written = sections.map((section, place) => ({
      count: this.hints[place].length,
      purpose: section.querySelector("[data-hint=purpose]"),
      last: section.querySelector("[data-hint=last]"),
    }));
    this.help = new Help(coach, course, written);
    this.hint.addEventListener("click", () => this.showNextHint());
    const restart = async (/** @type {MouseEvent} */ { detail }, /** @type {boolean} */ showsSolution) => {
      // Ignore the second click of a double click.
      if (detail > 1) return;
      await this.help.restart(showsSolution);
      sections[course.place]?.querySelector(".frame-story")?.scrollTo(0, 0);
    };
    this.solution.addEventListener("click", (event) => restart(event, true));
    byId("lesson-again", HTMLButtonElement).addEventListener("click", (event) => restart(event, false));
  }

  show() {
    const { help } = this;
    this.row.hidden = !help.isOffered;
    this.solution.hidden = !help.offersSolution;
    for (const [place, hints] of this.hints.entries())
      for (const [number, hint] of hints.entries()) hint.hidden = number >= help.shownIn(place);
    // Move the focus before the button disappears. On the next button, one more key would give away the solution.
    const last = this.hints[this.course.place].at(-1);
    if (last && !help.hasMoreHints && document.activeElement === this.hint) {
      last.tabIndex = -1;
      last.focus({ preventScroll: true });
    }
    this.hint.hidden = !help.offersHint;
    this.showAnswer();
  }

  showAnswer() {
    const { answer } = this;
    const { request, answer: text } = this.help;
    // If the learner asks again, the same answer is announced again.
    const isNew = text !== "" && (request !== this.answered || text !== answer.textContent);
    this.answered = request;
    setText(answer, text);
    answer.hidden = text === "";
    if (!isNew) return;
    announce(text);
    answer.scrollIntoView({ block: "nearest" });
  }

  showNextHint() {
    const next = this.hints[this.course.place].find((hint) => hint.hidden);
    this.help.hint();
    if (!next) return;
    // The last hint gets the focus.
    if (next !== document.activeElement) announce(spokenText(next));
    next.scrollIntoView({ block: "nearest" });
  }
}
