/**
 * The caption while traffic or a workload runs. It names the latest change, and then its effect. The engine says when
 * there is one, and what it is (engine/checks/phases.py).
 *
 * @import { ClusterState, Conditions, Effect, Obstacle, PhaseState } from "../wire.js"
 * @import { CaptionOptions } from "./caption.js"
 * @import { Caption } from "./caption_parts.js"
 * @import { Shown } from "./picture_types.js"
 * @import { Scene } from "./scene.js"
 */
import { uses } from "../lib/protocols.js";
import { capitalized, clientName, t, withPeriod } from "../lib/words.js";
import { aboutNodes, caption } from "./caption_parts.js";
import { settingText, subjectName, subjectsOf } from "./changes.js";
import { isRushing } from "./scene.js";

/**
 * @param {Shown} shown @param {PhaseState} latest its latest phase
 * @param {CaptionOptions} [setting] @returns {Caption}
 */
export function situationCaption(shown, latest, setting) {
  const { key, traffic } = shown.scene;
  if (traffic && traffic.key !== key) return { ...otherKey(key, traffic.key), isSituation: true };
  const phase = shown.mode.hides.effect ? { ...latest, effect: null } : latest;
  const situation = { ...situationOf(shown.scene, phase, setting?.suggests), isSituation: true };
  if (!shown.mode.lesson) return situation;
  // The detail says why, which is what a lesson has its learners find out.
  return { ...situation, detail: isRushing(shown) ? t("situation.start.workload.detail") : "" };
}

/** The stage shows other data than the requests are about. @param {string} shown @param {string} used */
function otherKey(shown, used) {
  return caption(t("situation.other_key", { shown, used }), [t("situation.other_key.detail", { used })]);
}

/**
 * @param {Scene} scene @param {PhaseState} phase its latest one
 * @param {boolean} [suggests] whether the user is free to break things
 * @returns {Caption}
 */
export function situationOf(scene, phase, suggests = false) {
  const { effect } = phase;
  if (effect && ["writes", "reads", "all"].includes(effect.failures)) return outage(phase, effect);

  const paceChanged_us = scene.strip?.scales.at(-1)?.from_us ?? 0;
  if (scene.traffic?.pace === "fast" && phase.changed_us <= paceChanged_us) {
    const code = scene.traffic.shared_beat_us ? "situation.fast_compared" : "situation.fast";
    return caption(t(code), [t(`${code}.detail`)]);
  }

  // A crash before the first request has ended belongs to the first phase.
  const isNews = phase.subjects.length > 0 || (scene.traffic && faultIn(phase.conditions));
  if (!effect) return isNews ? news(phase) : start(scene, phase, suggests);
  if (effect.failures !== "none") return someFailures(phase, effect);
  if (effect.has_stale_reads || (effect.sample && scene.strip?.finds_stale)) return staleness(scene, phase, effect);
  return phase.subjects.length || faultIn(phase.conditions) ? success(scene, phase) : start(scene, phase, suggests);
}

/** @param {Scene} scene @param {PhaseState} phase @param {boolean} suggests */
function start({ traffic, clients, strip }, { conditions }, suggests) {
  if (!traffic) return caption(t("situation.start.workload"), [t("situation.start.workload.detail")]);
  const hasDistance = clients.some(({ state }) => state.far_nodes);
  const names = { writer: clientName(traffic.writer), reader: clientName(traffic.reader) };
  return caption(t(traffic.writer === traffic.reader ? "situation.start.alone" : "situation.start", names), [
    strip?.finds_stale ? hasDistance && t("situation.distance") : t("situation.not_counted"),
    suggests && t(conditions.r === null ? "situation.try.leader" : "situation.try"),
  ]);
}

/** Say what has changed: the last thing as the headline, and the others after it. @param {PhaseState} phase */
function news(phase) {
  const sentences = subjectsOf(phase).map((subject) => aboutSubject(subject, phase));
  const headline = sentences.pop() ?? "";
  return caption(headline, [...sentences.map(withPeriod), needs(phase.conditions)]);
}

/** @param {PhaseState["subjects"][number]} subject @param {PhaseState} phase */
function aboutSubject(subject, phase) {
  const { conditions, wiped } = phase;
  const { leader, nodes, slow } = conditions;
  if (subject === "leader") return leader ? t("situation.leads", { node: leader }) : t("situation.no_leader");
  if (subject === "nodes") return whoIsOut(conditions) || t("situation.all_up");
  if (subject === "members") return t("situation.members", {}, nodes);
  if (subject === "disks") return aboutNodes("situation.wiped", wiped);
  if (subject === "network") return networkFault(conditions) || t("situation.healed");
  if (subject === "slow") return aboutNodes("situation.slow", slow) || t("situation.slow.zero");
  if (subject === "settings") return settingText(phase);
  const change = subjectName(subject, phase, false);
  return subject === "clocks" ? change : t("situation.now", { change });
}

/** "": all nodes are up. @param {Conditions} conditions */
function whoIsOut({ down, frozen, leader }) {
  if (down.length && frozen.length) return aboutNodes("situation.out", [...down, ...frozen]);
  if (down.length === 1 && down[0] === leader) return t("situation.leader_down", { node: leader });
  return aboutNodes("situation.down", down) || aboutNodes("situation.frozen", frozen);
}

/** "": the network is whole. @param {Conditions} conditions */
const networkFault = ({ network }) => (network === "whole" ? "" : t(`situation.${network}`));

/** Name the most important fault; "": there's none. @param {Conditions} conditions */
const faultIn = (conditions) =>
  networkFault(conditions) || whoIsOut(conditions) || aboutNodes("situation.slow", conditions.slow);

/** Say how many nodes a request needs. A level says that itself. @param {Conditions} conditions */
function needs({ leader, levels, w, r }) {
  if (leader) return t("situation.needs.leader", {}, w);
  return r === null || levels.length ? "" : t("situation.needs", { w, r });
}

/** All writes, all reads, or both have failed. @param {PhaseState} phase @param {Effect} effect */
function outage({ conditions }, effect) {
  const { failures, obstacle } = effect;
  const what = t(`situation.failures.${failures}`, { outcome: effect.outcome ?? "" });
  const headline = obstacle ? t("situation.because", { failures: what, obstacle: why(obstacle, conditions) }) : what;
  const fault = faultIn(conditions);
  const needsLeader = obstacle?.code === "leader_down";
  return caption(headline, [
    !obstacle && fault && withPeriod(fault),
    failures === "reads" && effect.others_succeed && t("situation.writes_work"),
    failures === "writes" && effect.others_succeed && t("situation.reads_work"),
    effect.has_stale_reads && t("situation.also_stale"),
    needsLeader && t("situation.until_leader"),
    failures === "all" && obstacle && obstacle.count > 0 && t("situation.write_stays"),
  ]);
}

/** @param {Obstacle} obstacle @param {Conditions} conditions */
function why({ code, client, count, among, needed }, { leader, frozen, nodes }) {
  const of = among < nodes ? "replicas" : "nodes";
  if (code === "too_few_up") {
    const up = t(of === "replicas" ? "situation.replicas_up" : "situation.up", { among }, count);
    return t("situation.obstacle.too_few_up", { up }, needed);
  }
  const isFrozen = code === "leader_down" && frozen.includes(leader ?? "");
  const facts = { node: leader ?? "", client: clientName(client), reached: count, among, needed, of };
  return t(`situation.obstacle.${isFrozen ? "leader_frozen" : code}`, facts);
}

/** @param {PhaseState} phase @param {Effect} effect */
function someFailures({ conditions }, effect) {
  const failures = t(`situation.failures.${effect.failures}`, { outcome: effect.outcome ?? "" });
  const fault = faultIn(conditions);
  return caption(effect.has_stale_reads ? t("situation.and_stale", { failures }) : failures, [
    fault && withPeriod(fault),
    needs(conditions),
  ]);
}

/** @param {Scene} scene @param {PhaseState} phase @param {Effect} effect */
function staleness({ cluster }, { conditions }, { sample, has_stale_reads, was_early }) {
  // After a sample without any, a later read can still be stale.
  const hasSample = sample && (sample.stale > 0 || !has_stale_reads);
  const headline = hasSample
    ? t("situation.sample", { reads: sample.ok + sample.stale }, sample.stale)
    : t("situation.stale");
  if (!has_stale_reads) return caption(headline, aboutQuorums(conditions, cluster));
  return caption(headline, [
    conditions.network === "cut" && withPeriod(t("situation.cut")),
    t(was_early ? "situation.stale.early" : "situation.stale.other"),
    !overlaps(conditions) && conditions.network !== "cut" && arithmetic(conditions, cluster),
  ]);
}

/** Nothing has failed, and no read was stale. @param {Scene} scene @param {PhaseState} phase */
function success({ cluster, strip }, { conditions }) {
  const fault = faultIn(conditions);
  if (fault) {
    const out = conditions.down.length + conditions.frozen.length;
    const up = t("situation.up", { among: conditions.nodes }, conditions.nodes - out);
    const countsAll = out > 0 && conditions.n === conditions.nodes && conditions.network === "whole";
    return caption(t("situation.despite", { fault }), [
      countsAll && withPeriod(capitalized(up)),
      strip?.finds_stale ? needs(conditions) : t("situation.not_counted"),
    ]);
  }
  if (!strip?.finds_stale) return caption(t("situation.fine"), [t("situation.not_counted")]);
  const canBeStale = conditions.r === null ? cluster.follower_reads : !overlaps(conditions) || isSloppy(cluster);
  const detail = conditions.r === null ? [needs(conditions)] : aboutQuorums(conditions, cluster);
  return caption(t(canBeStale ? "situation.fine.so_far" : "situation.fine.fresh"), detail);
}

/** @param {Conditions} conditions */
const overlaps = ({ n, w, r }) => r !== null && w + r > n;

/** @param {ClusterState} cluster */
const isSloppy = (cluster) => uses(cluster, "sloppy") && cluster.sloppy;

/** Say whether the quorums have to overlap; "": their sizes don't tell. @param {Conditions} conditions @param {ClusterState} cluster */
function arithmetic(conditions, cluster) {
  const { n, w, r } = conditions;
  if (r === null || isSloppy(cluster) || cluster.datacenters.length > 1) return "";
  return t(overlaps(conditions) ? "situation.overlap" : "situation.no_overlap", { n, w, r });
}

/** Explain why no read was stale. @param {Conditions} conditions @param {ClusterState} cluster */
function aboutQuorums(conditions, cluster) {
  const sizes = arithmetic(conditions, cluster);
  const lacksDistance = !cluster.distance_us && cluster.datacenters.length < 2;
  return [sizes, sizes && !overlaps(conditions) && lacksDistance && t("situation.no_distance")];
}
