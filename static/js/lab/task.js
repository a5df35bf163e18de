/**
 * The exercises, and the parts of the page that describe one.
 *
 * @typedef {object} Exercise
 * @property {string} name "": it's a teacher's own
 * @property {string} key names the learner's code in the storage
 * @property {string} fragment what its address ends with
 * @property {string} file
 * @property {string} title "": Python hasn't read the file yet
 * @property {string} text
 * @property {string} start
 * @property {string} solution "": it has none
 */
import { html } from "lit";
import { byId, setText } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { withCode } from "./answers.js";
import { SavedCode } from "./saved_code.js";
import { pack } from "./sharing.js";

/** Return a teacher's exercise, still without its texts. @param {string} file @returns {Promise<Exercise>} */
export async function exerciseIn(file) {
  const fragment = await pack(file, null);
  return { name: "", key: `file.${hashOf(file)}`, fragment, file, title: "", text: "", start: "", solution: "" };
}

/** Return a text's 64-bit FNV-1a hash. Without HTTPS, browsers have no hash function. @param {string} text */
function hashOf(text) {
  let hash = 0xcbf29ce484222325n;
  for (const byte of new TextEncoder().encode(text)) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return hash.toString(36);
}

/** Show an exercise's title, number, and text, and update the links around it. @param {Exercise} exercise @param {Exercise[]} course */
export function showTask(exercise, course) {
  const { name, text } = exercise;
  const title = exercise.title || t("exercise.untitled");
  const number = course.indexOf(exercise) + 1;
  document.title = [title, t("nav.lab"), t("app.name")].join(" · ");
  setText(byId("exercise-title"), title);
  setText(byId("tabs-title"), name ? `${number}. ${title}` : title);
  setText(byId("number"), name ? t("exercise.number", { number, total: course.length }) : t("exercise.foreign"));
  show(text.split("\n\n").map(paragraph), byId("text"));
  byId("last").hidden = number !== course.length;
  showLinks(name, name ? course[number] : undefined);
}

/** Draw a paragraph of a task. Lists and indented code keep their lines. @param {string} text */
const paragraph = (text) => html`<p ?data-lines=${/^(\s|- |\d\. )/m.test(text)}>${withCode(text)}</p>`;

/**
 * Link to an exercise's lesson and to the next exercise, and mark the current and the solved ones in the list.
 * @param {string} currentName @param {Exercise | undefined} next
 */
function showLinks(currentName, next) {
  for (const link of document.querySelectorAll("[data-lesson-of]"))
    link.toggleAttribute("hidden", link.getAttribute("data-lesson-of") !== currentName);

  for (const link of document.querySelectorAll("nav [data-exercise]")) {
    const name = link.getAttribute("data-exercise") ?? "";
    link.ariaCurrent = name === currentName ? "page" : null;
    link.querySelector(".solved")?.toggleAttribute("hidden", new SavedCode(name).passed === null);
  }

  const nextLink = byId("next", HTMLAnchorElement);
  nextLink.hidden = !next;
  nextLink.dataset.exercise = next?.name ?? "";
  nextLink.href = urlOf(`lab/${next?.name}`);
}
