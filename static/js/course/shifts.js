/**
 * A shift is a learner's series of tickets. In an assignment, the server keeps count. Otherwise, this browser does.
 *
 * @import { assignedItems } from "../learner/hand_in.js"
 * @import { Progress } from "../learner/progress.js"
 * @import { WorkKind } from "../learner/work.js"
 * @import { TicketDraft } from "../learner/work_records.js"
 * @import { TicketView } from "../wire.js"
 *
 * @typedef {{ number?: number, lines: string[], runs_drill?: boolean }} Work without a number, it's the open ticket
 * @typedef {{ view: TicketView, number: number, streak: number, left?: number, draftPlace?: DraftPlace }} Ticket
 * @typedef {{ drafts: WorkKind<TicketDraft>, id: string }} DraftPlace
 * @typedef {Work & { isRetry?: boolean }} Draft the latest work in a shift. A retry doesn't count
 * @typedef {(work: Work) => Promise<Ticket | string>} Shift a request that fails returns a sentence
 */
import { studentRequests } from "../learner/hand_in.js";
import { WORK } from "../learner/work.js";
import { timeAfter } from "../learner/work_records.js";
import { reasonOf } from "../lib/class_requests.js";
import { send } from "../lib/http.js";
import { ending } from "../lib/sign_ins.js";
import { t } from "../lib/words.js";
import { nextRound } from "./check.js";

/** @param {Pick<Ticket, "draftPlace" | "number">} ticket @param {Draft} draft */
export function saveDraft({ draftPlace, number }, { lines, runs_drill = false, isRetry = false }) {
  draftPlace?.drafts.change(draftPlace.id, (known) => {
    // Another tab may be at a later ticket.
    if (known && known.number > number) return known;
    const draft = { number, lines, runs_drill, isRetry, saved_ms: known?.saved_ms ?? 0 };
    // Opening the page replays the draft. That mustn't make it newer than the lines on another device.
    const isSame = JSON.stringify(draft) === JSON.stringify(known);
    return isSame ? draft : { ...draft, saved_ms: timeAfter(known?.saved_ms) };
  });
}

/** Leave a ticket. Deleting its draft wouldn't do, because an import would bring it back. @param {Ticket} ticket */
export function leaveTicket({ draftPlace, number }) {
  const hasMovedOn = (draftPlace?.drafts.get(draftPlace.id)?.number ?? 0) > number;
  if (!hasMovedOn) saveDraft({ draftPlace, number: number + 1 }, { lines: [] });
}

/** Return where the learner left off, unless they've moved on elsewhere. @param {Ticket} open @returns {Draft | null} */
export function savedDraft({ draftPlace, number }) {
  const draft = draftPlace?.drafts.get(draftPlace.id);
  const wasCounted = draft?.runs_drill || draft?.isRetry;
  if (!draft || (!wasCounted && !draft.lines.length)) return null;
  return draft.number === (wasCounted ? number - 1 : number) ? draft : null;
}

/** The healthy cluster of the introduction. @type {Shift} */
export async function introduction({ lines }) {
  const view = await send("ticket", { seed: 0, number: 0, lines });
  return "error" in view ? t("question.failed") : { view, number: 0, streak: 0 };
}

/** Begin a new series of tickets. A check mark stays. @param {Progress} progress @param {string} id */
export function beginShift(progress, id) {
  const seed = Number(crypto.getRandomValues(new Uint32Array(1))[0]) % 10 ** 9;
  progress.change(id, ({ answers }) => ({ answers: { ...nextRound(answers, seed), drills: "0", streak: "0" } }));
}

/** @param {Progress} progress @param {string} id @returns {Shift} */
export function ownShift(progress, id) {
  const stored = () => progress.lesson(id).answers;
  // Imported progress may have any text, and a seed has a limited number of tickets.
  const isUsable = () => /^\d{1,9} \d{1,2} \d{1,2}$/.test(`${stored().seed} ${stored().drills} ${stored().streak}`);
  let seed = 0;

  return async (work) => {
    if (!work.number) {
      progress.read();
      if (!isUsable()) beginShift(progress, id);
      seed = Number(stored().seed);
    }
    const number = work.number ?? Number(stored().drills) + 1;
    const view = await send("ticket", { ...work, seed, number });
    if (!view.done) return view.error?.sentence ?? t("question.failed");

    // Another tab may have run this ticket's drill, and shown its cause. Or it has begun another shift.
    progress.read();
    const isCurrent = seed === Number(stored().seed);
    if (view.verdict && isCurrent && number === Number(stored().drills) + 1) {
      const streak = view.verdict === "closed" ? Number(stored().streak) + 1 : 0;
      progress.change(id, ({ answers }) => ({ answers: { ...answers, drills: `${number}`, streak: `${streak}` } }));
    }
    const draftPlace = { drafts: WORK.tickets, id: String(seed) };
    return { view, number, streak: Number(stored().streak ?? 0), draftPlace };
  };
}

/** @param {ReturnType<typeof assignedItems>[number]} item @returns {Shift} */
export function assignedShift({ joined, chapter, key }) {
  const requests = studentRequests(joined.id);
  // A computer can be shared.
  const draftPlace = { drafts: WORK.assigned_tickets, id: `${ending(joined.token)}/${chapter}/${key}` };
  return async (work) => {
    const ticket = await requests.ask(`tickets/${chapter}/${key}`, "POST", work);
    return "error" in ticket ? reasonOf(ticket) : { ...ticket, draftPlace };
  };
}
