/**
 * Ask the table of operations what an operation means. Other scripts don't compare the names of operations.
 *
 * @import { OperationState, OperationType } from "../protocol.js"
 */
import { OPERATION_TYPES } from "./operation_types.js";

/** @typedef {OperationState["type"]} OperationKind */

/** The value that a delete stores: see engine/operations.py. */
export const TOMBSTONE = "∅";

/** The operations that have no button in each client's row. */
export const FURTHER = Object.keys(OPERATION_TYPES)
  .filter(isOperation)
  .filter((kind) => !typeOf(kind).is_basic);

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
