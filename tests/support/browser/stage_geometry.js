/** Measure what the stage draws, in the browser. This runs in the page. */

/** Return the page's stage, and a function that draws a moment of a run on it. @param {object[]} changes */
async function stageFor(changes) {
  const entry = document.querySelector("script[type=module][src*='/js/']").src;
  const [{ Timeline }, { sceneAt }, { useProtocols }] = await Promise.all(
    ["model/timeline", "model/scene", "lib/protocols"].map((name) => import(new URL(`../../../js/${name}.js`, entry))),
  );
  // The page runs from a bundle, so these modules are separate copies, which don't know the protocols yet.
  useProtocols(JSON.parse(document.getElementById("boot").text).protocols);
  const { parts, selection, mode } = window.quorumscope;
  const { first: stage } = parts.find((part) => part.first);
  const timeline = new Timeline();
  timeline.append(changes);
  const drawAt = (at_us) => {
    const shown = { scene: sceneAt(timeline, at_us, "x"), timeline, at_us, isMoving: false, selection, mode };
    stage.draw(shown);
    stage.move(shown);
    for (const animation of document.getAnimations()) animation.finish();
  };
  return { stage, timeline, drawAt };
}

/** Return points along a path, in the window. @param {SVGPathElement} path @param {number} step */
function pointsOn(path, step = 4) {
  const matrix = path.getScreenCTM();
  return Array.from({ length: path.getTotalLength() / step }, (_, i) =>
    path.getPointAtLength(step * i).matrixTransform(matrix),
  );
}

/**
 * Count what makes messages hard to follow, per message and moment. One is astray if it lies on another one's path.
 * @param {{ changes: object[], moments: number[] }} run
 */
export async function flightsOf({ changes, moments }) {
  const { stage, timeline, drawAt } = await stageFor(changes);
  const counts = { messages: 0, astray: 0, hidden: 0, pathless: 0, versionless: 0 };
  const known = new Map();
  const pointsOf = (path) => {
    const d = path.getAttribute("d");
    if (!known.has(d)) known.set(d, pointsOn(path, 10));
    return known.get(d);
  };
  for (const at_us of moments) {
    drawAt(at_us);
    const groups = [...stage.svg.querySelectorAll("[data-path]")];
    const paths = groups.map((group) => [group.dataset.path, pointsOf(group.querySelector(".ahead"))]);
    for (const [id, { type, count }] of timeline.inFlight(at_us)) {
      const body = stage.svg.querySelector(`[data-message=${id}] > g`);
      const { left, right, top, bottom, width } = body?.getBoundingClientRect() ?? {};
      const isInside = ({ x, y }) => x > left && x < right && y > top && y < bottom;
      counts.messages += 1;
      counts.hidden += !width;
      counts.astray += paths.some(([owner, points]) => owner !== id && points.some(isInside));
      counts.pathless += !paths.some(([owner]) => owner === id);
      counts.versionless += (type === "put_request" || count > 0) && !/v\d/.test(body?.textContent);
    }
  }
  const told = [...stage.svg.querySelectorAll("[data-told]")].map(({ dataset }) => dataset.told);
  return { ...counts, told };
}

/** Return what overlaps. @param {{ changes: object[], moments: number[] }} run */
export async function flawsOf({ changes, moments }) {
  const { stage, drawAt } = await stageFor(changes);
  // Crowded arches show a value by its shape. There, only a message that carries none may be a plain bead.
  // On a small stage, an acknowledgment is a check mark.
  const LABELED = `.message[data-look=words],
    .message[data-band=arches][data-look=bead]:has(.shape, .icon, [data-color=none]),
    svg:not([data-density=roomy]) .message[data-type=put_ack][data-look=bead]:has(.icon)`;
  /** Each flaw, and the last moment that has it. */
  const flaws = new Map();
  const counts = { paths: 0, labels: 0, messages: 0, labeled: 0 };
  const overlap = (a, b) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > 0.5 &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 0.5;
  // Boxes are compared millions of times, and each look at a DOMRect is a call into the browser.
  const boxOf = (element) => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    return { left, right, top, bottom };
  };
  const all = (selector) =>
    [...stage.box.querySelectorAll(selector)]
      .filter((element) => getComputedStyle(element).visibility === "visible")
      .map((element) => ({ element, box: boxOf(element) }))
      .filter(({ box }) => box.right > box.left || box.bottom > box.top);
  const isIn = ({ x, y }, box) => x > box.left - 1 && x < box.right + 1 && y > box.top + 0.5 && y < box.bottom - 0.5;
  // The nodes of a rumor are round.
  const isDisc = ({ element }) => element.tagName === "circle";
  const distanceTo = ({ box }, { x, y }) => Math.hypot(x - (box.left + box.right) / 2, y - (box.top + box.bottom) / 2);
  const radiusOf = ({ box }) => (box.right - box.left) / 2;
  const covers = (thing, point) =>
    isDisc(thing) ? distanceTo(thing, point) < radiusOf(thing) - 0.5 : isIn(point, thing.box);
  const touch = (a, b) => {
    if (!overlap(a.box, b.box) || !isDisc(a)) return overlap(a.box, b.box);
    const { left, right, top, bottom } = b.box;
    if (isDisc(b)) return distanceTo(a, { x: (left + right) / 2, y: (top + bottom) / 2 }) < radiusOf(a) + radiusOf(b);
    const [x, y] = [a.box.left + radiusOf(a), a.box.top + radiusOf(a)];
    return covers(a, { x: Math.min(Math.max(x, left), right), y: Math.min(Math.max(y, top), bottom) });
  };
  const nameOf = ({ element }) => element.textContent.trim() || element.getAttribute("aria-label") || "a path";

  function* labelFlaws(labels) {
    const edge = stage.svg.getBoundingClientRect();
    for (const [i, label] of labels.entries()) {
      const { left, right, top, bottom } = label.box;
      if (left < edge.left || right > edge.right || top < edge.top || bottom > edge.bottom)
        yield `${nameOf(label)} leaves the stage`;
      const size = parseFloat(getComputedStyle(label.element).fontSize) * stage.times;
      if (size < 10.95) yield `${nameOf(label)} has only ${size} px`;
      const card = label.element.closest("g.node, g.client");
      const body = card?.querySelector(".body").getBoundingClientRect();
      if (body && (left < body.left || right > body.right || bottom > body.bottom))
        yield `${nameOf(label)} leaves its card`;
      const overlapping = labels.slice(i + 1).filter((other) => overlap(label.box, other.box));
      for (const other of overlapping) yield `${nameOf(label)} overlaps ${nameOf(other)}`;
    }
  }

  /** No path or message touches a node, a card, or a label. */
  function* pathFlaws(paths, bodies, labels) {
    // Messages and the tags of links and trails are on paths.
    const obstacles = [
      ...bodies,
      ...labels.filter(({ element }) => !element.closest(".message, .link-mark, .trail-tag")),
    ];
    for (const { element, box } of [...paths, ...all(".message .halo ~ *")]) {
      // A straight path has a box without width.
      const wider = { ...box, left: box.left - 1, right: box.right + 1 };
      let touched = obstacles.filter((obstacle) => touch(obstacle, { element, box: wider }));
      if (touched.length && !element.closest(".message")) {
        const points = pointsOn(element);
        touched = touched.filter((obstacle) => points.some((point) => covers(obstacle, point)));
      }
      for (const obstacle of touched) yield `a path touches ${nameOf(obstacle)}`;
    }
  }

  function* cardFlaws(bodies) {
    for (const [i, body] of bodies.entries())
      if (bodies.slice(i + 1).some((other) => touch(body, other))) yield "two cards overlap";
  }

  /** An area covers exactly the nodes of its quorum. */
  function* areaFlaws() {
    for (const area of stage.box.querySelectorAll(".area"))
      for (const node of stage.box.querySelectorAll("g.node")) {
        const { x, y, width, height } = node.querySelector(".body").getBBox();
        const probes = [0, 0.5, 1].map((share) => new DOMPoint(x + width * share, y + height / 2));
        const isMember = area.dataset.nodes.split(" ").includes(node.dataset.node);
        if (probes.some((point) => area.firstElementChild.isPointInFill(point) !== isMember))
          yield `the ${area.dataset.kind} quorum is wrong about ${node.dataset.node}`;
      }
  }

  for (const at_us of moments) {
    drawAt(at_us);
    const bodies = all(":is(.node, .client) > .body");
    // A socket's button is only a frame around it. What's visible is the socket's own text.
    const labels = all("text, button:not(.node-button), .node-button:not(.socket-button) > span");
    const paths = all(".wire, .idle path");
    for (const flaw of [
      ...labelFlaws(labels),
      ...pathFlaws(paths, bodies, labels),
      ...cardFlaws(bodies),
      ...areaFlaws(),
    ])
      flaws.set(flaw, at_us);
    counts.messages += stage.box.querySelectorAll(".message:not([data-look=stopped])").length;
    counts.labeled += stage.box.querySelectorAll(LABELED).length;
    counts.paths += paths.length;
    counts.labels += labels.length;
  }
  return { flaws: [...flaws].map(([flaw, at_us]) => `${at_us} µs: ${flaw}`), ...counts };
}
