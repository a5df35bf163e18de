/**
 * Ask the table of operations what an operation means. Other scripts don't compare the names of operations.
 *
 * @import { ClusterState, OperationState, OperationType, RecordState, RoomCommand } from "../wire.js"
 */
import { hasSiblings, protocolOf } from "../lib/protocols.js";
import { OPERATION_TYPES } from "./operation_types.js";

/** @typedef {OperationState["type"]} OperationKind */
/** @typedef {Partial<Pick<ClusterState, "datatype">>} Typed */
/** @typedef {Extract<RoomCommand, { type: OperationKind }> & { value?: string }} ChangeCommand */

/** The value that a delete stores: see engine/model/operations.py. */
export const TOMBSTONE = "∅";

/** Return the operations that only work on a cluster's data type. @param {Typed} cluster @param {boolean} isBasic */
const kindsFor = ({ datatype = "register" }, isBasic) =>
  Object.keys(OPERATION_TYPES)
    .filter(isOperation)
    .filter((kind) => typeOf(kind).datatype === datatype && typeOf(kind).is_basic === isBasic);

/** Return the operations that have a button in each client's row, next to Read. @param {Typed} cluster */
export const changesIn = (cluster) => kindsFor(cluster, true);

/**
 * Return the commands for those buttons. The first one adds something. A counter needs no value.
 * @param {Typed} cluster @param {string} client @param {string} key @param {string} value
 */
export const changeCommands = (cluster, client, key, value) =>
  changesIn(cluster).map(
    (type) => /** @type {ChangeCommand} */ ({ type, client, key, ...(cluster.datatype !== "counter" && { value }) }),
  );

/** Return the operations that have no button in each client's row. @param {ClusterState} cluster */
export const furtherIn = (cluster) =>
  kindsFor(cluster, false).filter(
    (kind) => !typeOf(kind).compares || (protocolOf(cluster).has_compare_and_set && !hasSiblings(cluster)),
  );

/** Return a compare-and-set that wasn't applied as the read that it turned out to be. @param {OperationState} state */
export const effectOf = (state) =>
  state.applied === false ? { ...state, type: /** @type {const} */ ("read"), value: state.found ?? null } : state;

/**
 * Return an operation's value as a chip shows it: "-apple" takes an item out of a set.
 * @param {Pick<OperationState, "type" | "value">} state
 */
export function signed({ type, value }) {
  const { sign } = typeOf(type);
  if (!sign) return value;
  return value === null ? TOMBSTONE : sign + value;
}

/**
 * Return true if a record has a write. A writer's sum also has its earlier increments.
 * @param {RecordState} record @param {string} id @param {OperationState} state
 */
export function holds(record, id, { type, key, version }) {
  const parts = record.parts ?? [record, ...record.siblings];
  if (parts.some(({ write }) => write === id)) return true;

  const sums = typeOf(type).datatype === "counter" && record.key === key ? (record.parts ?? []) : [];
  return sums.some((sum) => sum.version.writer === version?.writer && sum.version.counter >= version.counter);
}

/** Return true if a command of this type begins an operation. @param {string} type @returns {type is OperationKind} */
export function isOperation(type) {
  return Object.hasOwn(OPERATION_TYPES, type);
}

/** Return an operation's row of the table. Throws if there is none. @param {string} kind @returns {OperationType} */
export function typeOf(kind) {
  if (!isOperation(kind)) throw new Error(`Unknown operation: ${kind}`);
  return OPERATION_TYPES[kind];
}

/** Return true if the operation gives its key a new version. @param {string} kind */
export const writes = (kind) => typeOf(kind).writes;

/** Return true if the operation returns what its key has. @param {string} kind */
export const reads = (kind) => typeOf(kind).reads;
