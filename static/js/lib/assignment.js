/**
 * What a page hands its solutions to: the learner's classes (learner/hand_in.js), or the live class.
 *
 * @typedef {object} Assignment
 * @property {boolean} isAssigned whether what's on screen gives a point. The page offers no solution then
 * @property {(proof: Record<string, unknown>) => Promise<void>} handIn takes a proof of
 *   webapp/assignments/hand_ins.py, which the server judges. It's done once the server has answered
 */

/** @type {Assignment | null} */
export let assignment = null;

/** @param {Assignment} opened */
export function useAssignment(opened) {
  assignment = opened;
}

export const isAssigned = () => assignment?.isAssigned ?? false;
