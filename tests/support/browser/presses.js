/** The part of presses.py that runs in the page: it finds controls, and describes what can be seen. */
{
  const CONTROLS = "button, summary, select, textarea, input, [role=switch]";
  /** Every command moves the clock and adds a mark to the slider, even one without an effect. */
  const UNCOUNTED = ".clock, .marks *, .unseen, #announcer";
  /** These lists only show their own choice. It applies to the next press of another control. */
  const OPTIONS = "#inspector select";
  /** How long a press may take to show something. Only a dead control takes this long. */
  const WITHIN_MS = 3000;
  /** Playwright doesn't limit how long a script waits. */
  const TIMEOUT_MS = 60_000;

  const app = () => window.quorumscope;
  const frame = () => new Promise((done) => setTimeout(done, 20));
  const isShown = (element) => element.checkVisibility({ visibilityProperty: true });

  /** Wait until a condition holds, or fail with what was expected. */
  async function until(expected, holds) {
    for (const late_ms = performance.now() + TIMEOUT_MS; !(await holds()); await frame())
      if (performance.now() > late_ms) throw new Error(`Timed out: ${expected}.`);
  }

  /** Describe the page. The focus and the value of a field don't count, because the browser changes those itself. */
  function look() {
    // The parts would take turns, one in each frame.
    do {
      app().drawnAt.clear();
      app().draw();
    } while (app().due.size > 0 && !app().playhead.isMoving);
    document.activeElement?.blur();
    for (const animation of document.getAnimations()) {
      if (animation.effect.getComputedTiming().endTime < Infinity) animation.finish();
      else animation.pause();
    }
    // In a presentation, the controls would fade.
    dispatchEvent(new Event("pointermove"));
    const parts = [...document.querySelectorAll("body *")].filter((part) => isShown(part) && !part.matches(UNCOUNTED));
    const describe = (part) => {
      const { x, y, width, height } = part.getBoundingClientRect();
      const { color, backgroundColor, fill, stroke } = getComputedStyle(part);
      const text = [...part.childNodes].map((node) => (node instanceof Text ? node.data : "")).join("");
      return JSON.stringify([
        part.localName,
        text,
        [x, y, width, height].map(Math.round),
        color,
        backgroundColor,
        fill,
        stroke,
      ]);
    };
    return parts.map(describe).join("\n");
  }

  async function pause() {
    if (app().playhead.pace.running) await app().connection.command({ type: "pause" });
  }

  /** Wait until nothing changes anymore, and return the look. */
  async function still() {
    let latest = "";
    await until("the page should stop changing", async () => {
      // “Let it run” starts the clock with a second command, which can arrive after its first effect.
      await pause();
      const previous = latest;
      latest = look();
      return latest === previous;
    });
    return latest;
  }

  /** A name that stays when the page is drawn again. The same control of another node or client has the same one. */
  function nameOf(control) {
    const { id, name, value, dataset, type, ariaLabel } = control;
    // One entry stands for its list.
    const list = control.closest("#log-lines, #operations, #staleness-map");
    if (list) return `${control.localName} in ${list.id}`;
    if (type === "radio") return `${name}=${value}`;
    const text = (control.querySelector("h2") ?? control).textContent.trim();
    const words = id || dataset.action || dataset.do || ariaLabel || text || control.labels?.[0]?.textContent;
    const full = `${control.localName} ${words || control.className}`;
    return full.replace(/\s+/g, " ").replace(/\bn\d+|Ada|Ben|Cleo|: .*/g, "…");
  }

  /** Return the controls that can be pressed. An option that's already chosen has nothing to do. */
  function controlsIn(scope) {
    const isChosen = ":is([type=radio]:checked, :is(.segments, .speed) > [aria-pressed=true])";
    return [...document.querySelectorAll(`:is(${scope}) :is(${CONTROLS})`)].filter(
      (control) => isShown(control) && !control.matches(`:disabled, [aria-disabled=true], ${isChosen}, ${OPTIONS}`),
    );
  }

  /** Close what a press has opened, and stop what it has started. */
  async function tidy() {
    // A search ends with a dialog.
    await until("nothing should be busy", () => !document.querySelector("[aria-busy=true]"));
    for (const dialog of document.querySelectorAll("dialog[open]")) dialog.close();
    for (const popover of document.querySelectorAll(":popover-open")) popover.hidePopover();
    for (const menu of document.querySelectorAll("details.pop[open], #history")) menu.open = false;
    document.querySelector("[data-pane=menu] .frame-opener")?.click();
    document.getElementById("toasts").replaceChildren();
    app().selection.clear();
    app().playhead.goLive();
    document.dispatchEvent(new CustomEvent("view", { detail: "stage" }));
    await pause();
  }

  /** Open the rows, the card, and the other things that a place needs. */
  async function enter({ opens, thing }) {
    for (const selector of opens) {
      const opener = document.querySelector(selector);
      if (opener.ariaExpanded === "true" || opener.parentElement.open) continue;
      opener.click();
      // A row scrolls into view in the next frame.
      await new Promise(requestAnimationFrame);
    }
    if (!thing) return;
    const [kind, id = app().timeline.inFlight(app().view.at_us).at(-1)?.[0]] = thing;
    app().selection.select(kind, id);
    const card = document.getElementById("inspector");
    await until(`the card of ${kind} ${id} should open`, () => {
      if (card.hidden) look();
      return !card.hidden;
    });
    for (const details of card.querySelectorAll("details")) details.open = true;
  }

  /** The looks that don't count as an effect. */
  let before = [];

  window.presses = {
    tidy,

    async list(place) {
      await tidy();
      await enter(place);
      await still();
      return [...new Set(controlsIn(place.scope).map(nameOf))];
    },

    /** Return a control, if it's still there. In a new run, it may take a moment. */
    async find(place, name, isNewRun) {
      await tidy();
      // A card closes after most of its actions. That alone isn't an effect.
      before = place.thing && name !== "button inspector-close" ? [await still()] : [];
      await enter(place);
      const named = () => controlsIn(place.scope).find((control) => nameOf(control) === name);
      // A row that was closed still has the entries of the run before, until it's drawn again.
      if (place.thing || place.opens.length > 0 || !named()) await still();
      for (const late_ms = performance.now() + WITHIN_MS; isNewRun && !named() && performance.now() < late_ms;)
        await still();
      return named() ?? null;
    },

    /** Remember the look before a press, and return where to press. null: the control is covered. */
    async remember(control) {
      // A group explains the setting that had the focus last.
      control.focus({ preventScroll: true });
      control.scrollIntoView({ block: "nearest" });
      before.push(await still());
      const { x, y, width, height } = control.getBoundingClientRect();
      // The middle of a row can have its own button.
      const point = [x + Math.min(16, width / 2), y + height / 2];
      return control.contains(document.elementFromPoint(...point)) ? point : null;
    },

    /** Describe the first things that get a new look; null: none does in time. */
    async changes() {
      for (const late_ms = performance.now() + WITHIN_MS; performance.now() < late_ms; await frame()) {
        if (before.includes(look())) continue;
        // A card that closes passes through other looks.
        const now = app().playhead.pace.running ? look() : await still();
        if (before.includes(now)) continue;
        const old = new Set(before[0].split("\n"));
        return now
          .split("\n")
          .filter((line) => !old.has(line))
          .slice(0, 2)
          .join(" ");
      }
      return null;
    },
  };
}
