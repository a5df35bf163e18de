/**
 * The tokens that have been in this browser, so that signing out can end them on the server. Someone may have a copy of
 * one, and the browser's history keeps every link that was opened.
 *
 * Only a token's *stub* is stored. That's enough to end it, but not to use it (webapp/classroom/people/access.py).
 *
 * @typedef {{ id: string, person: string, stub: string, keepsLink?: boolean }} Trace id: the class; keepsLink:
 *   it only ends if it's a session
 */
import { send } from "./http.js";
import { readList, writeStored } from "./storage.js";

const TRACES = "quorumscope.traces";
/** Stores the traces that the server still has to end. */
const ENDING = "quorumscope.ending";
const TRACES_MAX = 300;
export const STUBS_PER_REQUEST = 100;

/** The same as `ENDING`, in case the storage is blocked or full. @type {Trace[]} */
let unsent = [];

/** @param {string} token */
export const stubOf = (token) => token.match(/^\.?[\w-]+\.[\w-]{10}/)?.[0] ?? "";

/** @param {string} name @returns {Trace[]} */
const read = (name) => readList(name).filter((trace) => trace?.id && trace.stub);

/** @param {string} name @param {Trace[]} traces */
const write = (name, traces) => writeStored(name, traces.length ? JSON.stringify(traces) : null);

/** @param {Trace[]} traces @param {Trace[]} others */
const without = (traces, others) => traces.filter(({ stub }) => !others.some((other) => other.stub === stub));

/** @param {Trace} trace */
export function addTrace(trace) {
  write(TRACES, [trace, ...without(read(TRACES), [trace])].slice(0, TRACES_MAX));
}

/** @param {string} person */
export const storedTraces = (person) => read(TRACES).filter((trace) => trace.person === person);

/** Forget these traces, and have `sendEndedTraces` end them. @param {Trace[]} traces */
export function endTraces(traces) {
  const ended = traces.filter(({ stub }) => stub);
  unsent.push(...ended);
  write(ENDING, [...without(read(ENDING), ended), ...ended]);
  write(TRACES, without(read(TRACES), traces));
}

/** Return false if the server hasn't ended all of them yet. */
export async function sendEndedTraces() {
  for (;;) {
    const waiting = [...without(read(ENDING), unsent), ...unsent];
    const [first] = waiting;
    if (!first) return true;
    const alike = waiting.filter(({ id, keepsLink }) => id === first.id && keepsLink === first.keepsLink);
    const sent = alike.slice(0, STUBS_PER_REQUEST);
    const request = { tokens: sent.map(({ stub }) => stub), keeps_links: Boolean(first.keepsLink) };
    const answer = await send(`classes/${first.id}/sign-out`, request);
    if ("error" in answer) return false;
    unsent = without(unsent, sent);
    write(ENDING, without(read(ENDING), sent));
  }
}
