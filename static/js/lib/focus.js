/**
 * Keep the focus nearby when its control is removed, hidden, or disabled. Browsers would drop it, and a screen reader
 * would start again at the top of the page.
 *
 * @import { Item } from "./tab_stops.js"
 */
import { isUsable, itemsAround } from "./tab_stops.js";

/** What to focus if a whole group is gone, the best first. */
const LAST_RESORTS = [".goal[tabindex]", ".frame-text > h2[tabindex], .waiting", "button"];

/**
 * The control that the user is on, the items of its group at that time, and what has the focus in its place.
 * @type {{ control: Item, items: Item[], root: Element, substitute?: Item } | null}
 */
let kept = null;
/** It only runs while there's a focus to keep. @type {MutationObserver | undefined} */
let observer;

/** Keep the focus in an element, such as a frame. @param {HTMLElement} root */
export function keepFocusIn(root) {
  root.addEventListener("focusin", ({ target }) => {
    const control = /** @type {Item} */ (target);
    if (control === kept?.substitute) return;
    kept = { control, items: itemsAround(control), root };
    observer ??= new MutationObserver(restore);
    const attributeFilter = ["hidden", "disabled", "inert"];
    observer.observe(document.body, { subtree: true, childList: true, attributeFilter });
  });
  addEventListener("pointerdown", forget, true);
  addEventListener("keydown", acceptSubstitute, true);
}

function forget() {
  kept = null;
  observer?.disconnect();
}

/** Once the user has pressed a key there, the focus must not jump back. */
function acceptSubstitute() {
  if (kept?.substitute) kept = { ...kept, control: kept.substitute, substitute: undefined };
}

/** This runs after every change of the page, so it must not force a layout. @param {Element} element */
const isGone = (element) =>
  !element.isConnected || element.matches(":disabled") || element.closest("[hidden], [inert]") !== null;

function restore() {
  if (!kept) return;
  const { control, substitute } = kept;
  const focused = substitute ?? control;
  if (document.activeElement !== focused && document.activeElement !== document.body) return forget();
  // A control comes back after a reconnection, or in the next room.
  if (substitute && !isGone(control)) return control.focus({ preventScroll: true });
  if (!isGone(focused)) return;
  kept.substitute = substituteFor(kept);
  if (!kept.substitute) return forget();
  if (!kept.substitute.hasAttribute("tabindex")) kept.substitute.tabIndex = 0;
  kept.substitute.focus({ preventScroll: true });
}

/**
 * Return the nearest item before a control, or else after it. On the stage, that's a button's own node or client.
 * @param {NonNullable<typeof kept>} kept
 */
function substituteFor({ control, items, root }) {
  const place = Math.max(0, items.indexOf(control));
  const scope = root.closest(".frame, .world, figure") ?? root;
  const lastResorts = LAST_RESORTS.flatMap((selector) => [...scope.querySelectorAll(selector)]);
  const candidates = [...items.slice(0, place).reverse(), ...items.slice(place), ...lastResorts];
  return /** @type {Item | undefined} */ (candidates.find((item) => !isGone(item) && isUsable(item)));
}
