/**
 * Be the node: a message arrives, the student answers it, and one sentence says what that caused.
 *
 * @import { ActivityView, ClassCommand, IncomingMessage, NodeView, OperationResult, Versioned } from "../wire.js"
 * @typedef {{ title: string, text: string, isBad?: boolean }} Outcome
 */
import { html, keyed, nothing } from "lit";
import { valueChip } from "../draw/values.js";
import { isolated, listed, t } from "../lib/words.js";
import { writes } from "../model/operations.js";
import { Palette } from "../model/values.js";

/** With more groups, tiles only have room for a number. */
const WIDE_TILES_MAX = 12;
const GROUP_SIGNS = { pending: "…", ok: "✓", fail: "✗", unknown: "?", stale: "!", overwritten: "!" };

/** @param {string} code @param {Record<string, string | number>} [facts] @param {number} [count] */
const words = (code, facts, count) => t(`activity.${code}`, facts, count);

/**
 * Describe the activity's current stage: its rules, a message, or its results.
 *  @param {ActivityView} activity  @returns {Outcome}
 */
function overview({ step, groups, message }) {
  if (step === 0) return { title: words("intro"), text: words("rules") };
  if (!message)
    return {
      title: words("results", {}, groups.filter((status) => status === "stale").length),
      text: words("takeaway"),
    };
  const text = message.lost.length
    ? words("about.lost", { nodes: listed(message.lost) })
    : words(`about.${message.oldest_first ? "oldest_first" : message.type}`);
  if (message.type === "read" && !groups.includes("pending"))
    return { title: words("read_over", {}, groups.filter((status) => status === "ok").length), text };
  return { title: words(`title.${message.type}`, { ...message.record }), text };
}

/** @param {Outcome} what */
const outcome = ({ title, text, isBad }) =>
  html`<p class="activity-outcome" ?data-bad=${isBad}><strong>${title}</strong> <span>${text}</span></p>`;

/** @param {Versioned} record */
const versioned = ({ value, version }) =>
  valueChip({ text: value, version: t("value.version", { counter: version }), style: new Palette().styleOf(value) });

/** @param {number} group 0: the algorithm */
export const replayTitle = (group) => words(group ? "replaying.group" : "replaying.algorithm", { group });

/**
 * The current message, and a tile for each group, for the teacher and the projector.
 * @param {ActivityView} activity
 * @param {((group: number) => unknown) | null} onReplay makes each tile a button, once there are results
 */
export function groups(activity, onReplay) {
  const { step, messages, message, groups: statuses } = activity;
  const isFew = statuses.length <= WIDE_TILES_MAX;
  const tiles = statuses.map((status, index) => {
    const facts = { group: index + 1, status: words(`status.${status}`) };
    const face = `${isFew ? words("group", facts) : facts.group} ${GROUP_SIGNS[status]}`;
    return onReplay && step > messages
      ? html`<button type="button" data-status=${status} title=${words("replay_tile", facts)} @click=${() => onReplay(facts.group)}>${face}</button>`
      : html`<span role="img" data-status=${status} aria-label=${words("tile", facts)}>${face}</span>`;
  });
  const legend = Object.entries(GROUP_SIGNS).map(([status, sign]) => {
    const count = statuses.filter((groupStatus) => groupStatus === status).length;
    return count
      ? html`<li><span data-status=${status} aria-hidden="true">${sign}</span> ${words("legend", { status: words(`status.${status}`) }, count)}</li>`
      : nothing;
  });
  return html`<div class="cover-text activity">
    <p class="soft">${words("title")}${message ? ` · ${words("progress", { step, steps: messages })}` : ""}</p>
    ${outcome(overview(activity))}
    ${statuses.length ? html`<div class="activity-tiles" ?data-few=${isFew}>${tiles}</div><ul class="activity-legend">${legend}</ul>` : html`<p>${words("no_groups")}</p>`}
  </div>`;
}

/**
 * Return a student's screen: their group, the message that has arrived, and a button for each possible reply.
 * @param {ActivityView} activity
 *
 * @param {NodeView | null} own the node that they play
 *
 * @param {(command: ClassCommand) => unknown} send
 */
export function phone(activity, own, send) {
  if (!own) return groups(activity, null);
  const { step } = own;
  const { message } = activity;
  const facts = {
    ...own.record,
    new_value: message?.record?.value ?? "",
    new_version: message?.record?.version ?? "",
  };
  const isCurrent = step === activity.step;
  const replies = (isCurrent ? own.choices : []).map(
    (reply) =>
      html`<button class="button" type="button"
        @click=${() => send({ type: "answer_message", step, reply })}>${words(`reply.${message?.type}.${reply}`, facts)}</button>`,
  );
  return html`<div class="node-game activity">
    ${teamOf(own)}
    <p class="node-tally"><span class="soft">${t("activity.group", { group: own.group })}</span> ${own.operation ? tally(own.operation) : nothing}</p>
    <div class="node-inbox" role="status">${isCurrent ? inbox(activity, own) : nothing}</div>
    <p class="node-self"><span>${words("you_are", { node: own.node })}</span> ${versioned(own.record)}</p>
    <div class="node-replies">${keyed(step, replies)}</div>
  </div>`;
}

const SIGNS = { waiting: "", answered: "✓", silent: "✗", lost: "–" };

/** @param {NodeView} own */
function teamOf(own) {
  const members = Object.entries(own.nodes).map(
    ([node, state], position) => html`<li data-state=${state} ?data-own=${node === own.node}>
    <i role="img" aria-label=${words(`state.${state}`, { node })}>${SIGNS[state] || node}</i>
    <span>${node === own.node ? words("own_node") : (own.names[position] ?? words("algorithm"))}</span>
  </li>`,
  );
  return html`<ol class="node-team" aria-label=${t("activity.your_group")}>${members}</ol>`;
}

/** @param {OperationResult} operation */
function tally({ type, status, nodes, needed }) {
  const slots = Array.from({ length: needed }, (_, place) => html`<i ?data-full=${place < nodes.length}></i>`);
  return html`${badge(type)}${slots} ${status === "fail" ? words("gave_up") : words("needs", {}, needed - nodes.length)}`;
}

/** @param {string} type of a message or an operation */
const badge = (type) => html`<span class="badge">${type === "read" ? "B" : "A"}</span>`;

/** @param {ActivityView} activity @param {NodeView} own */
function inbox(activity, own) {
  const { message } = activity;
  const { agreed, decided, choices } = own;
  if (activity.step === 0) return outcome(overview(activity));
  if (!message)
    return outcome({
      title: agreed && agreed === decided ? words("perfect") : words("agreed", { agreed }, decided),
      text: words("look_up"),
    });
  if (!choices.length) return outcome(consequence(message, own));
  return html`<div class="node-message">
    <p>${badge(message.type)} ${words(`from.${message.type}`)}</p>
    <strong>${message.record ? words("store", { ...message.record }) : words("ask")}</strong>
  </div>`;
}

/**
 * Say what the node's answer has caused so far.
 * @param {IncomingMessage} message
 * @param {NodeView} own
 * @returns {Outcome}
 */
function consequence(message, own) {
  const { node, reply, operation, record, had } = own;
  if (message.lost.includes(node)) return { title: words("lost"), text: words("lost_why", { ...record }) };
  if (reply === null) return { title: words("too_slow"), text: words("too_slow_why") };
  if (message.oldest_first && operation?.status === "pending") return { title: words("held"), text: words("held_why") };
  if (operation?.status === "fail")
    return {
      title: words(`${operation.type}_fails`),
      text: words("too_few", { have: operation.nodes.length, needed: operation.needed }),
      isBad: true,
    };
  if (operation) return writes(operation.type) ? afterWrite(operation, own) : afterRead(operation, own);
  let code = "safe";
  if (record.version < had.version) code = "overwritten";
  else if (had.version === message.record?.version) code = "unchanged";
  return { title: words(code, { ...had }), text: words(`${code}_why`, { ...had }), isBad: code === "overwritten" };
}

/** @param {OperationResult} operation @param {NodeView} own @returns {Outcome} */
function afterWrite({ status, nodes, needed, value }, { node, reply, record }) {
  if (reply === "skip_write")
    return {
      title: words("believed"),
      text: words("believed_why", { ...record, new_value: value ?? "" }),
      isBad: true,
    };
  if (status === "pending")
    return {
      title: words(reply === "silent" ? "ada_waits" : "acked"),
      text: words("acks_missing", {}, needed - nodes.length),
    };
  if (nodes.at(-1) === node) return { title: words("decisive"), text: words("decisive_why") };
  return {
    title: t("activity.write_ok", { value: value ?? "" }),
    text: words(nodes.includes(node) ? "with_you" : "without_you"),
  };
}

/** @param {OperationResult} operation @param {NodeView} own @returns {Outcome} */
function afterRead({ status, nodes, needed, value, missed }, own) {
  if (status === "pending")
    return { title: words(`ben.${own.reply}`), text: words("replies_missing", {}, needed - nodes.length) };
  const groupNodes = Object.keys(own.nodes);
  const people = nodes.map((node) =>
    node === own.node ? words("you") : (own.names[groupNodes.indexOf(node)] ?? node),
  );
  const who = listed(people, isolated);
  const title = value === null ? words("reads_nothing") : t("activity.reads", { value });
  return missed === null
    ? { title, text: words("fresh_why", { who }) }
    : { title, text: words("stale_why", { who, missed }), isBad: true };
}
