/**
 * The teacher's buttons that start an activity.
 *
 * @import { ActivityView } from "../../protocol.js"
 * @import { Classroom } from "../classroom.js"
 */
import { html, render } from "lit";
import { byId } from "../../lib/dom.js";
import { say } from "../../lib/words.js";
import { mountActivity } from "./mount.js";

/** Each activity with its variants, the default first. @type {[ActivityView["kind"], ActivityView["variant"][]][]} */
const ACTIVITIES = [
  ["be_the_node", ["quick", "relaxed"]],
  ["break_it", ["small_quorums", "majorities"]],
  ["design_it", ["bank", "shop", "game"]],
];

/** @param {Classroom} classroom */
export function startActivities(classroom) {
  const root = byId("activity-start", HTMLElement);
  const button = (/** @type {string} */ text, /** @type {ActivityView["kind"]} */ kind, /** @type {ActivityView["variant"] | null} */ variant) =>
    html`<button class="button small" type="button" title=${say(`activity.about.${kind}`)} @click=${() => classroom.do({ type: "activity_start", kind, variant })}>${text}</button>`;
  const variants = ACTIVITIES.map(
    ([kind, all]) => html`<fieldset class="row"><legend>${say(`activity.${kind}`)}</legend>${all.map((variant) => button(say(`activity.variant.${variant}`), kind, variant))}</fieldset>`,
  );
  render(
    html`<h2>${say("activity.start")}</h2>
      <p class="row">${ACTIVITIES.map(([kind]) => button(say(`activity.${kind}`), kind, null))}</p>
      <details class="more"><summary>${say("activity.variants")}</summary>${variants}</details>`,
    root,
  );
  classroom.on(["class"], () => (root.hidden = Boolean(classroom.seen?.ended || classroom.seen?.activity)));
  mountActivity(classroom, "teacher");
}
