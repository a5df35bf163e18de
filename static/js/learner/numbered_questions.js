/** The chapters' checks until version 3.1, when progress knew a question by its number. Never change this. Pure. */

/** @type {Record<string, string[]>} */
const KINDS = {
  "questions-replication": ["newest_reply", "after_restart", "after_ok", "replication_cause"],
  "questions-quorums": ["slow_nodes", "stale_reads", "crashes", "choose_quorums"],
  "questions-failures": ["after_fail", "copies", "coordinator_crashes", "frozen_leader", "after_error"],
  "questions-conflicts": ["two_clocks", "after_delete", "shared_cart", "conflict_cause"],
  "questions-consistency": ["second_read", "with_session", "last_seat", "choose_guarantee"],
  "questions-scale": ["across_partition", "gossip_rounds", "across_datacenters", "choose_levels"],
};
const COUNT_IN_VERSION_2 = 3;

/**
 * Return the name under which progress has a kind of question, wherever its check has it now: its old number, or else
 * its own name. Names in a progress file have no underscores.
 * @param {string} id the check's @param {string} kind
 */
export function storedName(id, kind) {
  const place = KINDS[id]?.indexOf(kind) ?? -1;
  return place >= 0 ? String(place + 1) : kind.replaceAll("_", "-");
}

/** Return the kinds that a check had in version 2.0. @param {string} id */
export const kindsOfVersion2 = (id) => KINDS[id]?.slice(0, COUNT_IN_VERSION_2) ?? [];
