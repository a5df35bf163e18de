/**
 * The item of homework that a page is open for (homework/hand_in.js). Lessons, challenges, histories, and the lab hand
 * their attempts to it, and the server judges them.
 *
 * @typedef {object} Assignment
 * @property {boolean} hidesSolutions
 * @property {(proof: Record<string, unknown>) => Promise<void>} handIn takes a proof of
 *   webapp/classroom/proofs.py. It's done once the server has answered
 * @property {() => void} leave goes back to the list of homework
 */

/** @type {Assignment | null} */
export let assignment = null;

/** @param {Assignment} opened */
export function useAssignment(opened) {
  assignment = opened;
}
