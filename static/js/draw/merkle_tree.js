/**
 * A Merkle tree, opened along the path from its root to one key. Each level shows all children of the branch above it,
 * which is what a gossip message contains. So the picture has the same size for any number of keys.
 *
 * @import { Inspection, MerkleLeaf } from "../wire.js"
 */
import { sampleText, t } from "../lib/words.js";
import { shortened } from "./labels.js";
import { mark } from "./svg.js";

const WIDTH = 320;
const ROW = 38;
const BOX_HEIGHT = 18;
/** The width of a box that shows its hash, and how many digits fit. */
const OPEN_WIDTH = 58;
const DIGITS = 6;
const LEVELS = 3;
const CHILDREN = 16;
const PITCH = (WIDTH - OPEN_WIDTH - 4) / (CHILDREN - 1);

/** @param {number} x its middle @param {number} y @param {number} width @param {string} kind */
const box = (x, y, width, kind) => mark("rect", { class: kind, x: x - width / 2, y, width, height: BOX_HEIGHT, rx: 4 });

/** Return the middle of a child's box. The open one is wider, and pushes later ones aside. @param {number} child @param {number} open */
function childX(child, open) {
  const x = (child + 0.5) * PITCH;
  const extraWidth = OPEN_WIDTH + 4 - PITCH;
  if (child < open) return x;
  return child === open ? x + extraWidth / 2 : x + extraWidth;
}

/** @param {Inspection} tree @param {MerkleLeaf} leaf @param {string} key one of the leaf's keys */
export function merklePicture({ merkle_root, merkle_branches }, { leaf }, key) {
  const path = leaf.toString(CHILDREN).padStart(LEVELS, "0");
  const svg = mark("svg", { viewBox: `0 -2 ${WIDTH} ${LEVELS * ROW + BOX_HEIGHT + 20}`, role: "img" });
  const hashes = [];
  let x = WIDTH / 2;
  for (let level = 0; level <= LEVELS; level++) {
    const y = level * ROW;
    const branch = path.slice(0, level);
    hashes.push((merkle_branches[branch] ?? merkle_root).slice(0, DIGITS));
    svg.append(box(x, y, OPEN_WIDTH, "open"), mark("text", { class: "hash", x, y: y + 13 }, hashes.at(-1)));
    if (level === LEVELS) break;

    const open = parseInt(path.charAt(level), CHILDREN);
    const lineTo = (/** @type {number} */ child, /** @type {string} */ kind) =>
      mark("path", {
        class: kind,
        d: `M${x} ${y + BOX_HEIGHT}v${(ROW - BOX_HEIGHT) / 2}H${childX(child, open)}V${y + ROW}`,
      });
    for (let child = 0; child < CHILDREN; child++) {
      if (child === open) continue;
      const kind = branch + child.toString(CHILDREN) in merkle_branches ? "used" : "unused";
      svg.prepend(lineTo(child, kind), box(childX(child, open), y + ROW, PITCH - 4, kind));
    }
    svg.append(lineTo(open, "open"));
    x = childX(open, open);
  }
  svg.append(
    mark("text", { class: "root", x: (WIDTH - OPEN_WIDTH) / 2 - 6, y: 13 }, t("inspector.root")),
    mark("text", { x, y: LEVELS * ROW + BOX_HEIGHT + 14 }, shortened(sampleText(key), OPEN_WIDTH / 12)),
  );
  svg.setAttribute("aria-label", t("inspector.tree_path", { key, hashes: hashes.join(", ") }));
  return svg;
}
