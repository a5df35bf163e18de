/** The part of the monkey (monkey.py) that runs in the page. All input comes from the browser. */
{
  const CONTROLS = `a[href], button, input, select, textarea, summary, [tabindex], [role=switch], [role=button],
    [data-switch], g.node, g.client, g.message, .stage > svg, .spacetime svg`;
  /** Signs of a missing value. */
  const MISSING = /\b(undefined|NaN|null|Infinity)\b|\[object /;
  /** A placeholder, the code of a text, or an identifier. */
  const CODE = /\{[a-z_]{3,}\}|\b[a-z]{3,}\.[a-z_]{3,}\b|\b[a-z]+_[a-z_]+\b/;
  /** Addresses and the names of files look like codes. */
  const ADDRESS = /\S*:\/\/\S*|\S*\.(org|com|json|html|csv|svg|png|gif|yaml)\b\S*/g;
  /** The values of our examples, also in Spanish. */
  const VALUES = `apple berry cherry cocoa eggs fig grape kiwi lemon mango milk peach pear plum
    cacao cereza ciruela durazno higo huevos leche manzana mora pera uva`.split(/\s+/);
  /** A set with one of them looks like a code, too. So do an option of Cassandra, and the console's table. */
  const INTENDED = new RegExp(`\\{(${VALUES.join("|")})\\}|gc_grace_seconds|shop\\.orders`, "g");
  /** A fix for a real database sets an option by its own name (webapp/guarantees/remedies.py). */
  const DATABASE_FIX = /\b(n_val|read_repair|replication_factor|tombstone_gc) = /g;
  /** A console's replies have Cassandra's identifiers, also when they're announced. */
  const WITH_CODE = "code, pre, textarea, body:has(.console) #announcer";
  const SPOKEN = ["aria-label", "aria-valuetext", "title", "placeholder"];

  const isShown = (element) => element.checkVisibility({ visibilityProperty: true });
  const withoutIntendedCode = (text) => text.replace(ADDRESS, "").replace(INTENDED, "").replace(DATABASE_FIX, "");
  const pause = (ms) => new Promise((done) => setTimeout(done, ms));

  // Drawing takes most of the time. So the page draws when the monkey looks, and otherwise seldom.
  const FRAME_MS = 400;
  const requestFrame = requestAnimationFrame.bind(window);
  const waiting = [];
  let frameTimer = 0;
  function drawFrame() {
    clearTimeout(frameTimer);
    for (const draw of waiting.splice(0)) requestFrame(draw);
    return new Promise(requestFrame);
  }
  window.requestAnimationFrame = (draw) => {
    if (waiting.push(draw) === 1) frameTimer = setTimeout(drawFrame, FRAME_MS);
  };
  // This replaces what virtual_time.py does for other tests.
  window.drawsLessOften = true;

  /** Return the texts on the screen that no person should see. */
  function rawTexts() {
    const found = [];
    const check = (text, element) => {
      const looksLikeCode = CODE.test(text) && CODE.test(withoutIntendedCode(text));
      const hasCode = looksLikeCode && !element.closest(WITH_CODE);
      if ((hasCode || MISSING.test(text)) && isShown(element))
        found.push(`"${text.trim().slice(0, 200)}" in ${nameOf(element)}`);
    };
    const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const { data, parentElement } = texts.currentNode;
      if (isShown(parentElement)) check(data, parentElement);
    }
    for (const name of SPOKEN)
      for (const element of document.querySelectorAll(`[${name}]`)) check(element.getAttribute(name), element);
    return found;
  }

  /** Return a name that's the same for all controls that do the same, such as the switches of all nodes. */
  function nameOf(element) {
    if (element.id) return `#${element.id}`.replace(/\d+/g, "0");
    const label = element instanceof SVGElement ? "" : (element.ariaLabel ?? element.textContent);
    const words = (label || element.name || "").trim().replace(/\s+/g, " ").slice(0, 24);
    const kind = [element.localName, element.classList[0]].filter(Boolean).join(".");
    return `#${element.closest("[id]")?.id ?? ""} ${kind} ${words}`.replace(/\d+/g, "0").trim();
  }

  function kindOf(element) {
    if (element.matches("select")) return "select";
    if (element.matches("input[type=range]")) return "slider";
    if (element.matches("[role=switch], [data-switch], [type=checkbox], [type=radio]")) return "switch";
    if (element.matches("input, textarea")) return "field";
    if (element.matches("svg")) return "drawing";
    if (element.matches("g.node, g.client, g.message")) return element.classList[0];
    return { a: "link", summary: "details" }[element.localName] ?? "button";
  }

  /** Return the controls that a person could use now. Links must lead to a path that matches `paths`. */
  function usableControls(paths) {
    const leaves = (link) => link.origin !== location.origin || !new RegExp(paths).test(link.pathname);
    const root = [...document.querySelectorAll("dialog:modal")].at(-1) ?? document;
    return [...root.querySelectorAll(CONTROLS)].filter(
      (element) =>
        isShown(element) &&
        !element.matches(":disabled, [inert], [inert] *, [type=file]") &&
        !(element instanceof HTMLAnchorElement && leaves(element)),
    );
  }

  /** An assignment's questions, a lecture's summary, and a lesson's preparation have a stage, but no room. */
  const WITHOUT_ROOM = /\/(questions|lectures|teach\/[^/]+\/lessons)\//;

  /** Return why the page doesn't reach its room, or "" if it does. */
  async function connectionFault() {
    if (!document.querySelector(".stage") || WITHOUT_ROOM.test(location.pathname)) return "";
    const { connection, joined, classroom } = window.quorumscope ?? {};
    if (!connection?.socket.connected) return "it doesn't connect";
    // The server answers in order, so it has then also answered the press.
    const answer = await connection.socket
      .timeout(5000)
      .emitWithAck("branches", {})
      .catch(() => null);
    if (!answer) return "its requests get no answer";
    // A class that isn't live has no room.
    if (classroom && !connection.room) return "";
    if (joined && answer.error?.code === "not_in_a_room") return "it doesn't return to its room";
    return document.documentElement.dataset.connection === "up" ? "" : "its controls stay off";
  }

  let controls = [];

  window.monkey = {
    /** Wait until the page works and has drawn, and describe it. `stuck` says what still fails after `within_ms`. */
    async look({ paths, isOnline, within_ms }) {
      if (!new RegExp(paths).test(location.pathname)) return JSON.stringify({ isAway: true });
      const end_ms = performance.now() + within_ms;
      for (;;) {
        let stuck = document.readyState === "complete" ? "" : "it doesn't load";
        if (isOnline) stuck ||= await connectionFault();
        await drawFrame();
        controls = usableControls(paths);
        if (!controls.length) stuck ||= "it has no usable control";
        if (!stuck || performance.now() > end_ms) {
          const described = controls.map((control) => [nameOf(control), kindOf(control), control.matches(".primary")]);
          // Playwright takes much longer to pass on many small values.
          return JSON.stringify({ stuck, isAway: false, raw: rawTexts(), controls: described });
        }
        await pause(50);
      }
    },

    /** Scroll to a control of the last look, and return a point on it. null: it's gone, or something covers it. */
    pointOn([index, across, down]) {
      const control = controls[index];
      if (!control?.isConnected) return null;
      control.scrollIntoView({ block: "nearest", inline: "nearest", behavior: "instant" });
      const { left, top, width, height } = control.getBoundingClientRect();
      const points = [
        [left + width * across, top + height * down],
        [left + width / 2, top + height / 2],
      ];
      const isHit = ([x, y]) => {
        const hit = document.elementFromPoint(x, y);
        // The stage finds the message that's near a click.
        if (control.matches("g.message")) return control.ownerSVGElement.contains(hit);
        return control.contains(hit) || hit?.closest("label")?.control === control;
      };
      return points.find(isHit) ?? null;
    },

    /** Send a command that changes nothing, as the page's controls do. Return true if it gets through. */
    async sendsCommand() {
      const { connection, joined, playhead, classroom } = window.quorumscope ?? {};
      if (!joined || (classroom && !connection.room)) return true;
      const answer = await connection.command({ type: "set_speed", speed: playhead.pace.speed });
      // A class may refuse it, such as from a student who's watching.
      return answer !== null && (!answer.error || (!!classroom && answer.error.code !== "not_in_a_room"));
    },
  };
}
