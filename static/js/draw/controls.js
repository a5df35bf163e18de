/**
 * The buttons on the stage, on the things that they affect: a power switch on each node, and each client's actions on
 * its card. They're HTML above the drawing, so they work like any other button, and aren't part of an exported picture.
 *
 * @import { ClientCard, NodeCard } from "../model/picture_types.js"
 * @import { Box } from "./geometry.js"
 * @import { Layout, Place } from "./layout.js"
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

/** @param {Layout} layout @param {string} id of a node or a client */
const placeOf = (layout, id) => /** @type {Place} */ (layout.places.get(id));

/** @param {Drawing} drawing @param {Handlers} handlers */
export function drawControls(drawing, handlers) {
  const { picture, layout } = drawing;
  const onNodes = repeat(
    picture.nodes,
    ({ id }) => id,
    (node) => [powerSwitch(node, layout, handlers), promoteButton(node, layout, handlers)],
  );
  const onClients = repeat(
    picture.clients,
    ({ id }) => id,
    (client) => [actionButtons(client, drawing, handlers), whyButton(client, layout, handlers)],
  );
  return html`${onNodes}${onClients}`;
}

/** @param {NodeCard} node @param {Layout} layout @param {Handlers} handlers */
function powerSwitch({ id, state }, layout, handlers) {
  const box = handlers.switchOf?.(id) && switchBox(layout, placeOf(layout, id));
  return guard([layout, !box, state.status], () => {
    if (!box) return nothing;
    const isDown = state.status === "down";
    return html`<button class="power needs-connection" type="button" role="switch" data-switch=${id}
      .style=${placed(box)} aria-checked=${!isDown} aria-label=${t("stage.power", { node: id })}
      title=${t(isDown ? "stage.restart" : "stage.crash", { node: id })}
      @click=${() => handlers.switchOf?.(id)?.()}><span><svg viewBox="0 0 16 16"
      aria-hidden="true"><path d=${ICONS.power}></path></svg></span></button>`;
  });
}

/** @param {NodeCard} node @param {Layout} layout @param {Handlers} handlers */
function promoteButton({ id }, layout, handlers) {
  const box = handlers.promoterOf?.(id) && statusBox(layout, placeOf(layout, id));
  if (!box) return nothing;
  return html`<button class="promote needs-connection" type="button" data-promote=${id} .style=${placed(box)}
    aria-label=${t("stage.promote_node", { node: id })}
    @click=${() => handlers.promoterOf?.(id)?.()}>${t("stage.promote")}</button>`;
}

/** Draw a client's buttons, if its card has room, or if they may cover it. @param {ClientCard} client @param {Drawing} drawing @param {Handlers} handlers */
function actionButtons({ id, name, operation }, drawing, handlers) {
  const { picture, layout } = drawing;
  const actions = drawing.actions.get(id) ?? [];
  const coversCard = handlers.coversCards?.() && layout.card !== "tiny";
  const hasRoom = layout.buttonsHeight > 0 || coversCard;
  if (!actions.length || !hasRoom) return nothing;

  const isBusy = operation?.outcome === "pending" && !picture.isRushing;
  const box = buttonsBox(coversCard ? { ...layout, buttonsHeight: 48 } : layout, placeOf(layout, id));
  const buttons = repeat(
    actions,
    (action) => action.name,
    (action) => actionButton(action, drawing),
  );
  return html`<div class="stage-actions needs-connection ${box.height > 60 ? "stacked" : ""}" role="group"
    data-client=${id} ?data-waiting=${isBusy} ?data-covers=${coversCard} aria-label=${name}
    .style=${placed(box)}>${buttons}</div>`;
}

/** @param {Action} action @param {Drawing} drawing */
function actionButton({ name, label, shortLabel, value, level, isPrimary, isDisabled, run }, { picture, layout }) {
  const text = layout.cards[0].width >= FULL_LABELS ? label : (shortLabel ?? label);
  const valueTag = value
    ? html` <span class="next-value">${valueShape(picture.toValue(value, null).style)}${sampleText(value)}</span>`
    : nothing;
  const levelTag = level ? html` <small>${breakable(level)}</small>` : nothing;
  return html`<button class=${isPrimary ? "button primary" : "button"} type="button" data-do=${name}
    aria-disabled=${isDisabled ? "true" : nothing}
    @click=${() => isDisabled || run()}>${text}${valueTag}${levelTag}</button>`;
}

/**
 * Let a level wrap after its underscore. In a narrow button, LOCAL_ONE and LOCAL_QUORUM would be cut to the same letters.
 * @param {string} level
 */
const breakable = (level) => level.split(/(?<=_)/).map((part, i) => (i ? html`<wbr>${part}` : part));

/** Draw the button that explains a client's stale read. @param {ClientCard} client @param {Layout} layout @param {Handlers} handlers */
function whyButton({ id, name, staleRead }, layout, handlers) {
  const box = handlers.onWhy && staleRead && whyBox(layout, placeOf(layout, id));
  if (!box) return nothing;
  return html`<button class="stale-tag" type="button" data-why=${staleRead} .style=${placed(box)}
    aria-description=${t("stage.why", { client: name })}
    @click=${() => handlers.onWhy?.(staleRead)}>${t("card.why")}</button>`;
}
