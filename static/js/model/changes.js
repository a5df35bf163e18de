/**
 * The name of the change that began a phase, such as "2 of 5 down" (engine/model/traffic.py).
 *
 * @import { Conditions, PhaseState } from "../wire.js"
 * @typedef {PhaseState["subjects"][number]} Subject
 */
import { t, textOr } from "../lib/words.js";
import { labelOf, valueText } from "./setting_names.js";

/** What else changes together with a subject, and needs no name of its own. @type {Partial<Record<Subject, Subject[]>>} */
const IMPLIED = { strategy: ["quorums", "leader", "settings"], members: ["quorums"], quorums: ["settings"] };

/** Return what a phase's change was about. The first phase is about its quorums, and its faults. @param {PhaseState} phase */
export function subjectsOf(phase) {
  const subjects = changedSubjects(phase);
  const { leader, down } = phase.conditions;
  if (!leader || !down.includes(leader)) return subjects;
  // A leader that's down leads no one, so its outage takes the place of its name.
  return [...new Set(subjects.map((subject) => (subject === "leader" ? "nodes" : subject)))];
}

/** @param {PhaseState} phase */
function changedSubjects({ subjects, conditions }) {
  const implied = subjects.flatMap((subject) => IMPLIED[subject] ?? []);
  if (subjects.length) return subjects.filter((subject) => !implied.includes(subject));
  /** @type {Subject[]} */
  const ofStart = [conditions.leader ? "leader" : "quorums"];
  if (conditions.down.length || conditions.frozen.length) ofStart.push("nodes");
  if (conditions.network !== "whole") ofStart.push("network");
  return ofStart;
}

/** @param {PhaseState} phase @param {boolean} [isShort] */
export function changeName(phase, isShort = false) {
  return subjectsOf(phase)
    .map((subject) => subjectName(subject, phase, isShort))
    .join(t("language.comma"));
}

/** @param {Subject} subject @param {PhaseState} phase @param {boolean} isShort */
export function subjectName(subject, phase, isShort) {
  const { conditions, settings, wiped } = phase;
  const { strategy, leader, nodes, network, slow } = conditions;
  switch (subject) {
    case "strategy":
      return textOr(`strategy.${strategy}`, strategy);
    case "quorums":
      return quorumsName(conditions, isShort);
    case "leader":
      return leader ? t("change.leads", { node: leader }) : t("change.no_leader");
    case "nodes":
      return outageName(conditions, isShort);
    case "members":
      return t("change.members", {}, nodes);
    case "disks":
      return t("change.wiped", { node: wiped[0] }, wiped.length);
    case "network":
      return t(isShort && network !== "faulty_links" ? `change.${network}.short` : `change.${network}`);
    case "slow":
      return t("change.slow", { node: slow[0] ?? "" }, slow.length);
    case "settings":
      // Next to a phase called “w = 1, r = 1”, “Other settings” would suggest other quorums.
      return settings.length > 0 && !isShort ? settingText(phase) : t("change.settings");
    case "clocks":
      return t("change.clocks");
  }
}

/** Name the first of the settings that have changed, with its value. @param {PhaseState} phase */
export function settingText({ settings: [name], setting_value }) {
  return t("situation.setting", { name: labelOf(name), value: valueText({ name }, setting_value) });
}

/** @param {Conditions} conditions @param {boolean} isShort */
function quorumsName({ levels, nodes, n, w, r }, isShort) {
  if (levels.length) return [...new Set(levels)].join(" + ");
  if (r === null) return t("change.w", { w });
  if (isShort) return t("change.quorums.short", { w, r });
  const quorums = t("change.quorums", { w, r });
  return n === nodes ? quorums : t("change.n", { n, quorums });
}

/** @param {Conditions} conditions @param {boolean} isShort */
function outageName({ down, frozen, leader, nodes }, isShort) {
  const names = [];
  if (leader && down.includes(leader)) names.push(t("change.leader_down", {}, down.length - 1));
  else if (down.length) names.push(t(isShort ? "change.down.short" : "change.down", { nodes }, down.length));
  if (frozen.length) names.push(t("change.frozen", {}, frozen.length));
  return names.join(t("language.comma")) || t("change.all_up");
}
