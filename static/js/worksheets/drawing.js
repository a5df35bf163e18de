/**
 * Draw a worksheet: its headline, picture, and options, its text, and its buttons. Nothing here judges a tap.
 *
 * @import { TapOption, WorksheetView } from "../wire.js"
 *
 * @typedef {object} Worksheet what this needs of the class in worksheet.js
 * @property {string} id
 * @property {WorksheetView | null} view
 * @property {string} mode
 * @property {boolean} isUnanswered
 * @property {boolean} offersHelp
 * @property {HTMLElement} figure
 * @property {HTMLElement} box
 * @property {HTMLElement} text
 * @property {HTMLElement} buttons
 * @property {() => unknown} open
 * @property {(tap: string) => unknown} tap
 * @property {() => unknown} showNextTap
 */
import { html, keyed, nothing } from "lit";
import { announce, focusText } from "../lib/announcer.js";
import { show } from "../lib/templates.js";
import { joinSentences, t } from "../lib/words.js";
import { growth, round } from "./gossip.js";
import { history } from "./history.js";
import { costs, fan, trees } from "./merkle.js";
import { ring } from "./ring.js";
import { Targets, textOf } from "./targets.js";
import { vectors } from "./vectors.js";

/** @type {Record<WorksheetView["picture"]["type"], (picture: any, targets: Targets) => unknown>} */
const PICTURES = { vectors, history, ring, round, growth, trees, fan, costs };

/** @param {Worksheet} worksheet */
export function draw(worksheet) {
  const { view, box, text, buttons, mode } = worksheet;
  const retry = html`<button class="button" type="button" @click=${() => worksheet.open()}>${t("worksheet.retry")}</button>`;
  if (!view) return show(html`<p class="worksheet-asks">${t("worksheet.failed")} ${retry}</p>`, box);

  const targets = new Targets(
    `${worksheet.id}-${mode}`,
    view,
    mode === "picture" ? null : (tap) => void worksheet.tap(tap),
  );
  const part = t("worksheet.part", { place: view.place + 1, count: view.count });
  const picture = html`<p class="worksheet-asks">${textOf(view.asks)}</p>
    <div class="worksheet-picture" data-picture=${view.picture.type}>${PICTURES[view.picture.type](view.picture, targets)}</div>
    ${mode === "picture" ? nothing : options(view, targets)}`;
  show(keyed(view.place, picture), box);
  text.dataset.place = String(view.place);
  const lead = html`<p class="worksheet-lead">${view.count > 1 ? html`<b>${part}</b> ` : nothing}${textOf(view.lead)}</p>`;
  show(mode === "picture" ? nothing : [lead, feedback(worksheet)], text);
  show(mode === "picture" ? nothing : actions(worksheet, view), buttons);
}

/** @param {WorksheetView} view @param {Targets} targets */
function options(view, targets) {
  const button = (/** @type {TapOption} */ { target, label, is_chosen }) => html`<button type="button"
    class="button answer ${targets.verdictOn(target) === "wrong" ? "danger" : ""}" data-target=${target}
    aria-pressed=${is_chosen || nothing} aria-disabled=${!view.takes_options} @click=${() => view.takes_options && targets.send?.(target)}>${textOf(label)}</button>`;
  if (!view.options.length) return nothing;
  return html`<div class="worksheet-options" role="group" aria-label=${textOf(view.asks)}>${view.options.map(button)}</div>`;
}

/** Return the answer to the last tap in words. @param {Worksheet} worksheet */
function feedbackText({ view, isUnanswered }) {
  if (isUnanswered) return t("worksheet.no_answer");
  return view?.feedback?.sentence ? textOf(view.feedback.sentence) : "";
}

/** @param {Worksheet} worksheet */
function lastVerdict({ view, isUnanswered }) {
  return view?.feedback && !isUnanswered ? view.feedback.verdict : "neutral";
}

/** @param {Worksheet} worksheet */
function feedback(worksheet) {
  const text = feedbackText(worksheet);
  return text
    ? html`<p class="card small worksheet-feedback" data-verdict=${lastVerdict(worksheet)}>${text}</p>`
    : nothing;
}

/** @param {Worksheet} worksheet @param {WorksheetView} view */
function actions(worksheet, view) {
  /** @param {string} label @param {() => unknown} act @param {boolean} isMain @param {string} [target] */
  const button = (label, act, isMain, target) => {
    // The second click of a double click would be on the button that comes next.
    const press = (/** @type {MouseEvent} */ { detail }) => (detail < 2 || !target) && act();
    return html`<button class="button wraps ${isMain ? "primary" : ""}" type="button" data-target=${target ?? "help"}
      @click=${press}>${label}</button>`;
  };
  const help = () => worksheet.showNextTap();
  if (view.state === "next") return button(t("lesson.next"), () => worksheet.tap("next"), true, "next");
  if (view.state !== "open") return nothing;
  if (worksheet.mode === "example") {
    // Someone who has made all the other taps shouldn't have to ask for help.
    const nextClaim = view.claims.find(({ target }) => target === view.next_tap);
    return button(nextClaim ? textOf(nextClaim.label) : t("worksheet.show_next"), help, true);
  }
  const claim = (/** @type {TapOption} */ { target, label }) =>
    button(textOf(label), () => worksheet.tap(target), target === "finish", target);
  return [worksheet.offersHelp ? button(t("lesson.show"), help, false) : nothing, view.claims.map(claim)];
}

/**
 * After a tap, scroll to its answer, announce it, and focus what the learner needs next.
 * @param {Worksheet} worksheet @param {WorksheetView | null} before @param {boolean} hadFocus
 */
export function guide(worksheet, before, hadFocus) {
  const { view, figure, text, buttons } = worksheet;
  if (!view || !before || !figure.isConnected) return;
  (text.querySelector(".worksheet-feedback") ?? text).scrollIntoView({ block: "nearest" });
  const asks = textOf(view.asks);
  if (view.place !== before.place && hadFocus) {
    worksheet.box.setAttribute("role", "group");
    focusText(worksheet.box);
    return announce(textOf(view.lead), worksheet);
  }
  const verdict = lastVerdict(worksheet);
  const news = [verdict !== "neutral" && t(`worksheet.verdict.${verdict}`), feedbackText(worksheet)];
  announce(joinSentences([...news, asks !== textOf(before.asks) && asks]), worksheet);

  const isOver = view.state !== before.state && !view.takes_options;
  const isLost = document.activeElement === document.body;
  if (!hadFocus || !(isOver || isLost)) return;
  const places = [buttons, figure.closest(".frame")?.querySelector(".frame-actions")];
  const onward = places.map((place) => place?.querySelector(".primary:not([hidden])")).find(Boolean);
  const target = figure.querySelector("[data-target]:not([aria-disabled=true])");
  /** @type {HTMLElement | null} */ (view.state === "open" ? target : onward)?.focus({ preventScroll: true });
}
