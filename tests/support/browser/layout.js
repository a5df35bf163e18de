/** Measure a page with a cluster, as the browser has laid it out. Runs in the page. layout.py explains the rules. */

const SMALLEST_TEXT = 11;
const SMALLEST_TARGET = 24;
const SMALLEST_MAIN_TARGET = 40;

const PICTURES = ".stages, .stage, .caption, .worksheet";
const VIEWS = ".stage, .spacetime, .ring";
/** A cluster, or what takes its place. */
const MEASURED =
  ".stage .node, .spacetime svg, .ring svg, .world > figure li, .worksheet-picture, [data-blind] .console";
const CARDS = ".stage .node, .stage .client";
const TARGETS = "a[href], button, input, select, summary, textarea, [role=button], [role=switch], [role=slider]";
const MAIN_TARGETS = ".frame-actions :is(a, button), .choice, .play, .stage-actions button, .worksheet [data-target]";
/** What the learner needs in order to continue, besides the first open task. */
const NEEDED = [
  ".world [data-next-move]",
  ".choice",
  ".worksheet [data-target]",
  ".goal",
  ".puzzle button",
  "#lesson-next",
  ".frame-actions :is(a, button)",
  ".frame-controls :is(button, select)",
  ".frame .play",
].join();

const isShown = (element) =>
  element.checkVisibility({ opacityProperty: true, visibilityProperty: true }) && !element.closest(".unseen");
const shownIn = (root, selector) => [...root.querySelectorAll(selector)].filter(isShown);
const short = (text) => text.trim().replace(/\s+/g, " ").slice(0, 30);
const nameOf = (element) => short(element.ariaLabel || element.textContent || element.id || element.localName);
const sharedWidth = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left);
const middleOf = ({ top, bottom }) => (top + bottom) / 2;

/** Return the element and its ancestors that are boxes of the page. Inside an SVG, only the SVG itself is one. */
function boxesAround(element) {
  const boxes = [];
  for (let box = element; box !== document.body; box = box.parentElement) if (!box.ownerSVGElement) boxes.push(box);
  return boxes;
}

const clips = (element) => /hidden|clip/.test(getComputedStyle(element).overflowX);
const scrolls = (element) => /auto|scroll/.test(getComputedStyle(element).overflow);
const isForScreenReaders = (element) => clips(element) && element.getBoundingClientRect().width <= 1;

/** Return the size in pixels at which an element's text is drawn. */
function drawnSize(element) {
  const size = parseFloat(getComputedStyle(element).fontSize);
  const matrix = element.getScreenCTM?.();
  if (matrix) return size * Math.hypot(matrix.c, matrix.d);
  const scales = boxesAround(element).map((box) => parseFloat(getComputedStyle(box).scale) || 1);
  return scales.reduce((scaled, scale) => scaled * scale, size * element.currentCSSZoom);
}

/** Return true if a box or the window's side cuts a text off. Text that one can scroll to isn't cut off. */
function isCut(element, bounds, size) {
  // The space-time diagram clips what's out of view, and draws it again when you scroll there.
  const view = element.closest(".st-scroll")?.getBoundingClientRect();
  if (view && sharedWidth(view, bounds) <= 0) return false;
  for (const box of boxesAround(element)) {
    if (scrolls(box)) return false;
    if (!clips(box) && !box.matches("button.button")) continue;
    const edge = box.getBoundingClientRect();
    if (Math.max(edge.left - bounds.left, bounds.right - edge.right) > 2) return true;
    if (Math.max(edge.top - bounds.top, bounds.bottom - edge.bottom) > size / 2) return true;
  }
  return bounds.left < -2 || bounds.right > innerWidth + 2;
}

/** Return the visible texts, each with its size and the boxes of its lines. */
function textsIn(root) {
  const texts = [];
  for (const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT); walker.nextNode();) {
    const element = walker.currentNode.parentElement;
    const words = short(walker.currentNode.data);
    if (!words || !isShown(element)) continue;
    const range = new Range();
    range.selectNode(walker.currentNode);
    const bounds = range.getBoundingClientRect();
    if (bounds.width < 1 || boxesAround(element).some(isForScreenReaders)) continue;
    const size = drawnSize(element);
    texts.push({ element, words, size, isCut: isCut(element, bounds, size), lines: [...range.getClientRects()] });
  }
  return texts;
}

function* overlaps(lines) {
  for (const [i, a] of lines.entries())
    for (const b of lines.slice(0, i)) {
      const isSameHeight = Math.abs(middleOf(a.line) - middleOf(b.line)) < 0.35 * (a.size + b.size);
      if (a.element !== b.element && isSameHeight && sharedWidth(a.line, b.line) > 3) yield `${a.words} / ${b.words}`;
    }
}

/** Return true if a shape or a button hides what's behind it. */
function isOpaque(element) {
  const style = getComputedStyle(element);
  const color = element.ownerSVGElement ? style.fill : style.backgroundColor;
  if (color === "none" || color.startsWith("url")) return false;
  const alpha = color.match(/^rgba\(.*, (.+)\)$|\/ (.+)\)$/)?.findLast(Boolean) ?? 1;
  return alpha * style.fillOpacity * style.opacity > 0.5;
}

/** A stage's buttons are above its drawing. In the drawing, later shapes are above earlier ones. */
function isAbove(shape, text) {
  if (!shape.ownerSVGElement) return true;
  return Boolean(text.compareDocumentPosition(shape) & Node.DOCUMENT_POSITION_FOLLOWING);
}

function* hiddenTexts(root, lines) {
  const shapes = shownIn(root, ".stage :is(rect, circle, button, button > span)")
    .filter((shape) => !shape.closest("defs") && isOpaque(shape))
    .map((shape) => ({ shape, box: shape.getBoundingClientRect() }));
  for (const { element, words, size, line } of lines.filter(({ element }) => element.ownerSVGElement)) {
    const reaches = (box) => box.top < middleOf(line) + size / 5 && box.bottom > middleOf(line) - size / 5;
    const cover = shapes.find(
      ({ shape, box }) => sharedWidth(box, line) > 3 && reaches(box) && isAbove(shape, element),
    );
    if (cover) yield `${words} under ${cover.shape.closest("button, g[class]").getAttribute("class")}`;
  }
}

/** Return the names of the elements whose middle is off the screen, or covered by something outside of their owner. */
function outOfSight(elements, ownerOf) {
  const isInSight = (element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return !width || ownerOf(element).contains(document.elementFromPoint(x + width / 2, y + height / 2));
  };
  return elements.filter((element) => !isInSight(element)).map(nameOf);
}

/** As in WCAG 2.5.8, a link or a term in a sentence is as high as its line. */
function isInSentence(element) {
  if (!getComputedStyle(element).display.startsWith("inline") || element.matches(".button")) return false;
  const sentence = element.closest("p, li, dd, td, figcaption, h1, h2, h3");
  return sentence !== null && sentence.textContent.trim() !== element.textContent.trim();
}

function* smallTargets(root) {
  // A click on a label reaches its field.
  for (const target of new Set(shownIn(root, TARGETS).map((control) => control.closest("label") ?? control))) {
    const { width, height } = target.getBoundingClientRect();
    if (width <= 1 || isInSentence(target)) continue;
    const least = target.matches(MAIN_TARGETS) ? SMALLEST_MAIN_TARGET : SMALLEST_TARGET;
    if (Math.min(width, height) < least - 0.5) yield `${Math.round(width)}x${Math.round(height)} ${nameOf(target)}`;
  }
}

/** Return what has to scroll although a frame should fit the window. */
function scrolling(root) {
  if (!root.matches(".frame") && !shownIn(root, ".frame").length) return [];
  const page = root.closest("dialog") ?? document.documentElement;
  const isTooLarge = page.scrollHeight > page.clientHeight + 1 || page.scrollWidth > page.clientWidth + 1;
  return isTooLarge ? [`${page.scrollWidth}x${page.scrollHeight} ${page.localName}`] : [];
}

/** Return what breaks each rule in a part of the page. */
function faultsIn(root) {
  const texts = textsIn(root);
  const tiny = texts.filter(({ size }) => size < SMALLEST_TEXT - 0.05).sort((a, b) => a.size - b.size);
  const lines = texts
    .filter(({ element, isCut }) => element.closest(PICTURES) && !isCut)
    .flatMap((text) => text.lines.map((line) => ({ ...text, line })));
  const needed = [...shownIn(root, ".task:not(.met)").slice(0, 1), ...shownIn(root, NEEDED)];
  const stagesOf = (element) => element.closest(".stages, .worksheet") ?? element.closest(".stage");
  return {
    tiny: tiny.map(({ size, words }) => `${size.toFixed(1)} px ${words}`),
    cut: texts.filter(({ isCut }) => isCut).map(({ words }) => words),
    overlap: [...overlaps(lines)],
    hidden: [...hiddenTexts(root, lines)],
    cluster: outOfSight(shownIn(root, CARDS), stagesOf),
    control: outOfSight(needed, (element) => stagesOf(element) ?? element.parentElement),
    target: [...smallTargets(root)],
    scroll: scrolling(root),
  };
}

/** Return the part to measure: the one that the selector names, or else an open dialog, or else the page's content. */
const rootOf = (selector) => document.querySelector(selector ?? "dialog:modal") ?? document.querySelector("main");

/** Return the app that draws a part of the page. */
function appOf(root) {
  const stage = shownIn(root, VIEWS)[0];
  return boxesAround(stage).find((box) => box.quorumscope)?.quorumscope ?? window.quorumscope;
}

/** Wait until a new size or moment is drawn. That takes a frame to notice, one to draw, and one for what follows. */
async function drawn() {
  await document.fonts.ready;
  for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
}

export async function measure(selector) {
  const root = rootOf(selector);
  await drawn();
  if (selector) root.scrollIntoView({ block: "center", behavior: "instant" });
  if (!shownIn(root, MEASURED).length) throw new Error("There's no cluster to measure");
  return faultsIn(root);
}

/** Return up to `count` moments with messages in flight, spread over the run from `from_us` until now. */
export function momentsInFlight(selector, count, from_us) {
  const root = rootOf(selector);
  if (!shownIn(root, VIEWS).length) return [];
  const { timeline, playhead } = appOf(root);
  const end_us = playhead.present();
  const moments = [];
  for (let at_us = Math.max(from_us, timeline.from_us); at_us < end_us;) {
    const next_us = Math.min(timeline.momentAfter(at_us) ?? end_us, end_us);
    const between_us = Math.round((at_us + next_us) / 2);
    if (timeline.inFlight(between_us).length) moments.push(between_us);
    at_us = next_us;
  }
  const picks = Array.from({ length: count }, (_, i) => moments[Math.floor(((i + 0.5) * moments.length) / count)]);
  return moments.length ? [...new Set(picks)] : [];
}

/** Show a moment; null: live time. Return the moment that was on screen, in the same form. */
export function seek(selector, at_us) {
  const { playhead } = appOf(rootOf(selector));
  const before_us = playhead.isLive ? null : playhead.now();
  if (at_us === null) playhead.goLive();
  else playhead.seek(at_us);
  return before_us;
}
