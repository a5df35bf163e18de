/**
 * Ask the browser to keep this site's storage. Otherwise, it may delete it when the disk is full, and Safari does after
 * seven days of use without a visit. Firefox passes the question on to its user, and the others decide without asking.
 */
import { date_ms } from "../lib/date.js";
import { platformFrame, readStored, writeStored } from "../lib/storage.js";

/** Stores when the browser was last asked. */
const ASKED = "quorumscope.asked-to-keep";
/** A browser may agree once the site is used more. But a learner who has closed Firefox's question needs a break. */
const BREAK_MS = 7 * 24 * 3600 * 1000;

/** Ask, unless that has happened lately. The moment for it is when a learner has just solved something. */
export function askToKeepStorage() {
  const isInBreak = date_ms() - Number(readStored(ASKED)) < BREAK_MS;
  // In a learning platform, the question would seem to be the platform's.
  if (isInBreak || platformFrame || !globalThis.navigator?.storage?.persist) return;
  writeStored(ASKED, String(date_ms()));
  void keepStorage();
}

/** Ask now, and return whether the browser keeps the storage. Without HTTPS, there's no way to ask. */
export async function keepStorage() {
  return (await navigator.storage?.persist?.().catch(() => false)) ?? false;
}

/** Return whether the browser has agreed before. This never asks. */
export async function isStorageKept() {
  return (await navigator.storage?.persisted?.().catch(() => false)) ?? false;
}

/** Return false if the storage is blocked or full. */
export function isStorageUsable() {
  const name = "quorumscope.trial";
  writeStored(name, name);
  const isUsable = readStored(name) === name;
  writeStored(name, null);
  return isUsable;
}
