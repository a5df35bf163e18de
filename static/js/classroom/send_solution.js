/**
 * Tell a live class that a student has solved its step.
 *
 * @import { Classroom } from "../model/classroom.js"
 */
import { TEMPORARY } from "../lib/class_requests.js";

/** Delay before a solution that the class hasn't counted is sent again. */
const RETRY_MS = 2000;
/** Refusals that aren't the student's fault. After a reconnect, for example, the page has to enter the class again. */
const NOT_YET = new Set([...TEMPORARY, "not_in_class", "not_now"]);

/**
 * Send a solution once. If the server couldn't judge it yet, this waits until it's time to send it again.
 * @param {Classroom} classroom @param {{ step: string, is_impossible?: boolean, taps?: string }} solution
 * @returns {Promise<"answered" | "retry">}
 */
export async function sendSolution(classroom, solution) {
  const answer = await classroom.do({ type: "hand_in_goal", ...solution }, NOT_YET);
  if (answer && !answer.error?.retry_s && !NOT_YET.has(answer.error?.code)) return "answered";
  await new Promise((done) => setTimeout(done, RETRY_MS));
  return "retry";
}
