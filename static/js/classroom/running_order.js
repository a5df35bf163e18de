/**
 * The items that the large button goes through: those of the class's plan, or else the chapter's.
 *
 * @import { ChapterSummary, ClassView } from "../wire.js"
 */
import { isTaught } from "../lib/class_requests.js";

/** A chapter has no item at this place. */
const NOWHERE = -1;

/** Return the place of the next item. Before the start, that's the first one. @param {ClassView} view */
export function placeAfter({ item, plan }) {
  const place = item?.place ?? NOWHERE;
  return plan ? (plan.places.find((planned) => planned > place) ?? NOWHERE) : place + 1;
}

/** Return the place of the previous item. In a plan, a detour has none. @param {ClassView} view */
export function placeBefore({ item, plan }) {
  if (!item || (plan && item.is_detour)) return NOWHERE;
  return plan ? (plan.places.findLast((planned) => planned < item.place) ?? NOWHERE) : item.place - 1;
}

/** @param {ChapterSummary | undefined} chapter the live one @param {ClassView | null} view */
export function taughtItems(chapter, view) {
  const { id, items = [] } = chapter ?? {};
  const plan = view?.plan;
  if (!plan) return items.filter(isTaught);
  return id === plan.chapter ? plan.places.map((place) => items[place]) : [];
}
