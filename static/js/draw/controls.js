/**
 * The buttons on the stage, on the things that they affect: a power switch or a tool on each node, and each client's
 * actions on its card. They're HTML above the drawing, so they work like any other button, and aren't part of an exported
 * picture.
 *
 * @import { ClientCard, NodeCard } from "../model/picture_types.js"
 * @import { Box } from "./geometry.js"
 * @import { Layout, Place } from "./layout.js"
 * @import { Action, Drawing, Handlers } from "./stage_types.js"
 */
import { guard, html, nothing, repeat } from "lit";
import { sampleText, t } from "../lib/words.js";
import { buttonsBox, whyBox } from "./clients.js";
import { center, clamp, sum } from "./geometry.js";
import { around, ICONS, SMALLEST, shortened, widthOf } from "./labels.js";
import { BUTTON, socketStep, socketX, TARGET_MIN } from "./layout.js";
import { statusBox, switchBox, toolBox } from "./nodes.js";
import { classes } from "./svg.js";
import { valueShape } from "./values.js";

/** The font sizes of a card's buttons, and how wide the narrowest one has to be for each, in ems. */
const FONT_SIZES = [14, 13, 12];
const WIDTH_EMS = 5.6;
/** The width of a value's shape with its margins, in ems. */
const SHAPE_EMS = 1.5;
/** The size of a target for a finger. */
const FINGER = 40;
/** A button with a value gets this much more of the free width. It doesn't depend on the value, so no button ever moves. */
const VALUE_SHARE = 1.45;
/** The width that such a button needs. */
const VALUE_WIDTH = 56;
/** How much wider than its text a button is at least. */
const PADDING = 6;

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
    (node) => [
      toolButton(node, drawing, handlers) ?? powerSwitch(node, drawing, handlers),
      promoteButton(node, layout, handlers),
    ],
  );
  const onClients = repeat(
    picture.clients,
    ({ id }) => id,
    (client) => [actionButtons(client, drawing), whyButton(client, drawing, handlers), socketButtons(client, drawing)],
  );
  return html`${onNodes}${onClients}`;
}

/**
 * Return the styles of a node's button, and of the part of it that's visible. The target is the whole node, unless a
 * click there inspects it.
 * @param {Box} visible @param {Place} node @param {boolean} isInspected
 */
function nodeButtonStyles(visible, node, isInspected) {
  const ownTarget = around(center(visible), Math.min(node.width, Math.max(FINGER, visible.width)), FINGER);
  ownTarget.x = clamp(ownTarget.x, node.x, node.x + node.width - ownTarget.width);
  // It reaches above the node, so that it leaves the value free.
  ownTarget.y = Math.max(0, visible.y + visible.height + 6 - FINGER);
  const target = isInspected ? ownTarget : node;
  return { target: placed(target), visible: placed({ ...visible, x: visible.x - target.x, y: visible.y - target.y }) };
}

/** @param {NodeCard} node @param {Drawing} drawing @param {Handlers} handlers */
function powerSwitch({ id, state }, { layout, inspectsNodes }, handlers) {
  const place = placeOf(layout, id);
  const box = handlers.switchOf?.(id) && switchBox(layout, place);
  return guard([layout, !box, inspectsNodes, state.status], () => {
    if (!box) return nothing;
    const isDown = state.status === "down";
    const { target, visible } = nodeButtonStyles(box, place, inspectsNodes);
    return html`<button class="node-button power needs-connection" type="button" role="switch" data-switch=${id} data-owner=${id}
      .style=${target} aria-checked=${!isDown} aria-label=${t("stage.power", { node: id })}
      title=${t(isDown ? "stage.restart" : "stage.crash", { node: id })}
      @click=${() => handlers.switchOf?.(id)?.()}><span .style=${visible}><svg viewBox="0 0 16 16"
      aria-hidden="true"><path d=${ICONS.power}></path></svg></span></button>`;
  });
}

/** Draw a node's tool; null: it has none. @param {NodeCard} node @param {Drawing} drawing @param {Handlers} handlers */
function toolButton({ id }, { layout, inspectsNodes }, handlers) {
  const tool = handlers.toolOf?.(id);
  if (!tool) return null;
  const place = placeOf(layout, id);
  const box = toolBox(layout, place, tool.label);
  const { target, visible } = nodeButtonStyles(box, place, inspectsNodes);
  return html`<button class="node-button node-tool" type="button" data-tool=${id} data-owner=${id} .style=${target}
    aria-label=${tool.description} @click=${tool.run}><span class="chip accent" .style=${visible}>${tool.label}</span></button>`;
}

/** @param {NodeCard} node @param {Layout} layout @param {Handlers} handlers */
function promoteButton({ id }, layout, handlers) {
  const box = handlers.promoterOf?.(id) && statusBox(layout, placeOf(layout, id));
  if (!box) return nothing;
  return html`<button class="button fitted tinted promote needs-connection" type="button" data-promote=${id}
    data-owner=${id} .style=${placed(box)}
    aria-label=${t("stage.promote_node", { node: id })}
    @click=${() => handlers.promoterOf?.(id)?.()}>${t("stage.promote")}</button>`;
}

/** Draw a client's buttons, if its card has room. @param {ClientCard} client @param {Drawing} drawing */
function actionButtons({ id, name, operation }, drawing) {
  const { scene, layout } = drawing;
  const actions = drawing.actions.get(id) ?? [];
  if (!actions.length || !layout.buttonRows) return nothing;

  // While the clients act by themselves, their buttons would keep blinking.
  const isBusy = operation?.outcome === "pending" && !scene.strip;
  const box = buttonsBox(layout, placeOf(layout, id));
  const plannedRows = layout.buttonRows > 1 ? [actions.slice(0, 1), actions.slice(1)] : [actions];
  const rows = plannedRows.map((row) => withLabelsThatFit(row, box.width));
  const widths = rows.flatMap((row) => widthsOf(row, box.width));
  const largest = FONT_SIZES.find((size) => size * WIDTH_EMS <= Math.min(...widths)) ?? 12;
  const buttons = repeat(
    rows.flat(),
    (action) => action.name,
    (action, i) => actionButton(action, { width: widths[i], largest, isBusy }, drawing),
  );
  return html`<div class="stage-actions needs-connection" role="group" data-client=${id} data-owner=${id} ?data-waiting=${isBusy}
    aria-label=${name} .style=${placed(box)}>${buttons}</div>`;
}

/** Return a row of buttons with their full labels if those fit, or else their short ones. @param {Action[]} row @param {number} width */
function withLabelsThatFit(row, width) {
  const fits = sum(row.map(leastWidthOf)) + BUTTON.gap * (row.length - 1) <= width;
  return fits ? row : row.map((action) => ({ ...action, label: action.shortLabel ?? action.label }));
}

/** Return the width that a button needs for its label's longest word, and for a usual value. @param {Action} action */
function leastWidthOf({ label, value }) {
  // Chinese can wrap anywhere.
  const words = label.split(/ |\p{sc=Han}/u);
  const wordWidth = Math.max(...words.map((word) => widthOf(word, 600))) * SMALLEST;
  return Math.max(FINGER, wordWidth + PADDING, value ? VALUE_WIDTH : 0);
}

/** Split a consistency level where it may wrap, which is after its underscore. @param {Action} action */
const levelPartsOf = ({ level }) => level?.split(/(?<=_)/) ?? [];

/** Return the width that a button needs for its consistency level. @param {Action} action */
function levelWidthOf(action) {
  const ems = Math.max(0, ...levelPartsOf(action).map((part) => widthOf(part, 500)));
  return Math.ceil(ems * SMALLEST) + PADDING;
}

/**
 * Divide a row among its buttons. If it's too narrow, the levels give way, and then the first button.
 * @param {Action[]} row @param {number} width
 */
function widthsOf(row, width) {
  const room = width - BUTTON.gap * (row.length - 1);
  const widthsWithLevels = row.map((action) => Math.max(leastWidthOf(action), levelWidthOf(action)));
  const leastWidths = sum(widthsWithLevels) <= room ? widthsWithLevels : row.map(leastWidthOf);
  const rest = room - sum(leastWidths);
  const shares = row.map(({ value, level }, i) => {
    if (rest < 0) return i === 0 ? 1 : 0;
    return value || level ? VALUE_SHARE : 1;
  });
  return leastWidths.map((least, i) => Math.floor(least + (rest * shares[i]) / sum(shares)));
}

/**
 * Draw a button with what fits: a value loses its shape, and then its end. A level takes the value's second line.
 * @param {Action} action @param {{ width: number, largest: number, isBusy: boolean }} look largest: font size; isBusy: its
 *   client waits @param {Drawing} drawing
 */
function actionButton(action, { width, largest, isBusy }, { picture }) {
  const { name, label: text, value, level, isPrimary, isDisabled, run } = action;
  const word = value ? sampleText(value) : "";
  const room = width - PADDING;
  const longestEms = Math.max(...[...text.split(" "), word].map((part) => widthOf(part, 600)));
  const size = clamp(Math.floor(room / longestEms), SMALLEST, largest);
  const ems = room / size;

  const lineEms = widthOf(`${text} ${word}`, 600);
  const showsLevel = level && levelWidthOf(action) <= width;
  const isOneLine = lineEms <= ems;
  const showsShape = (isOneLine ? lineEms : widthOf(word, 600)) + SHAPE_EMS <= ems;
  const shape = value && showsShape ? valueShape(picture.toValue(value, null).style) : nothing;
  const valueClass = classes("next-value", { unseen: showsLevel && !isOneLine });
  const valueTag = value ? html` <span class=${valueClass}>${shape}${shortened(word, ems, 600)}</span>` : nothing;
  const levelText = levelPartsOf(action).map((part, i) => (i ? html`<wbr>${part}` : part));
  const levelTag = level ? html` <small class=${showsLevel ? "" : "unseen"}>${levelText}</small>` : nothing;
  // Operations may overlap, so a busy client's buttons still work. But the one in progress is what matters now.
  const className = classes("button fitted", isBusy ? { sunk: true } : { primary: isPrimary, tinted: !isPrimary });
  return html`<button class=${className} type="button" data-do=${name} .style=${`width:${width}px;font-size:${size}px`}
    aria-disabled=${isDisabled ? "true" : nothing}
    @click=${() => isDisabled || run()}><span>${text}${valueTag}${levelTag}</span></button>`;
}

/** Make the sockets on a client's card into buttons, if they're large enough. @param {ClientCard} client @param {Drawing} drawing */
function socketButtons({ id }, { picture, layout, nodeButtons }) {
  const buttons = nodeButtons.get(id);
  if (!buttons || layout.isFolded || layout.hasOneSocket) return nothing;
  const place = placeOf(layout, id);
  const button = (/** @type {NodeCard} */ { id: node }, /** @type {number} */ i) => {
    const step = socketStep(layout, place) * (layout.socketShares?.[place.index]?.[i] ?? 1);
    if (step < TARGET_MIN) return nothing;
    const middle = { x: socketX(layout, place, i), y: place.y };
    const visible = around(middle, Math.min(layout.socketHeight * 2.4, step - 2), layout.socketHeight);
    // It reaches above the socket, so that it leaves the card's head free.
    const height = Math.max(TARGET_MIN, layout.socketHeight + 6);
    const target = { x: middle.x - step / 2, y: visible.y + visible.height - height, width: step, height };
    const description = buttons.describe(node);
    return html`<button class="node-button socket-button needs-connection" type="button" data-ask=${node} data-owner=${id}
      .style=${placed(target)} aria-label=${description} title=${description}
      aria-pressed=${buttons.chosen === undefined ? nothing : buttons.chosen === node}
      @click=${() => buttons.run(node)}><span .style=${placed({ ...visible, x: visible.x - target.x, y: visible.y - target.y })}></span></button>`;
  };
  return repeat(picture.nodes, ({ id: node }) => node, button);
}

/** Draw the button that explains a client's stale read. @param {ClientCard} client @param {Drawing} drawing @param {Handlers} handlers */
function whyButton({ id, name, staleRead }, drawing, handlers) {
  const box = handlers.onWhy && staleRead && whyBox(drawing, placeOf(drawing.layout, id));
  if (!box) return nothing;
  return html`<button class="button fitted danger stale-tag" type="button" data-why=${staleRead}
    data-owner=${id} .style=${placed(box)}
    aria-label=${box.name} aria-description=${t("stage.why", { client: name })}
    @click=${() => handlers.onWhy?.(staleRead)}>${box.text}</button>`;
}
