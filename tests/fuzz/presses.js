/** The part of presses.py that runs in the page: it finds controls, and describes what can be seen. */
{
  const CONTROLS = "button, summary, select, textarea, input, [role=switch]";
  /** Every command moves the clock and adds a mark to the slider, even one without an effect. */
  const UNCOUNTED = ".clock, .marks *, .unseen, #announcer";
  /** These lists only show their own choice. It applies to the next press of another control. */
  const OPTIONS = "#inspector select";
  /** How long a press may take to show something. Only a dead control takes this long. */
  const WITHIN_MS = 3000;
  /** Long enough for anything that ticks each second. */
  const REHEARSAL_MS = 1100;
  const LOOK_EVERY_MS = 50;
  /** Playwright doesn't limit how long a script waits. */
  const TIMEOUT_MS = 60_000;

  const app = () => window.quorumscope;
  const realTimeout = setTimeout.bind(window);
  const frame = () => new Promise((done) => realTimeout(done, LOOK_EVERY_MS));
  const isShown = (element) => element.checkVisibility({ visibilityProperty: true });

  /** Wait until a condition holds, or fail with what was expected. */
  async function until(expected, holds) {
    for (const late_ms = performance.now() + TIMEOUT_MS; !(await holds()); await frame())
      if (performance.now() > late_ms) throw new Error(`Timed out: ${expected}.`);
  }

  /** A name for an element that stays when the page is drawn again. */
  function pathOf(part) {
    if (part.id || part === document.body) return `${part.localName}#${part.id}`;
    const siblings = [...part.parentElement.children].filter(({ localName }) => localName === part.localName);
    return `${pathOf(part.parentElement)} > ${part.localName} ${siblings.indexOf(part)}`;
  }

  /**
   * Return the features of the page, such as an element's text, by name. The focus and the value of a field don't
   * count, because the browser changes those itself.
   */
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
    const features = new Map();
    for (const part of parts) {
      const path = pathOf(part);
      const { x, y, width, height } = part.getBoundingClientRect();
      const { color, backgroundColor, fill, stroke } = getComputedStyle(part);
      const text = [...part.childNodes].map((node) => (node instanceof Text ? node.data : "")).join("");
      features.set(`the text of ${path}`, text);
      features.set(`the box of ${path}`, [x, y, width, height].map(Math.round).join());
      features.set(`the colors of ${path}`, [color, backgroundColor, fill, stroke].join());
    }
    return features;
  }

  /** The names of the features that have changed without the press. */
  const restless = new Set();

  /** Return the names of the other features that differ between two looks. */
  function differences(earlier, later) {
    const names = new Set([...earlier.keys(), ...later.keys()]);
    return [...names].filter((name) => earlier.get(name) !== later.get(name) && !restless.has(name));
  }

  function noteRestless(earlier, later) {
    for (const name of differences(earlier, later)) restless.add(name);
  }

  /** When the press that's in progress began, or null. */
  let pressed_ms = null;

  // A timer from before a press would have fired anyway, however long it was set for.
  for (const name of ["setTimeout", "setInterval"]) {
    const setTimer = window[name].bind(window);
    window[name] = (callback, delay_ms, ...values) => {
      const set_ms = performance.now();
      return setTimer(() => {
        const earlier = pressed_ms !== null && set_ms < pressed_ms ? look() : null;
        callback(...values);
        if (earlier) noteRestless(earlier, look());
      }, delay_ms);
    };
  }

  async function pause() {
    if (app().playhead.pace.running) await app().connection.command({ type: "pause" });
  }

  /** Pause the cluster, and return the look once it stays. If it never does, a rehearsal finds what's restless. */
  async function still() {
    let latest = new Map();
    for (const late_ms = performance.now() + WITHIN_MS; performance.now() < late_ms; await frame()) {
      // “Let it run” starts the clock with a second command, which can arrive after its first effect.
      await pause();
      const previous = latest;
      latest = look();
      if (differences(previous, latest).length === 0) break;
    }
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
  let beforeRehearsal;

  function swallow(event) {
    event.preventDefault();
    event.stopImmediatePropagation();
  }

  window.presses = {
    tidy,

    async list(place) {
      await tidy();
      await enter(place);
      await still();
      return [...new Set(controlsIn(place.scope).map(nameOf))];
    },

    /** Return a control, if it's there. In a new run, it may take a moment. */
    async find(place, name) {
      restless.clear();
      await tidy();
      // A card closes after most of its actions. That alone isn't an effect.
      before = place.thing && name !== "button inspector-close" ? [await still()] : [];
      await enter(place);
      const named = () => controlsIn(place.scope).find((control) => nameOf(control) === name);
      // A row that was closed still has the entries of the run before, until it's drawn again.
      if (place.thing || place.opens.length > 0 || !named()) await still();
      for (const late_ms = performance.now() + WITHIN_MS; !named() && performance.now() < late_ms;) await still();
      return named() ?? null;
    },

    /** Add a button that does nothing but count its clicks. */
    plant() {
      const button = Object.assign(document.createElement("button"), { id: "dead", innerText: "Dead", clicks: 0 });
      button.onclick = () => (button.clicks += 1);
      const box = Object.assign(document.createElement("div"), { id: "planted" });
      Object.assign(box.style, { position: "fixed", top: "50%", left: "50%", zIndex: 1000 });
      box.append(button);
      document.body.append(box);
      return button;
    },

    /** Keep clicks from the page, and return where to press. null: the control is covered. */
    async beginRehearsal(control) {
      // A group explains the setting that had the focus last.
      control.focus({ preventScroll: true });
      control.scrollIntoView({ block: "nearest" });
      beforeRehearsal = await still();
      addEventListener("click", swallow, true);
      const { x, y, width, height } = control.getBoundingClientRect();
      // The middle of a row can have its own button.
      const point = [x + Math.min(16, width / 2), y + height / 2];
      return control.contains(document.elementFromPoint(...point)) ? point : null;
    },

    /** Note what changes anyway, and remember the look before the press. */
    async endRehearsal() {
      removeEventListener("click", swallow, true);
      for (const late_ms = performance.now() + REHEARSAL_MS; performance.now() < late_ms; await frame())
        noteRestless(beforeRehearsal, look());
      if (app().playhead.pace.running) throw new Error("The cluster should be paused before a press.");
      before.push(look());
      pressed_ms = performance.now();
    },

    /** Name the first features that the press has changed; null: none has in time. */
    async effect() {
      const isNew = (now) => before.every((earlier) => differences(earlier, now).length > 0);
      try {
        for (const late_ms = performance.now() + WITHIN_MS; performance.now() < late_ms; await frame()) {
          if (!isNew(look())) continue;
          // A card that closes passes through other looks.
          const now = app().playhead.pace.running ? look() : await still();
          if (isNew(now)) return differences(before[0], now).slice(0, 2).join(", and ");
        }
        return null;
      } finally {
        pressed_ms = null;
      }
    },
  };
}
