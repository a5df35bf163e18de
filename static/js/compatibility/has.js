/**
 * `:has()` in style sheets, for Firefox before 121. Each sheet gets a copy in which an attribute stands for each
 * `:has()`, and the elements that match get that attribute.
 *
 * The library css-has-pseudo visits every element for every selector, and waits until the page stops changing. A stage
 * never does.
 *
 * @typedef {{ combinator: string, compound: string }} SelectorStep
 * @typedef {{ attribute: string, selectors: SelectorStep[][], marked: Set<Element> }} HasCondition
 */

const HAS = ":has(";
/** The events after which pseudo-classes such as `:checked` match other elements. */
const EVENTS = ["focusin", "focusout", "change", "input", "hashchange"];

/** By the argument of their `:has()`. @type {Map<string, HasCondition>} */
const conditions = new Map();
/** @type {Map<Element, CSSStyleSheet>} */
const copies = new Map();
const watchedAttributes = new Set(["class", "id", "disabled"]);
const observer = new MutationObserver(markAll);

const sheets = () => [...document.querySelectorAll("link[rel=stylesheet], style")];

/** @param {Element} original */
async function copySheet(original) {
  if (copies.has(original)) return;
  const copy = new CSSStyleSheet();
  copies.set(original, copy);
  const text = original instanceof HTMLLinkElement ? await (await fetch(original.href)).text() : original.textContent;
  // The original has the fonts, and their URLs are relative to it.
  copy.replaceSync(withAttributes(text.replace(/@font-face{.*?}/g, "")));

  const ordered = sheets().flatMap((each) => copies.get(each) ?? []);
  document.adoptedStyleSheets = [
    ...document.adoptedStyleSheets.filter((sheet) => !ordered.includes(sheet)),
    ...ordered,
  ];
  observer.observe(document, { subtree: true, childList: true, attributeFilter: [...watchedAttributes] });
  markAll();
  // The page may have measured itself already.
  dispatchEvent(new Event("resize"));
}

/** Replace each `:has()` with a selector of the same specificity. @param {string} css */
function withAttributes(css) {
  const [start, ...parts] = css.split(HAS);
  const replaced = parts.map((part) => {
    const [argument] = splitOutsideBrackets(part, ")");
    const selectors = splitOutsideBrackets(argument, ",");
    if (!conditions.has(argument)) addCondition(argument, selectors);
    const neverMatching = selectors.map((selector) => `:not(*) ${selector}`);
    return `:is(:where([${conditions.get(argument)?.attribute}]),${neverMatching}${part.slice(argument.length)}`;
  });
  return start + replaced.join("");
}

/** @param {string} argument @param {string[]} selectors */
function addCondition(argument, selectors) {
  const attribute = `data-has-${conditions.size}`;
  conditions.set(argument, { attribute, selectors: selectors.map(stepsOf), marked: new Set() });
  for (const [, name] of argument.matchAll(/\[([\w-]+)/g)) watchedAttributes.add(name);
}

/** @param {string} selector minified, such as `>.a .b` @returns {SelectorStep[]} */
function stepsOf(selector) {
  let position = 0;
  return splitOutsideBrackets(selector, " >+~").flatMap((compound) => {
    const combinator = selector[position - 1] ?? " ";
    position += compound.length + 1;
    return compound ? [{ combinator, compound }] : [];
  });
}

/** @param {string} text @param {string} separators */
function splitOutsideBrackets(text, separators) {
  const pieces = [""];
  let depth = 0;
  for (const character of text) {
    if (depth === 0 && separators.includes(character)) {
      pieces.push("");
      continue;
    }
    if ("([".includes(character)) depth++;
    if (")]".includes(character)) depth--;
    pieces[pieces.length - 1] += character;
  }
  return pieces;
}

function markAll() {
  for (const condition of conditions.values()) {
    const { attribute, selectors, marked } = condition;
    const matching = new Set(selectors.flatMap(elementsThatHave));
    for (const element of marked) if (!matching.has(element)) element.removeAttribute(attribute);
    for (const element of matching) if (!marked.has(element)) element.setAttribute(attribute, "");
    condition.marked = matching;
  }
}

/** Follow a selector from its last step back to its start. @param {SelectorStep[]} steps */
function elementsThatHave(steps) {
  /** @type {Element[] | undefined} */
  let reached;
  for (const { combinator, compound } of [...steps].reverse()) {
    const matching = reached?.filter((element) => element.matches(compound)) ?? document.querySelectorAll(compound);
    reached = elementsBefore(matching, combinator);
  }
  return reached ?? [];
}

/** Return what can be on the left of a combinator. @param {Iterable<Element>} elements @param {string} combinator */
function elementsBefore(elements, combinator) {
  const direction = "+~".includes(combinator) ? "previousElementSibling" : "parentElement";
  const isOneStep = "+>".includes(combinator);
  /** @type {Set<Element>} */
  const found = new Set();
  for (const element of elements) {
    for (let other = element[direction]; other && !found.has(other); other = other[direction]) {
      found.add(other);
      if (isOneStep) break;
    }
  }
  return [...found];
}

export function polyfillHas() {
  for (const event of EVENTS) addEventListener(event, markAll, true);
  document.addEventListener("load", () => sheets().forEach(copySheet), true);
  sheets().forEach(copySheet);
}
