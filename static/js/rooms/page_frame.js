/**
 * The frame of lessons, questions, challenges, incidents, Show me, and a student's screen. This is its step counter,
 * its menu, and the fit of its text. The markup is in templates/rooms/parts/frame.html.
 *
 * @typedef {"text" | "menu" | "details"} Pane what the panel shows
 *
 * @typedef {object} Steps
 * @property {number} place the current step, from 0
 * @property {number} count
 * @property {number} [reached] the last step that the learner can open; default: all
 * @property {string[]} [titles]
 * @property {boolean} [showsTitles] whether the menu has room for them. Otherwise, it has numbers
 * @property {(place: number) => void} go
 */
import { html, nothing } from "lit";
import { setText } from "../lib/dom.js";
import { keepFocusIn } from "../lib/focus.js";
import { makeToolbar, shareTabStop } from "../lib/tab_stops.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";

/** What shares the text's tab stop, so that a goal is close to its controls. */
const IN_TEXT = ".goal, [data-term], .frame-story > .link-button";

/** @param {HTMLElement} element */
const overflows = (element) => element.scrollHeight > element.clientHeight + 1;

/** The keyboard has to reach what scrolls, and a tab stop needs a name. @param {HTMLElement} story */
function makeReachable(story) {
  story.tabIndex = 0;
  story.setAttribute("role", "group");
  if (!story.hasAttribute("aria-label")) story.setAttribute("aria-label", t("frame.story"));
}

export class Frame {
  /** @param {HTMLElement} root the element with the class `frame` */
  constructor(root) {
    this.root = root;
    this.opener = this.part("opener");
    this.menu = this.part("menu");
    this.panel = this.part("panel");
    this.heading = /** @type {HTMLElement} */ (this.part("title").querySelector("h1, h2"));
    this.open("text");
    shareTabStop(this.panel, () => this.panel.querySelectorAll(`.frame-text :is(${IN_TEXT})`));
    makeToolbar(/** @type {HTMLElement} */ (this.part("steps").parentElement), t("lesson.steps"));
    keepFocusIn(root);
    this.opener.addEventListener("click", () => this.open(this.pane === "text" ? "menu" : "text"));
    root.addEventListener("click", ({ target }) => this.click(/** @type {HTMLElement} */ (target)));
    root.addEventListener("keydown", (event) => {
      if (event.key !== "Escape" || this.pane === "text") return;
      // In a dialog, it would close that, too.
      event.preventDefault();
      this.open("text");
    });
    new ResizeObserver(() => this.fitText()).observe(this.panel);
    const changes = { subtree: true, childList: true, attributeFilter: ["hidden"] };
    // The details change with every scene, and fitting the text forces a layout.
    const isInDetails = (/** @type {MutationRecord} */ { target }) => this.part("details")?.contains(target);
    new MutationObserver((records) => records.every(isInDetails) || this.fitText()).observe(this.panel, changes);
  }

  /** @param {string} name such as "menu" for the class `frame-menu` */
  part(name) {
    return /** @type {HTMLElement} */ (this.root.querySelector(`.frame-${name}`));
  }

  get pane() {
    return /** @type {Pane} */ (this.root.dataset.pane);
  }

  /** Let the panel show something else. If that hides the focus, it moves to the step counter. @param {Pane} pane */
  open(pane) {
    if (pane === this.pane) return;
    const hadFocus = this.panel.contains(document.activeElement);
    this.root.dataset.pane = pane;
    this.menu.hidden = pane !== "menu";
    this.opener.setAttribute("aria-expanded", String(pane !== "text"));
    if (pane === "menu") /** @type {HTMLElement | null} */ (this.menu.querySelector("[aria-current]"))?.focus();
    else if (hadFocus) (pane === "details" ? this.part("details") : this.opener).focus({ preventScroll: true });
    this.fitText();
  }

  /** A button with `data-opens` opens that pane, and any other in the menu closes it. @param {HTMLElement} target */
  click(target) {
    const button = target.closest("button");
    const pane = /** @type {Pane | undefined} */ (button?.dataset.opens);
    if (pane) this.open(pane);
    else if (button && this.menu.contains(button)) this.open("text");
  }

  /**
   * Say whether the clients' cards have buttons. Without any, an upright frame gives their height to the text.
   * @param {boolean} hasButtons
   */
  showButtons(hasButtons) {
    this.root.toggleAttribute("data-buttons", hasButtons);
  }

  /** @param {string} title */
  showTitle(title) {
    setText(this.heading, title);
    this.heading.title = title;
  }

  /** Show the progress, and list the steps in the menu. @param {Steps} steps */
  showSteps({ place, count, reached = count - 1, titles = [], showsTitles = false, go }) {
    const progress = { place: place + 1, steps: count };
    setText(this.part("count"), t("lesson.count", progress));
    this.opener.setAttribute("aria-label", t("frame.count", progress));
    this.root.style.setProperty("--progress", `${(100 * (place + 1)) / count}%`);
    const item = (/** @type {unknown} */ _, /** @type {number} */ i) => {
      // Don't reveal the titles of later steps.
      const title = i <= reached && titles[i];
      const label = title ? t("frame.titled_step", { place: i + 1, title }) : t("frame.step", { place: i + 1 });
      return html`<li><button class="button ${i === place ? "primary" : ""}" type="button" title=${label}
        aria-label=${label} aria-current=${i === place ? "step" : nothing} ?disabled=${i > reached}
        @click=${() => go(i)}>${i + 1}${showsTitles && title ? html` <span>${title}</span>` : nothing}</button></li>`;
    };
    const list = this.part("steps");
    list.classList.toggle("titled", showsTitles);
    show(Array.from({ length: count }, item), list);
    /** @type {HTMLElement} */ (list.parentElement).hidden = false;
  }

  /**
   * A text that doesn't fit is first marked as crowded, and the styles make it more compact. Then its story scrolls. If
   * even its task or its choices are too long, the whole panel does.
   */
  fitText() {
    const { panel } = this;
    const texts = /** @type {HTMLElement[]} */ ([...panel.querySelectorAll(".frame-text")]);
    for (const text of texts.filter((candidate) => !candidate.closest("[hidden]"))) {
      const story = /** @type {HTMLElement | null} */ (text.querySelector(".frame-story"));
      if (!story) continue;
      const scrolled = [story.scrollTop, panel.scrollTop];
      panel.toggleAttribute("data-scrolls", false);
      text.toggleAttribute("data-crowded", false);
      text.toggleAttribute("data-crowded", overflows(story));
      panel.toggleAttribute("data-scrolls", overflows(text));
      [story.scrollTop, panel.scrollTop] = scrolled;
      if (overflows(story)) makeReachable(story);
      else story.removeAttribute("tabindex");
    }
  }
}
