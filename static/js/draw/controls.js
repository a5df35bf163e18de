/**
 * The buttons on the stage, on the things that they affect: a power switch on each node, and each client's actions on
 * its card. They're HTML above the drawing, so they work like any other button, and aren't part of an exported picture.
 *
 * @import { Box, Place } from "./geometry.js"
 * @import { Action, Drawing, Handlers } from "./stage_types.js"
 */
import { guard, html, nothing, repeat } from "lit";
import { sampleText, t } from "../lib/words.js";
import { buttonsBox, whyBox } from "./clients.js";
import { ICONS } from "./labels.js";
import { statusBox, switchBox } from "./nodes.js";
import { valueShape } from "./values.js";

/** The narrowest card on which three buttons fit with their full labels. */
const FULL_LABELS = 360;

/** Place an element. This sets a property, because the content security policy forbids style attributes. @param {Box} box */
const placed = ({ x, y, width, height }) => `left:${x}px;top:${y}px;width:${width}px;height:${height}px`;

/** @param {Drawing} drawing @param {Handlers} handlers */
export function drawControls({ picture, layout, actions }, handlers) {
  const placeOf = (/** @type {string} */ id) => /** @type {Place} */ (layout.places.get(id));
  /** @param {Drawing["picture"]["nodes"][number]} node */
  const powerSwitch = ({ id, state }) => {
    const box = handlers.switchOf?.(id) && switchBox(layout, placeOf(id));
    return guard([layout, !box, state.status], () =>
      box
        ? html`<button class="power needs-connection" type="button" role="switch" data-switch=${id} .style=${placed(box)}
          aria-checked=${state.status !== "down"} aria-label=${t("stage.power", { node: id })}
          title=${t(state.status === "down" ? "stage.restart" : "stage.crash", { node: id })}
          @click=${() => handlers.switchOf?.(id)?.()}><span><svg viewBox="0 0 16 16"
          aria-hidden="true"><path d=${ICONS.power}></path></svg></span></button>`
        : nothing,
    );
  };
  /** @param {Drawing["picture"]["nodes"][number]} node */
  const promoter = ({ id }) => {
    const box = handlers.promoterOf?.(id) && statusBox(layout, placeOf(id));
    return box
      ? html`<button class="promote needs-connection" type="button" data-promote=${id} .style=${placed(box)}
        aria-label=${t("stage.promote_node", { node: id })} @click=${() => handlers.promoterOf?.(id)?.()}>${t("stage.promote")}</button>`
      : nothing;
  };
  const placeWidth = layout.cards[0]?.width ?? 0;
  // In a narrow button, LOCAL_ONE and LOCAL_QUORUM would be cut to the same letters.
  const breakable = (/** @type {string} */ level) =>
    level.split(/(?<=_)/).map((part, i) => (i ? html`<wbr>${part}` : part));
  /** @param {Action} action */
  const button = ({ name, label, shortLabel, value, level, isPrimary, isDisabled, run }) =>
    html`<button class=${isPrimary ? "button primary" : "button"} type="button" data-do=${name}
      aria-disabled=${isDisabled ? "true" : nothing} @click=${() => isDisabled || run()}>${
        placeWidth >= FULL_LABELS ? label : (shortLabel ?? label)
      }${value ? html` <span class="next-value">${valueShape(picture.toValue(value, null).style)}${sampleText(value)}</span>` : nothing}${level ? html` <small>${breakable(level)}</small>` : nothing}</button>`;
  /** @param {Drawing["picture"]["clients"][number]} client */
  const card = ({ id, name, operation, staleRead }) => {
    const isBusy = operation?.outcome === "pending" && !picture.isRushing;
    const covers = handlers.coversCards?.() && layout.card !== "tiny";
    const own = layout.buttonsHeight || covers ? (actions.get(id) ?? []) : [];
    const why = handlers.onWhy && staleRead && whyBox(layout, placeOf(id));
    const box = buttonsBox(covers ? { ...layout, buttonsHeight: 48 } : layout, placeOf(id));
    return html`${
      own.length
        ? html`<div class="stage-actions needs-connection ${box.height > 60 ? "stacked" : ""}" role="group" data-client=${id}
          ?data-waiting=${isBusy} ?data-covers=${covers} aria-label=${name} .style=${placed(box)}>${repeat(own, (one) => one.name, button)}</div>`
        : nothing
    }${
      why
        ? html`<button class="stale-tag" type="button" data-why=${staleRead} .style=${placed(why)}
          aria-description=${t("stage.why", { client: name })} @click=${() => handlers.onWhy?.(staleRead)}>${t("card.why")}</button>`
        : nothing
    }`;
  };
  return html`${repeat(
    picture.nodes,
    ({ id }) => id,
    (node) => [powerSwitch(node), promoter(node)],
  )}${repeat(picture.clients, ({ id }) => id, card)}`;
}
