/** The essay. Its first figure comes with the page, and the others follow in one file. The largest waits for its reader. */
import { byId, createElement, setText } from "../lib/dom.js";
import { classesAs, loadSignIns, signIns } from "../lib/sign_ins.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { Figure } from "./figure.js";
import { startRealHistory } from "./real_history.js";

/** @type {{ opening: import("./clips.js").ClipRecording }} */
const boot = startReadingPage();
const rootOf = (/** @type {string} */ name) =>
  /** @type {HTMLElement} */ (document.querySelector(`[data-figure=${name}]`));

void loadSignIns().then(linkToClass);
// Orca takes a new term for the start of a list of definitions, and breaks its sentence to count them.
for (const term of document.querySelectorAll("dfn")) term.setAttribute("role", "none");
// A browser that's too old keeps the still pictures.
if (document.documentElement.classList.contains("has-scripts")) start();

function start() {
  new Figure(rootOf("opening"), boot.opening).addStage();
  requestAnimationFrame(() =>
    setTimeout(() => {
      startContents();
      startRealHistory(rootOf("real"));
      void startFigures();
      startWhenNear(rootOf("running"));
    }),
  );
}

/** A student who has joined a class comes here for its assignments. */
function linkToClass() {
  const joined = classesAs("student")[0] ?? signIns().find(({ role }) => role === "student");
  if (!joined) return;
  const note = byId("essay-class");
  note.querySelector("a")?.setAttribute("href", urlOf(`class/${joined.id}`));
  note.hidden = false;
}

async function startFigures() {
  try {
    const recordings = await (await fetch(String(byId("main", HTMLElement).dataset.figures))).json();
    for (const [name, recording] of Object.entries(recordings)) {
      const figure = new Figure(rootOf(name), recording);
      const addStageIfNear = (/** @type {IntersectionObserverEntry[]} */ entries) => {
        if (!figure.stage && entries.some(({ isIntersecting }) => isIntersecting)) figure.addStage();
      };
      new IntersectionObserver(addStageIfNear, { rootMargin: "50%" }).observe(figure.root);
      // One section in each frame lets clicks on the first figure through.
      figure.root.closest("section")?.classList.add("loaded");
      await new Promise(requestAnimationFrame);
    }
  } catch (error) {
    for (const root of document.querySelectorAll("[data-figure]:not(.live, [data-recording])"))
      root.prepend(createElement("p", "caption", t("essay.offline")));
    throw error;
  } finally {
    for (const section of document.querySelectorAll("section")) section.classList.add("loaded");
  }
}

/**
 * Load the figure with two running clusters once the reader gets close. It has its own script and texts, which would
 * delay the first click if they came with the page's.
 * @param {HTMLElement} root
 */
function startWhenNear(root) {
  const script = new URL("running_page.js", import.meta.url).href;
  const texts = new URL(String(root.dataset.texts), location.href).href;
  const load = async () => {
    const [{ startRunningFigure }, recording] = await Promise.all([
      import(script),
      fetch(String(root.dataset.recording)).then((response) => response.json()),
      import(texts),
    ]);
    startRunningFigure(root, recording);
  };
  const observer = new IntersectionObserver(
    (entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      observer.disconnect();
      load().catch((error) => {
        root.prepend(createElement("p", "caption", t("essay.offline")));
        throw error;
      });
    },
    { rootMargin: "200%" },
  );
  observer.observe(root);
}

/** The contents are a rail in the margin, or else a bar that opens. Both show where the reader is. */
function startContents() {
  const details = byId("essay-contents", HTMLDetailsElement);
  const links = [...details.querySelectorAll("a")];
  const [title, place] = /** @type {[HTMLElement, HTMLElement]} */ ([...details.querySelectorAll("summary > *")]);
  const defaultTitle = title.textContent;
  const wide = matchMedia("(width > 75rem)");
  const fold = () => {
    details.open = wide.matches;
  };
  const markCurrentSection = () => {
    const current = links.findLastIndex(
      ({ hash }) => byId(hash.slice(1), HTMLElement).getBoundingClientRect().top < innerHeight * 0.4,
    );
    for (const [i, link] of links.entries()) link.ariaCurrent = i === current ? "location" : null;
    setText(title, links[current]?.textContent ?? defaultTitle);
    setText(place, current < 0 ? "" : t("essay.place", { number: current + 1, count: links.length }));
  };
  wide.addEventListener("change", fold);
  for (const link of links) link.addEventListener("click", fold);
  addEventListener("scroll", markCurrentSection, { passive: true });
  fold();
}
