/**
 * Small pieces that the game and the teacher's form share.
 *
 * @import { Challenge, PlannedOperation } from "./model.js"
 */
import { html } from "lit";
import { copy, forOtherDevices } from "../lib/links.js";
import { protocolOf, protocols, quorumsOf, readQuorumOf, uses } from "../lib/protocols.js";
import { clientName, t } from "../lib/words.js";
import { labelOf, valueText } from "../model/setting_names.js";
import { listLink } from "./links.js";

const SIZES = ["nodes", "n", "w", "r"];
/** The other settings that are worth a mention, unless they have these values. */
const PLAIN = {
  datatype: "register",
  versions: "counter",
  write_to: "all",
  read_from: "all",
  read_repair: "off",
  follower_reads: false,
  confirmed_reads: false,
  session: "none",
  sloppy: false,
  gossip_every_us: 0,
  failover_us: 0,
  retries: 0,
  tombstone_gc: "never",
};

/** Return the names of some settings, in the order to show them. @param {object} settings */
export function settingNames(settings) {
  return [...new Set([...SIZES, ...Object.keys(settings)])].filter((name) => name in settings);
}

/** @param {string} name */
export function settingName(name) {
  return SIZES.includes(name) ? t(`challenges.size.${name}`) : labelOf(name);
}

/** @param {string} name @param {unknown} value */
export function settingText(name, value) {
  return name.length === 1
    ? `${name} = ${value}`
    : t("challenges.setting", { name: settingName(name), value: valueText({ name }, value) });
}

/**
 * Return a line with a cluster's sizes, and those of its settings that are unusual.
 *  @param {Record<string, any>} cluster some of its settings
 */
export function clusterSummary(cluster) {
  const names = [];
  const isEveryNodeReplica = uses(cluster, "n") && cluster.nodes === cluster.n;
  if (!isEveryNodeReplica) names.push("nodes");
  names.push(...quorumsOf(cluster));
  if (protocolOf(cluster) !== protocols[0]) names.push("strategy");
  for (const [name, plainValue] of Object.entries(PLAIN)) {
    if (uses(cluster, name) && cluster[name] !== plainValue) names.push(name);
  }

  /** @type {Record<string, unknown>} */
  const values = { ...cluster, r: readQuorumOf({ ...cluster, r: cluster.r }) };
  const settings = names.filter((name) => name in cluster).map((name) => settingText(name, values[name]));
  return html`<p class="cluster-summary">${settings.join(" · ")}</p>`;
}

/** @param {PlannedOperation & { value?: string }} operation */
export function stepText({ type, client, value = "", level }) {
  const step = t(`challenges.step.${type}`, { client: clientName(client), value });
  return level ? t("challenges.step_at", { step, level }) : step;
}

/** Return a score in faults or coins. @param {Pick<Challenge, "kind">} challenge @param {number} score */
export const scoreText = ({ kind }, score) => t(`challenges.score.${kind}`, {}, score);

/** Return one of the page's links to a built-in challenge's place in the course. @param {"back" | "onward"} id */
export const linkToCourse = (id) => /** @type {HTMLAnchorElement | null} */ (document.getElementById(id));

export function backLink(className = "") {
  const { href, text } = linkToCourse("back") ?? { href: listLink(), text: t("challenges.all") };
  return html`<a class="challenge-back ${className}" href=${href}>${text}</a>`;
}

/** @param {string} label @param {string} link */
export function linkField(label, link) {
  // Copying replaces the button's text, so it can't be a part of the template.
  return html`<div><label class="soft" for="challenge-link">${label}</label>
    <div class="copy-row">
      <input id="challenge-link" readonly .value=${forOtherDevices(link)}>
      <button class="button" type="button" data-copy="challenge-link" .textContent=${t("share.copy")}
        @click=${(/** @type {{ target: HTMLButtonElement }} */ { target }) => copy(target)}></button>
    </div></div>`;
}
