/** Compare the SVG of a strip with the engine's parts, which tests/judge/strip.py checks. It shares no code with the page. */

/** The width of a letter in ems, as the page assumes without a canvas. */
const LETTER = 0.56;
const WORDS = { ok: "OK", stale: "stale", fail: "failed", unknown: "unknown" };
const RESULTS = Object.keys(WORDS);
/** The widest that a mark gets for its sign. */
const SIGN = 14;
/** A mark keeps this distance to the bar that follows it. */
const BAR_GAP = 1;

const serialOf = ({ id }) => Number(id.replace(/\D/g, ""));
const inTimeOrder = (parts) => parts.toSorted((a, b) => a.from_us - b.from_us || serialOf(a) - serialOf(b));
const numberOf = (element, name) => Number(element.getAttribute(name));

/**
 * Return what's wrong with a drawing.
 * @param {Element} svg @param {{ width: number, units: number }} size
 */
export function problemsOf(svg, timeline, at_us, { width, units }) {
  const all = (kind) => timeline.all(kind, at_us).map(([id, part]) => ({ ...part, id }));
  const [{ left, right }] = boxesOf(svg.querySelector(".lane .empty"));
  const { scales } = timeline.at("strip", "strip", at_us);
  const unitsSince = (from_us) =>
    scales.reduce((sum, scale, i) => {
      const length_us = (scales[i + 1]?.from_us ?? at_us) - (i ? Math.max(from_us, scale.from_us) : from_us);
      return sum + Math.max(0, length_us) / scale.unit_us;
    }, 0);
  const shownUnits = Math.min(units, unitsSince(scales[0].from_us));
  const xOf = (time_us) => left + ((shownUnits - unitsSince(time_us ?? at_us)) * (right - left)) / units;
  const axis = { left, xOf, width };
  return [
    ...markProblems(svg, all("mark"), axis),
    ...barProblems(svg, all("bar"), axis),
    ...laneProblems(svg, all("lane"), all("bar"), axis),
    ...titleProblems(svg, all("phase"), axis),
  ];
}

function* markProblems(svg, marks, { left, xOf, width }) {
  const drawn = new Map(
    [...svg.querySelectorAll("[data-operation]")].map((g) => [g.getAttribute("data-operation"), g]),
  );
  const readsTop = numberOf(svg.querySelector(".thumb"), "cy");
  for (const { id, is_read, from_us, to_us, result } of marks) {
    const group = drawn.get(id);
    drawn.delete(id);
    if (!group) {
      if (xOf(from_us) > left + SIGN + BAR_GAP) yield `A mark is missing: ${id}`;
      continue;
    }
    const [x, y, length] = ["x", "y", "width"].map((name) => numberOf(group.querySelector("rect"), name));
    if (!group.classList.contains(result ?? "pending")) yield `A mark has the wrong result: ${id}`;
    if (Boolean(group.querySelector("path")) !== Boolean(result)) yield `A mark has the wrong sign: ${id}`;
    if (y > readsTop !== is_read) yield `A mark is in the wrong row: ${id}`;
    const beginsRight = Math.abs(x - Math.max(left, xOf(from_us))) <= SIGN + BAR_GAP + 0.1;
    const endsRight = x + length <= Math.max(xOf(to_us), x + SIGN) + 0.2;
    if (!beginsRight || !endsRight || x + length > width + 0.2) yield `A mark is in the wrong place: ${id}`;
  }
  if (drawn.size) yield "A mark has no request";
}

function* barProblems(svg, bars, { left, xOf }) {
  const visible = bars.filter(({ from_us, to_us }) => xOf(to_us) - Math.max(left, xOf(from_us)) > 2);
  const counted = inTimeOrder(visible)
    .flatMap(({ writes, reads }) => [writes, reads])
    .flatMap((counts) => RESULTS.filter((result) => counts[result]).map((result) => [result, counts[result]]));
  const segments = [...svg.querySelectorAll(".segment")];
  if (segments.length !== counted.length) yield "The bars have the wrong segments";
  for (const [i, [result, count]] of counted.entries()) {
    const hasRightText = ["", `${count}`, `${count} ${WORDS[result]}`].includes(segments[i]?.textContent.trim());
    if (!hasRightText || !segments[i].classList.contains(result)) yield `A bar has the wrong count: ${count} ${result}`;
  }
}

/** Return the rectangles of a path. */
function boxesOf(path) {
  const boxes = path.getAttribute("d").matchAll(/M(\S+) \S+?H([^v]+)v([^H]+)/g);
  return [...boxes].map(([, left, right, height]) => ({ left: +left, right: +right, height: +height }));
}

/** In the middle of each time without a change, each color has the share of a lane's height that its nodes have. */
function* laneProblems(svg, pieces, bars, { left, xOf }) {
  const lanes = [...svg.querySelectorAll(".lane")];
  const nodesOf = (lane) => lane.getAttribute("data-nodes").split(" ");
  const shown = new Set(lanes.flatMap(nodesOf));
  if (pieces.some(({ node, copy }) => copy !== "none" && !shown.has(node))) yield "A replica has no lane";

  const [inOrder, barsInOrder] = [pieces, bars].map(inTimeOrder);
  for (const lane of lanes) {
    const nodes = nodesOf(lane);
    const own = inOrder.filter(({ node }) => nodes.includes(node));
    const [empty, fresh, stale, faint, out] = [...lane.querySelectorAll("path")].map(boxesOf);
    const moments = [...own, ...bars].map(({ from_us }) => from_us).sort((a, b) => a - b);
    for (const [i, at_us] of moments.entries()) {
      const [from, to] = [Math.max(left, xOf(at_us)), xOf(moments[i + 1])];
      if (to - from < 3) continue;
      const x = (from + to) / 2;
      const heightOf = (boxes) => boxes.find((box) => box.left <= x && x <= box.right)?.height ?? 0;
      const percents = barsInOrder.findLast((bar) => bar.from_us <= at_us)?.stale_percent ?? {};
      const counts = { fresh: 0, stale: 0, faint: 0, out: 0 };
      for (const node of nodes) {
        const { status, copy } = own.findLast((piece) => piece.node === node && piece.from_us <= at_us) ?? {};
        const staleShare = { fresh: 0, stale: 1, varies: (percents[node] ?? 0) / 100 }[copy];
        if (status === "down" || status === "frozen") {
          counts.out += 1;
          counts.faint += staleShare ?? 0;
        } else if (staleShare !== undefined) {
          counts.stale += staleShare;
          counts.fresh += 1 - staleShare;
        }
      }
      for (const [name, boxes] of Object.entries({ fresh, stale, faint, out })) {
        const height = (empty[0].height * counts[name]) / nodes.length;
        if (Math.abs(heightOf(boxes) - height) > 0.11) yield `A lane has the wrong color: ${nodes} ${name} ${at_us}`;
      }
    }
  }
}

function* titleProblems(svg, phases, { width }) {
  const titles = [...svg.querySelectorAll("text.phase")];
  const numbers = titles.map((title) => numberOf(title, "data-phase"));
  const lastTwo = phases.toSorted((a, b) => a.number - b.number).slice(-2);
  if (lastTwo.some(({ number }) => !numbers.includes(number))) yield "One of the last two phases has no title";

  let freeFrom = 0;
  for (const [i, title] of titles.entries()) {
    const { writes, reads } = phases.find(({ number }) => number === numbers[i]);
    const [name, ...counts] = [...title.querySelectorAll("tspan")];
    const totals = RESULTS.map((result) => [result, writes[result] + reads[result]]).filter(([, count]) => count);
    const isRight = ([result, count], place) =>
      counts[place]?.classList.contains(result) &&
      [`${count}`, `${count} ${WORDS[result]}`].includes(counts[place].textContent);
    if (counts.length !== totals.length || !totals.every(isRight))
      yield `A title has wrong counts: ${title.textContent}`;

    const countsLength = counts.map((count) => count.textContent).join(" · ").length;
    const nameLength = name.textContent.length;
    const letters = counts[0]?.hasAttribute("dy") ? Math.max(nameLength, countsLength) : nameLength + countsLength;
    const x = numberOf(title, "x");
    if (x < freeFrom) yield `Two titles overlap: ${title.textContent}`;
    freeFrom = x + letters * LETTER * numberOf(title, "font-size");
    if (freeFrom > width) yield `A title leaves the drawing: ${title.textContent}`;
  }
}
