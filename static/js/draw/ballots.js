/**
 * What a node has promised and accepted in Paxos.
 *
 * @import { NodeCard } from "../model/picture_types.js"
 * @import { Value } from "../model/values.js"
 * @import { Box } from "./geometry.js"
 */
import { nothing, svg } from "lit";
import { t } from "../lib/words.js";
import { center } from "./geometry.js";
import { chipWidth, label, SMALLEST, valueBox, widthOf } from "./labels.js";

/** The height of a line at least, and at most. */
const LINE = { least: 15, most: 23 };
/** The least height of a disk below the ballots, and the least width of one next to the node's name. */
const DISK = { height: 26, width: 44 };
/** The width of a value that's only its shape. */
const SHAPE_WIDTH = 18;

/**
 * Divide a node between its ballots and its disk. In a low node, the disk moves up next to the name. If that has no
 * room either, the ballots get only one line.
 * @param {Box} body the node below its name @param {Box} besideName what's free there
 * @returns {{ ballots: Box | null, disk: Box }} null: there's no room
 */
export function divideForBallots(body, besideName) {
  const stacked = (/** @type {number} */ height) => ({
    ballots: { ...body, height },
    disk: { ...body, y: body.y + height, height: body.height - height },
  });
  const spare = body.height - DISK.height;
  if (spare >= 2 * LINE.least) return stacked(Math.min(spare, 2 * LINE.most));
  if (besideName.width >= DISK.width) return { ballots: body, disk: besideName };
  return body.height >= 2 * LINE.least ? stacked(LINE.least) : { ballots: null, disk: body };
}

/**
 * Draw both ballots, or only the later one if the box has room for one line.
 * @param {NonNullable<NodeCard["paxos"]>} paxos @param {Box} box @param {number} size of the letters
 */
export function drawBallots({ promised, accepted, value }, box, size) {
  const both = [
    { name: "promised", ballot: promised, value: null },
    { name: "accepted", ballot: accepted, value },
  ];
  const later = both[accepted && accepted.text === promised?.text ? 1 : 0];
  const lines = box.height >= 2 * LINE.least ? both : [later];
  const height = box.height / lines.length;
  const inset = box.width > 80 ? 4 : 1;
  const line = { x: box.x + inset, width: box.width - 2 * inset, height };
  return lines.map((entry, i) => drawLine(entry, { ...line, y: box.y + i * height }, size));
}

/** @param {{ name: string, ballot: Value | null, value: Value | null }} entry @param {Box} box @param {number} size */
function drawLine({ name, ballot, value }, box, size) {
  const { y } = center(box);
  const right = box.x + box.width;
  const number = ballot?.text ?? "–";
  const numberWidth = widthOf(number, 700) * size;
  const titles = [t(`node.${name}`), t(`node.${name}_short`), ""];

  // The value takes the room that the title leaves. Its shape is enough.
  const rooms = titles.slice(0, 2).map((title) => box.width - numberWidth - widthOf(title) * SMALLEST - 6);
  const valueRoom = rooms.find((room) => room >= SHAPE_WIDTH);
  const valueWidth = value && valueRoom ? Math.min(valueRoom, chipWidth(value) * size) : 0;
  const height = Math.min(box.height - 2, size + 6);
  const proposal = { x: right - numberWidth - 3 - valueWidth, y: y - height / 2, width: valueWidth, height };
  return svg`<g class=${name}>
    ${label("", titles, { x: box.x, y }, { size, width: proposal.x - box.x - (valueWidth ? 2 : 0), anchor: "start" })}
    ${value && valueWidth ? svg`<g class="proposal">${valueBox(value, proposal, size)}</g>` : nothing}
    ${label("ballot", number, { x: right, y }, { size, weight: 700, anchor: "end" })}</g>`;
}
