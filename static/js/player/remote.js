/**
 * The player's keys, and a presenter's remote. How they reach the slides around it depends on its frame:
 *
 * - From the same origin, as in a notebook's slides, it uses the deck directly.
 * - In `<quorum-scope>`, the element does that for it.
 * - Any other frame only gets keys while it has the focus. So it takes the focus when reveal.js starts its slide.
 *
 * @import { Direction, Key } from "./deck.js"
 *
 * @typedef {object} Controlled
 * @property {(direction: Direction) => void} step
 * @property {() => Direction[]} directions returns where there are steps left
 * @property {import("../rooms/time/time.js").Travel} travel
 * @property {boolean} isEndless
 */
import { hasModifier } from "../lib/dom.js";
import { Deck, DIRECTIONS, directionOnSlide, FRAME_ON_SLIDE, isOnSlide, Loading } from "./deck.js";
import { notifyHost, ownFrame } from "./host.js";

const PAGE_UP_CODE = 33;

/** Create it before the run has loaded, or it may miss the start of its slide. */
export class PlayerRemote {
  constructor() {
    /** @type {Controlled | null} */
    this.player = null;
    /** null: there are no slides, or they're out of reach. @type {Pick<Deck, "offer" | "press"> | null} */
    this.deck = null;
    const frame = ownFrame();
    if (window.name === FRAME_ON_SLIDE)
      this.deck = { offer: (directions) => notifyHost("steps", directions), press: (key) => notifyHost("key", key) };
    else if (frame && isOnSlide(frame)) this.deck = new Deck(frame, (direction) => this.player?.step(direction));
    this.isOnSlide = this.deck !== null;
    /** null: the run is still loading. @type {Direction[] | null} */
    this.offered = null;
    this.loading = new Loading();
    /** A control that was only clicked leaves the arrow keys to the remote. */
    this.isClicked = false;
    addEventListener("pointerdown", () => (this.isClicked = true), { capture: true });
    addEventListener("message", ({ source, data }) => source === parent && this.receive(data));
    document.addEventListener("keydown", (event) => this.press(event));
    document.addEventListener("keydown", (event) => this.takeSpace(event), { capture: true });
  }

  /** @param {any} message */
  receive(message) {
    if (message?.quorumscope === "step") this.player?.step(message.direction);
    if (this.deck) return;
    if (message === "slide:start") {
      this.isOnSlide = true;
      window.focus();
    }
    if (message === "slide:stop" && document.hasFocus()) parent.focus();
  }

  /** Tell the slides where the run has steps left. They don't wait for one that has no end. */
  offerSteps() {
    const directions = !this.player || this.player.isEndless ? [] : this.player.directions();
    if (String(directions) !== String(this.offered)) this.deck?.offer(directions);
    this.offered = directions;
  }

  /** Take Space before the stage does, which would select the clicked node again. @param {KeyboardEvent} event */
  takeSpace(event) {
    if (event.key !== " " || !this.isClickedInPicture(event.target)) return;
    event.stopPropagation();
    this.press(event);
  }

  /** @param {EventTarget | null} target */
  isClickedInPicture(target) {
    return this.isClicked && target instanceof SVGElement;
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    if (event.key === "Tab") this.isClicked = false;
    if (event.defaultPrevented || hasModifier(event) || this.belongsToControl(event)) return;
    const { key, keyCode, shiftKey } = event;
    const pressed = { key, keyCode, shiftKey };
    const isUsed = this.isOnSlide ? this.pressOnSlide(pressed) : this.pressInPage(pressed);
    if (isUsed) event.preventDefault();
  }

  /** @param {KeyboardEvent} event */
  belongsToControl({ key, target }) {
    const isIn = (/** @type {string} */ selector) => target instanceof Element && target.closest(selector) !== null;
    if (key === "PageDown" || key === "PageUp") return false;
    if (key === "Tab" || key === "Enter" || isIn("select")) return true;
    if (key === " ") return isIn("button, summary, [role=button]") && !this.isClickedInPicture(target);
    return !this.isClicked && isIn("input, .spacetime, .console");
  }

  /** Return whether the key is used up. @param {Key} key */
  pressOnSlide(key) {
    const direction = directionOnSlide(key);
    if (this.deck) this.deck.press(key);
    else if (direction === "forward" && !this.offered && this.loading.holdsPress()) return true;
    else if (direction && this.offered?.includes(direction)) this.player?.step(direction);
    else pressInForeignDeck(key);
    return direction !== undefined;
  }

  /** Return whether the key is used up. After the last step, it isn't, so the page scrolls on. @param {Key} pressed */
  pressInPage(pressed) {
    const { player } = this;
    const direction = DIRECTIONS[pressed.key];
    if (pressed.key === " ") player?.travel.toggle();
    else if (!direction) return false;
    else if (pressed.shiftKey) player?.travel[direction]();
    else if (player?.directions().includes(direction)) player.step(direction);
    else {
      // If slides open at this one, they may have started it before this page was there to listen.
      pressInForeignDeck(pressed);
      return false;
    }
    return true;
  }
}

/** Use the postMessage API of reveal.js. Other pages ignore this. @param {Key} key */
function pressInForeignDeck(key) {
  // That API can't press Shift, and Space alone would go forward.
  const keyCode = key.key === " " && key.shiftKey ? PAGE_UP_CODE : key.keyCode;
  parent.postMessage(JSON.stringify({ method: "triggerKey", args: [keyCode] }), "*");
}
