/**
 * The order of a question's choices on the page. Pure.
 *
 * @import { QuestionCard } from "../wire.js"
 */
import { hashOf } from "../lib/hash.js";

/**
 * Return the choices so that each place is equally likely to be right. A prediction's come sorted, and the first is often
 * right half of the time. The card decides where they start, so a reload keeps the order.
 * @param {QuestionCard} card
 */
export function orderedChoices(card) {
  const { then, choices } = card;
  // A decision's are already shuffled, and a teacher's stay as they are.
  if (then.length === 0) return choices;
  const share = hashOf(JSON.stringify(card)) / 2 ** 32;
  const start = Math.floor(share * choices.length);
  return [...choices.slice(start), ...choices.slice(0, start)];
}
