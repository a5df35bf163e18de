/**
 * Click through the essay until every clip of every figure has played. Runs in the page.
 * @param {object[]} endings grows with each clip, so that a caller can watch the progress
 * @returns {Promise<{ figure: string, clip: number, link: string, nodes: string[], caption: string, fits: boolean }[]>}
 */
export async function walk(endings = []) {
  const file = await (await fetch(document.getElementById("main").dataset.figures)).json();
  const recordings = { ...file, opening: JSON.parse(document.getElementById("boot").text).opening };
  const until = async (condition) => {
    while (!condition()) await new Promise((resolve) => setTimeout(resolve, 4));
  };
  // This is a day later for each frame, so every clip ends with its second one.
  let now_ms = 0;
  window.requestAnimationFrame = (draw) => {
    now_ms += 86_400_000;
    setTimeout(draw, 0, now_ms);
  };

  /** Make a move in a figure, and wait for the end of its clip. The move "" starts over. */
  const press = async (root, move) => {
    const link = root.querySelector(".figure-link");
    const sliders = [...root.querySelectorAll("input")];
    link.removeAttribute("href");
    if (sliders.length) {
      for (const [i, value] of move.split(" ").entries()) sliders[i].value = value;
      sliders[0].dispatchEvent(new Event("input", { bubbles: true }));
    } else root.querySelector(move ? `[data-move="${move}"], [data-switch="${move}"]` : ".figure-again").click();
    await until(() => root.ariaBusy === "false" && link.href);
  };

  /** Return the moves that lead to each clip. The clips of one move take turns. */
  const pathsTo = (clips) => {
    const paths = new Map([[0, []]]);
    for (const [from, path] of paths)
      for (const [move, turns] of Object.entries(clips[from].next))
        for (const [turn, clip] of turns.entries())
          if (!paths.has(clip)) paths.set(clip, [...path, ...Array(turn + 1).fill(move)]);
    return paths;
  };

  /** Make the moves of a path. Start over, unless it continues the previous one. */
  const follow = async (root, path, previousPath) => {
    const continues = previousPath.every((move, i) => move === path[i]);
    if (!continues && !root.querySelector(".figure-again").hidden) await press(root, "");
    for (const move of continues ? path.slice(previousPath.length) : path) await press(root, move);
  };

  const readFigure = (root) => {
    const edge = root.getBoundingClientRect();
    const caption = root.querySelector(".caption");
    const parts = [...root.querySelectorAll(".caption-text, button:not([hidden]), a, input")];
    const boxes = parts.map((part) => part.getBoundingClientRect());
    const isInside = ({ left, right, bottom }) => left >= edge.left && right <= edge.right && bottom <= edge.bottom;
    return {
      link: root.querySelector(".figure-link").href,
      nodes: [...root.querySelectorAll("g.node")].map(
        (node) => `${node.dataset.status} ${node.querySelector(".value").dataset.value} v${node.dataset.version}`,
      ),
      caption: caption.textContent,
      fits: boxes.every(isInside) && boxes[0].height <= caption.clientHeight,
    };
  };

  for (const [figure, { clips }] of Object.entries(recordings)) {
    const root = document.querySelector(`[data-figure=${figure}]`);
    root.scrollIntoView({ behavior: "instant" });
    await until(() => root.querySelector("g.node") && root.querySelector(".figure-link").href);
    let previousPath = [];
    for (const [clip, path] of pathsTo(clips)) {
      await follow(root, path, previousPath);
      previousPath = path;
      if (root.dataset.clip !== String(clip)) throw new Error(`${figure}: ${path} played clip ${root.dataset.clip}`);
      endings.push({ figure, clip, ...readFigure(root) });
    }
  }
  return endings;
}
