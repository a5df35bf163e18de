/**
 * What's due, on the pages of the course.
 *
 * @import { JoinedClass } from "../learner/hand_in.js"
 */

import { returnLink } from "../learner/assignment_link.js";
import { assignedItems, handInWaiting, joinedClasses } from "../learner/hand_in.js";
import { dueOf, openChapters } from "../learner/standing.js";
import { day, whoCanReturn } from "../lib/class_requests.js";
import { byId, createElement } from "../lib/dom.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

/**
 * Show the student's classes, now and whenever they come back to this page.
 * @param {(handedIn: Map<string, boolean>) => void} onLoad gets whether each assigned milestone is done, by its ID
 */
export function followAssignments(onLoad) {
  const load = async () => {
    const classes = await joinedClasses();
    const expected = classes.length ? undefined : await whoCanReturn("student");
    const cards = expected ? [returnCard(expected)] : classes.flatMap(classCard);
    byId("due").replaceChildren(...cards);
    onLoad(markDue(classes));
  };
  void handInWaiting(undefined, load);
  addEventListener("pageshow", ({ persisted }) => persisted && load());
  addEventListener("focus", load);
  void load();
}

/** @param {import("../lib/sign_ins.js").SignIn} student */
function returnCard(student) {
  const card = createElement("div", "card");
  card.append(createElement("b", "", student.title), returnLink(student));
  return card;
}

/** @param {JoinedClass} joined */
function classCard({ id, sheet }) {
  if (!sheet) return [];
  const text = createElement("div");
  text.append(createElement("b", "", `${sheet.title} · ${sheet.name}`));
  for (const { title, due_ms, left } of openChapters(sheet)) {
    const facts = [title, t("assignment.due", { at: day(due_ms) }), t("assignment.left", {}, left)];
    text.append(createElement("p", "", facts.join(" · ")));
  }
  const link = Object.assign(createElement("a", "button", t("assignment.all")), { href: urlOf(`class/${id}`) });
  const card = createElement("div", "card");
  card.append(text, link);
  return card;
}

/**
 * Add the deadline to each milestone that's still to do. Return whether each assigned one is done.
 *  @param {JoinedClass[]} classes
 */
function markDue(classes) {
  const items = assignedItems(classes);
  /** @type {Map<string, boolean>} */
  const handedIn = new Map();
  for (const milestone of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll("[data-progress]"))) {
    const id = milestone.dataset.progress ?? "";
    const { isDone, due_ms, isUpcoming } = dueOf(id, items);
    if (isDone !== undefined) handedIn.set(id, isDone);
    milestone.querySelector(".due-date")?.remove();
    if (due_ms === undefined) continue;
    const code = isUpcoming ? "assignment.due" : "assignment.was_due";
    milestone
      .querySelector("a")
      ?.append(createElement("span", "chip small accent due-date", t(code, { at: day(due_ms) })));
  }
  return handedIn;
}
