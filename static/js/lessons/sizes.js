/**
 * n, w, and r in a lesson. They stay during a question, because the learner works out its answer from them.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { Course } from "./course.js"
 */
import { html } from "lit";
import { hasLevels, sizesOf } from "../lib/protocols.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";

/** @implements {Part} */
export class Sizes {
  everyMs = 0;

  /** @param {Course} course @param {App["boot"]["lesson"]} lesson */
  constructor(course, lesson) {
    this.course = course;
    /** One is below the cluster, and one in the title row. The styles show the one that has room. */
    this.boxes = /** @type {HTMLElement[]} */ ([...document.querySelectorAll(".sizes")]);
    /** The first step that shows them. If a lesson's discovery is that such a setting exists, they wait for that. */
    this.firstPlace = lesson?.hides_quorums ? lesson.steps.findIndex(({ controls }) => controls.includes("quorum")) : 0;
  }

  /** @param {View} view */
  draw(view) {
    // A worksheet isn't about the lesson's cluster.
    const { place, step } = this.course;
    const sizes = place < this.firstPlace || step.worksheet ? [] : sizesIn(view);
    const items = sizes.map(
      ([name, size]) =>
        html`<span title="${name}: ${t(`quorum.${name}`)}">${name} <span class="equals">=</span> <b>${size}</b></span> `,
    );
    for (const box of this.boxes) {
      box.hidden = sizes.length === 0;
      show(items, box);
    }
  }
}

/** Return the sizes that are true of every cluster on screen. Their titles say what differs. @param {View} view */
function sizesIn({ scene, other, side }) {
  const { cluster } = side && other ? other.scene : scene;
  // A level isn't one number: it also says where the replicas must be.
  if (hasLevels(cluster)) return [];
  const neighbor = new Map(sizesOf(other && side === null ? other.scene.cluster : cluster));
  return sizesOf(cluster).filter(([name, size]) => neighbor.get(name) === size);
}
