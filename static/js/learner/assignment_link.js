/**
 * The links from a student's work back to their class. hand_in.js decides which one a page has.
 *
 * @import { AssignmentView } from "./hand_in.js"
 */
import { createElement, setText } from "../lib/dom.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

/** Return a link to the page that asks a student whether they're back. @param {{ id: string, name: string }} student */
export function returnLink({ id, name }, style = "wraps") {
  const link = createElement("a", `button primary ${style}`, `${t("join.continue_as", { name })}…`);
  link.href = urlOf(`class/${id}`);
  return link;
}

/** The link in the header. @implements {AssignmentView} */
export class AssignmentLink {
  link = createElement("a", "button assignment-link");
  status = createElement("span");

  hide() {
    document.querySelector(".assignment-link")?.remove();
  }

  /** @param {{ id: string, name: string }} student */
  showReturn(student) {
    document.querySelector(".bar-items")?.prepend(returnLink(student, "assignment-link"));
    document.body.dataset.assignment = "";
  }

  /** @param {string} id @param {boolean} isNamed */
  showClass(id, isNamed) {
    this.link.href = urlOf(`class/${id}`);
    this.link.replaceChildren(t("hand_in.back"), this.status);
    document.querySelector(".bar-items")?.prepend(this.link);
    document.body.dataset.assignment = isNamed ? "named" : "";
    if (!isNamed) return;
    // A lesson's own links to the next one would leave the assignment.
    const onward = Object.assign(createElement("a", "button primary", t("hand_in.onward")), { href: this.link.href });
    document.getElementById("lesson-ahead")?.replaceChildren(onward);
  }

  /** @param {string} text @param {boolean} [isDone] by default, as before */
  showStatus(text, isDone) {
    setText(this.status, text);
    if (isDone !== undefined) this.link.classList.toggle("primary", isDone);
  }
}
