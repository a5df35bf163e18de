/**
 * A shift is a learner's series of tickets. In an assignment, the server keeps count. Otherwise, this browser does.
 *
 * @import { assignedItems } from "../learner/hand_in.js"
 * @import { Progress } from "../learner/progress.js"
 * @import { TicketView } from "../wire.js"
 *
 * @typedef {{ number?: number, lines: string[], runs_drill?: boolean }} Work without a number, it's the open ticket
 * @typedef {{ view: TicketView, number: number, streak: number, left?: number, draftKey?: string }} Ticket
 * @typedef {Work & { isRetry?: boolean }} Draft the latest work in a shift. A retry doesn't count
 * @typedef {(work: Work) => Promise<Ticket | string>} Shift a request that fails returns a sentence
 */
import { studentRequests } from "../learner/hand_in.js";
import { reasonOf } from "../lib/class_requests.js";
import { send } from "../lib/http.js";
import { ending } from "../lib/sign_ins.js";
import { PROGRESS, readJson, writeStored } from "../lib/storage.js";
import { t } from "../lib/words.js";

/** With this prefix, a sign-out deletes drafts together with the progress. */
const DRAFT = `${PROGRESS}.ticket`;

/** @param {Ticket} ticket @param {Draft | null} draft null: delete it */
export function saveDraft({ draftKey, number }, draft) {
  if (draftKey) writeStored(draftKey, draft && JSON.stringify({ ...draft, number }));
}

/** Return where the learner left off, unless they've moved on elsewhere. @param {Ticket} open @returns {Draft | null} */
export function savedDraft({ draftKey, number }) {
  const draft = draftKey ? readJson(draftKey) : null;
  const wasCounted = draft?.runs_drill || draft?.isRetry;
  return draft?.number === (wasCounted ? number - 1 : number) ? draft : null;
}

/** The healthy cluster of the introduction. @type {Shift} */
export async function introduction({ lines }) {
  const view = await send("ticket", { seed: 0, number: 0, lines });
  return "error" in view ? t("question.failed") : { view, number: 0, streak: 0 };
}

/** Begin a new series of tickets. A check mark stays. @param {Progress} progress @param {string} id */
export function beginShift(progress, id) {
  const seed = String(Number(crypto.getRandomValues(new Uint32Array(1))[0]) % 10 ** 9);
  progress.change(id, () => ({ answers: { seed, drills: "0", streak: "0" } }));
}

/** @param {Progress} progress @param {string} id @returns {Shift} */
export function ownShift(progress, id) {
  const stored = () => progress.lesson(id).answers;
  // Imported progress may have any text, and a seed has a limited number of tickets.
  const isUsable = () => /^\d{1,9} \d{1,2} \d{1,2}$/.test(`${stored().seed} ${stored().drills} ${stored().streak}`);
  let seed = 0;

  return async (work) => {
    if (!work.number) {
      if (!isUsable()) beginShift(progress, id);
      seed = Number(stored().seed);
    }
    const number = work.number ?? Number(stored().drills) + 1;
    const view = await send("ticket", { ...work, seed, number });
    if (!view.done) return view.error?.sentence ?? t("question.failed");

    // Another tab may have run this ticket's drill, and shown its cause.
    progress.read();
    if (view.verdict && number === Number(stored().drills) + 1) {
      const streak = view.verdict === "closed" ? Number(stored().streak) + 1 : 0;
      progress.change(id, ({ answers }) => ({ answers: { ...answers, drills: `${number}`, streak: `${streak}` } }));
    }
    return { view, number, streak: Number(stored().streak ?? 0), draftKey: `${DRAFT}.${seed}` };
  };
}

/** @param {ReturnType<typeof assignedItems>[number]} item @returns {Shift} */
export function assignedShift({ joined, chapter, key }) {
  const requests = studentRequests(joined.id);
  // A computer can be shared.
  const draftKey = `${DRAFT}.${ending(joined.token)}/${chapter}/${key}`;
  return async (work) => {
    const ticket = await requests.ask(`tickets/${chapter}/${key}`, "POST", work);
    return "error" in ticket ? reasonOf(ticket) : { ...ticket, draftKey };
  };
}
