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
  const rows = ACTIVITIES.map(([kind, variants]) => {
    const title = say(`activity.${kind}`);
    const start = () => classroom.do({ type: "activity_start", kind, variant: variants[byId(`variant-${kind}`, HTMLSelectElement).selectedIndex] ?? null });
    return html`<button class="button" type="button" title=${say(`activity.about.${kind}`)} @click=${start}>${title}</button>
      <select id="variant-${kind}" aria-label=${say("activity.variant_of", { title })}>
        ${variants.map((variant) => html`<option value=${variant}>${say(`activity.variant.${variant}`)}</option>`)}
      </select>`;
  });
  render(html`<h2>${say("activity.start")}</h2><div class="activity-launcher">${rows}</div>`, root);
  classroom.on(["class"], () => (root.hidden = Boolean(classroom.seen?.ended || classroom.seen?.activity)));
  mountActivity(classroom, "teacher");
}
