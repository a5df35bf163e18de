/**
 * `<quorum-scope>`: a cluster in any page (docs/guides/embedding.md). It shows the player in a frame, and sends it the
 * page's colors. The player checks the attributes.
 *
 * This is bundled as a classic script, because a module from another origin would need CORS headers.
 */
import { Deck, FRAME_ON_SLIDE, isOnSlide } from "./deck.js";

if (!(document.currentScript instanceof HTMLScriptElement))
  throw new Error('Load quorum-scope.js without type="module".');

const PLAYER = new URL("../embed", document.currentScript.src);
const HEIGHT = { min: 240, usual: 540 };
/** Attributes that belong to HTML or to a framework, but have no property of the same name. */
const FOREIGN = /^(class|tabindex|contenteditable|accesskey|item\w+)$|[^a-z]/;

const sheet = new CSSStyleSheet();
sheet.replaceSync(`
    :host { display: block; }
    :host([hidden]) { display: none; }
    slot { display: block; box-sizing: border-box; overflow: hidden; border: 1px solid color-mix(in srgb, currentcolor 20%, transparent); border-radius: 12px; }
    ::slotted(iframe) { display: block !important; width: 100% !important; height: 100% !important; max-width: none !important; max-height: none !important; margin: 0 !important; border: 0 !important; }
  `);

class QuorumScope extends HTMLElement {
  // The frame is a child, not a part of the shadow tree. Otherwise the other players couldn't find its engine.
  #slot = Object.assign(document.createElement("slot"), { name: "player" });
  /** @type {HTMLIFrameElement | null} */
  #frame = null;
  /** @type {Deck | null} */
  #deck = null;
  #isVisible = false;
  #listening = new AbortController();
  #attributes = new MutationObserver(() => this.#update());
  #viewport = new IntersectionObserver((entries) => {
    this.#isVisible = entries.at(-1)?.isIntersecting ?? false;
    this.#update();
  });

  constructor() {
    super();
    const root = this.attachShadow({ mode: "open" });
    root.adoptedStyleSheets = [sheet];
    root.append(this.#slot);
  }

  connectedCallback() {
    this.#listening = new AbortController();
    const { signal } = this.#listening;
    addEventListener("message", (event) => this.#receive(event), { signal });
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.#sendColors(), { signal });
    addEventListener(
      "transitionend",
      ({ target }) => target instanceof Node && target.contains(this) && this.#sendColors(),
      { signal },
    );
    // Pages usually switch their theme with an attribute of an ancestor.
    for (const element of ancestors(this)) this.#attributes.observe(element, { attributes: true });
    this.#viewport.observe(this);
    this.#update();
  }

  disconnectedCallback() {
    this.#listening.abort();
    this.#attributes.disconnect();
    this.#viewport.disconnect();
    this.#frame?.remove();
    this.#frame = null;
    this.#isVisible = false;
  }

  #update() {
    this.#slot.style.height = `${Math.max(HEIGHT.min, Number(this.getAttribute("height")) || HEIGHT.usual)}px`;
    this.#slot.style.maxWidth = this.hasAttribute("width") ? `${this.getAttribute("width")}px` : "";
    if (isOnSlide(this)) this.#joinDeck();
    if (!this.#isVisible) return;
    const options = [...this.attributes].filter(({ name }) => !(name in HTMLElement.prototype || FOREIGN.test(name)));
    const url = new URL(`#${new URLSearchParams(options.map(({ name, value }) => [name, value]))}`, PLAYER);
    if (this.lang) url.searchParams.set("lang", this.lang);
    if (this.#frame?.src === url.href) return this.#sendColors();
    // A copy of this element also has a copy of its frame.
    this.querySelector(":scope > [slot=player]")?.remove();
    const title =
      this.title ||
      ["Quorumscope", this.getAttribute("task") ?? this.getAttribute("scenario")].filter(Boolean).join(": ");
    this.#frame = Object.assign(document.createElement("iframe"), { src: url.href, slot: "player", title });
    if (isOnSlide(this)) this.#frame.name = FRAME_ON_SLIDE;
    this.append(this.#frame);
  }

  #joinDeck() {
    this.#deck ??= new Deck(this, (direction) =>
      this.#frame?.contentWindow?.postMessage({ quorumscope: "step", direction }, "*"),
    );
  }

  #sendColors() {
    if (!this.#frame) return;
    const { color, accentColor } = getComputedStyle(this);
    const backgrounds = ancestors(this).map((element) => getComputedStyle(element).backgroundColor);
    const isOpaque = (/** @type {string} */ cssColor) => !/^rgba|\//.test(cssColor);
    const background = backgrounds.find(isOpaque) ?? "Canvas";
    // Colors aren't secret, and a frame that's still loading has another origin.
    this.#frame.contentWindow?.postMessage({ quorumscope: "colors", color, background, accent: accentColor }, "*");
  }

  /** @param {MessageEvent} event */
  #receive({ source, data }) {
    if (!source || source !== this.#frame?.contentWindow) return;
    const { quorumscope: type, detail } = data ?? {};
    if (type === "hello") this.#sendColors();
    if (type === "steps") this.#deck?.offer(detail);
    if (type === "key") this.#deck?.press(detail);
    if (type === "error") console.error(`<quorum-scope>: ${detail}`, this);
    if (["ready", "done", "error"].includes(type))
      this.dispatchEvent(new CustomEvent(`quorum-${type}`, { bubbles: true, composed: true, detail }));
  }
}

/** Return an element and everything around it, from the inside out. @param {Element} element @returns {Element[]} */
function ancestors(element) {
  const parent = element.parentNode instanceof ShadowRoot ? element.parentNode.host : element.parentElement;
  return [element, ...(parent ? ancestors(parent) : [])];
}

if (!customElements.get("quorum-scope")) customElements.define("quorum-scope", QuorumScope);
