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
  // This is FNV-1a. Without HTTPS, browsers have no hash function.
  let hash = 0xcbf29ce484222325n;
  for (const byte of new TextEncoder().encode(file)) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  const fragment = await pack(file, null);
  return { name: "", key: `file.${hash.toString(36)}`, fragment, file, title: "", text: "", start: "", solution: "" };
}

/** @param {Exercise} exercise @param {Exercise[]} course */
export function showTask(exercise, course) {
  const { name, text } = exercise;
  const title = exercise.title || t("exercise.untitled");
  const number = course.indexOf(exercise) + 1;
  document.title = [title, t("nav.lab"), t("app.name")].join(" · ");
  setText(byId("exercise-title"), title);
  setText(byId("tabs-title"), name ? `${number}. ${title}` : title);
  setText(byId("number"), name ? t("exercise.number", { number, total: course.length }) : t("exercise.foreign"));
  // Lists and indented code keep their lines.
  const paragraph = (/** @type {string} */ one) =>
    html`<p ?data-lines=${/^(\s|- |\d\. )/m.test(one)}>${withCode(one)}</p>`;
  show(text.split("\n\n").map(paragraph), byId("text"));
  for (const link of document.querySelectorAll("[data-lesson-of]"))
    link.toggleAttribute("hidden", link.getAttribute("data-lesson-of") !== name);
  for (const link of document.querySelectorAll("nav [data-exercise]")) {
    const its = link.getAttribute("data-exercise") ?? "";
    link.ariaCurrent = its === name ? "page" : null;
    link.querySelector(".solved")?.toggleAttribute("hidden", new SavedCode(its).passed === null);
  }
  const [next, link] = [name ? course[number] : null, byId("next", HTMLAnchorElement)];
  link.hidden = !next;
  link.dataset.exercise = next?.name ?? "";
  link.href = urlOf(`lab/${next?.name}`);
  byId("last").hidden = number !== course.length;
}
