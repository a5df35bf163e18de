/**
 * What a page hands its attempts to, in an assignment (assignments/hand_in.js) or a live class. The server judges them.
 * Lessons, challenges, and the lab offer no solution then.
 *
 * @typedef {object} Assignment
 * @property {(proof: Record<string, unknown>) => Promise<void>} handIn takes a proof of
 *   webapp/assignments/hand_ins.py. It's done once the server has answered
 */

/** @type {Assignment | null} */
export let assignment = null;

/** @param {Assignment} opened */
export function useAssignment(opened) {
  assignment = opened;
}
