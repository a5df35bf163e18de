/** Convert between an assignment's date and the value of its field, which is in local time. */

const MINUTE_MS = 60_000;

/** @param {number} due_ms */
export function deadlineText(due_ms) {
  return new Date(due_ms - new Date(due_ms).getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 16);
}

/** A deadline of 23:59 includes that minute. @param {string} text */
export const deadlineOf = (text) => new Date(text).getTime() + MINUTE_MS - 1;

/** Return the time of an opening date's field, or 0 if it's empty. @param {string} text */
export const openingOf = (text) => (text ? new Date(text).getTime() : 0);
