/**
 * How the teacher runs the class: its name and code in the header, and a card that sets what students do, whether
 * they're paused, and what the projector shows.
 *
 * @import { App } from "../app.js"
 * @import { ClassView } from "../protocol.js"
 * @import { Classroom } from "./classroom.js"
 * @import { Prompt } from "./prompt.js"
 */
import { closePops } from "../lib/dialogs.js";
import { byId, options, setText, toast } from "../lib/dom.js";
import { withCurrentLanguage } from "../lib/http.js";
import { t } from "../lib/words.js";
import { forgetKey, keyTo } from "./access_tokens.js";
import { askForNewCode } from "./new_code.js";

/** @param {App} app @param {Classroom} classroom @param {Prompt} prompt */
export function startControls(app, classroom, prompt) {
  startHeader(app, classroom, prompt);
  new ModeCard(app, classroom);
  byId("class-say", HTMLButtonElement).addEventListener("click", () => prompt.write(null));
  const newCode = /** @type {NodeListOf<HTMLButtonElement>} */ (document.querySelectorAll("[data-new-code]"));
  for (const button of newCode) button.addEventListener("click", () => askForNewCode(classroom, prompt));
  classroom.on(["class"], () => {
    for (const button of newCode) button.hidden = classroom.seen?.ended === true;
  });
  const end = byId("class-end", HTMLButtonElement);
  end.addEventListener("click", () => {
    closePops();
    prompt.ask({
      title: t("classroom.end_title"),
      hint: t("classroom.end_hint"),
      go: t("classroom.end_go"),
      command: () => ({ type: "end" }),
    });
  });
  classroom.on(
    ["class", "seat"],
    () => (end.hidden = classroom.seat?.role !== "owner" || classroom.seen?.ended !== false),
  );
  byId("class-out", HTMLDialogElement).addEventListener("cancel", (event) => event.preventDefault());
  classroom.on(["out"], () => leave(classroom));
}

/** The access token is no longer valid. @param {Classroom} classroom */
function leave({ id, key, out }) {
  forgetKey(id, key);
  // This browser has another access token, which may still work.
  if (keyTo(id, ["owner", "assistant"])) {
    location.reload();
    return;
  }
  for (const open of document.querySelectorAll("dialog")) open.close();
  setText(byId("out-why", HTMLElement), out?.sentence ?? "");
  byId("class-out", HTMLDialogElement).showModal();
}

/** @param {App} app @param {Classroom} classroom @param {Prompt} prompt */
function startHeader(app, classroom, prompt) {
  const title = byId("class-title", HTMLButtonElement);
  const openRename = byId("open-rename-class", HTMLButtonElement);
  /** Members with a raised hand in the previous roster; null: there was none yet. @type {Set<string> | null} */
  let raised = null;
  const rename = () => {
    closePops();
    prompt.ask({
      title: t("classroom.rename"),
      hint: "",
      field: { label: t("classroom.name"), value: classroom.seen?.title ?? "", max: app.boot.limits?.title ?? 0 },
      go: t("classroom.save"),
      command: (typed) => ({ type: "title", title: typed }),
    });
  };
  for (const button of [title, openRename]) button.addEventListener("click", rename);
  for (const link of /** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll("[data-report]")))
    link.href = withCurrentLanguage(`teach/${classroom.id}/report`);

  classroom.on(["class", "roster"], () => {
    const { seen, rows } = classroom;
    if (!seen) return;
    const { here, ended } = seen;
    setText(title, seen.title);
    title.disabled = openRename.hidden = ended;
    document.title = `${seen.title} · ${t("app.name")}`;
    const code = byId("class-code", HTMLButtonElement);
    setText(code, seen.code);
    code.setAttribute("aria-label", `${seen.code}: ${t("classroom.invite")}`);
    code.hidden = seen.code === "";
    const hands = rows.filter(({ hand }) => hand !== null).length;
    setText(byId("class-here", HTMLElement), t("classroom.here", {}, here));
    setText(byId("class-hands-count", HTMLElement), String(hands));
    byId("class-hands", HTMLElement).hidden = hands === 0;
    byId("class-people", HTMLElement).setAttribute(
      "aria-label",
      hands ? t("classroom.people_hands", { here }, hands) : t("classroom.people", {}, here),
    );
  });
  // Announce each raised hand once.
  classroom.on(["roster"], () => {
    const rows = classroom.rows.filter(({ hand }) => hand !== null);
    const news = rows.filter(({ id }) => raised && !raised.has(id));
    raised = new Set(rows.map(({ id }) => id));
    if (news.length)
      setText(byId("class-said", HTMLElement), news.map(({ name }) => t("classroom.hand_rose", { name })).join(" "));
  });
}

/** A mode's options apply only when the teacher starts it. Then all students switch together. */
class ModeCard {
  /** @param {App} app @param {Classroom} classroom */
  constructor(app, classroom) {
    this.classroom = classroom;
    this.modes = /** @type {HTMLButtonElement[]} */ ([...byId("class-mode", HTMLElement).querySelectorAll("button")]);
    this.boards = /** @type {HTMLButtonElement[]} */ ([...byId("class-shows", HTMLElement).querySelectorAll("button")]);
    this.form = byId("class-plan", HTMLFormElement);
    this.groups = byId("plan-groups", HTMLSelectElement);
    this.hands = byId("plan-touch", HTMLSelectElement);
    this.freeze = byId("class-freeze", HTMLButtonElement);
    this.lock = byId("class-lock", HTMLButtonElement);
    /** The mode that the teacher is setting up. @type {"hands_on" | "own_copy" | null} */
    this.plan = null;
    this.isStarting = false;
    options(
      this.groups,
      Array.from({ length: app.boot.limits?.groups ?? 1 }, (_, i) => [
        String(i + 1),
        t("classroom.groups_of", {}, i + 1),
      ]),
    );
    for (const button of this.modes)
      button.addEventListener("click", () => this.choose(/** @type {ClassView["mode"]} */ (button.dataset.mode)));
    for (const button of this.boards)
      button.addEventListener(
        "click",
        () => void classroom.do({ type: "show", board: /** @type {ClassView["board"]} */ (button.dataset.board) }),
      );
    this.form.addEventListener("submit", (event) => {
      event.preventDefault();
      void this.start();
    });
    byId("plan-no", HTMLButtonElement).addEventListener("click", () => this.cancel());
    this.freeze.addEventListener("click", () => void classroom.do({ type: "freeze", on: !classroom.seen?.frozen }));
    byId("class-thaw", HTMLButtonElement).addEventListener(
      "click",
      () => void classroom.do({ type: "freeze", on: false }),
    );
    this.lock.addEventListener("click", () => void classroom.do({ type: "lock", on: !classroom.seen?.locked }));
    classroom.on(["class"], () => this.show());
    classroom.on(["roster"], () => this.plan && this.show());
  }

  /** Choose a mode. *Watch* has no options, so it starts immediately. @param {ClassView["mode"]} mode */
  choose(mode) {
    const { seen } = this.classroom;
    if (!seen) return;
    this.plan = mode === "follow" || this.plan === mode ? null : mode;
    if (mode === "follow" && seen.mode !== "follow") void this.classroom.do({ type: "mode", mode });
    if (this.plan === "hands_on") {
      this.groups.value = String(seen.mode === "hands_on" ? seen.groups : 1);
      this.hands.value = seen.hands;
    }
    this.show();
  }

  cancel() {
    const button = this.modes.find(({ dataset }) => dataset.mode === this.plan);
    this.plan = null;
    this.show();
    button?.focus();
  }

  async start() {
    const mode = this.plan;
    if (!mode || this.isStarting) return;
    const isNew = new FormData(this.form).get("plan-fresh") === "new";
    const hands = this.hands.value === "nodes" ? "nodes" : "clients";
    this.isStarting = true;
    const answer = await this.classroom.do(
      mode === "hands_on"
        ? { type: "mode", mode, groups: Number(this.groups.value), hands }
        : { type: "mode", mode, fresh: isNew || !this.hasCopies },
    );
    this.isStarting = false;
    if (!answer) toast(t("classroom.no_answer"));
    else if (!("error" in answer)) this.cancel();
  }

  /** Whether students can continue in their earlier copies. */
  get hasCopies() {
    return this.classroom.seen?.mode !== "own_copy" && this.classroom.rows.some(({ copy }) => copy !== null);
  }

  show() {
    const { seen } = this.classroom;
    if (!seen) return;
    const { plan } = this;
    const { mode, groups, hands, frozen, ended } = seen;
    const card = byId("class-card", HTMLElement);
    card.dataset.mode = mode;
    card.classList.toggle("frozen", frozen && !ended);
    byId("class-over", HTMLElement).hidden = !ended;
    byId("class-modes", HTMLElement).hidden = ended;
    byId("class-frozen", HTMLElement).hidden = !frozen || ended;
    for (const button of this.modes) {
      press(button, button.dataset.mode === mode);
      if (button.dataset.mode !== "follow") button.setAttribute("aria-expanded", String(button.dataset.mode === plan));
    }
    for (const button of this.boards) press(button, button.dataset.board === seen.board);
    press(this.freeze, frozen);
    press(this.lock, seen.locked);
    // A question or a replay takes the activity's place.
    const isPlaying = seen.activity?.replay === null && !seen.poll;
    const does = isPlaying ? "activity" : mode === "hands_on" ? `${groups > 1 ? "groups" : "hands"}_${hands}` : mode;
    setText(byId("class-does", HTMLElement), t(`classroom.does.${does}`, { groups }));
    for (const button of this.boards)
      setText(
        button,
        t(`classroom.shows.${isPlaying && button.dataset.board === "stage" ? "activity" : button.dataset.board}`),
      );
    this.form.hidden = plan === null;
    if (plan === null) return;
    setText(byId("class-plan-title", HTMLElement), t(`classroom.plan.${plan}`));
    setText(byId("class-plan-does", HTMLElement), t(`classroom.plan_does.${plan}`));
    byId("plan-hands", HTMLElement).hidden = plan !== "hands_on";
    byId("plan-copies", HTMLElement).hidden = plan !== "own_copy" || !this.hasCopies;
    setText(byId("plan-go", HTMLElement), t(mode === plan ? "classroom.plan_again" : "classroom.plan_go"));
  }
}

/** @param {HTMLElement} button @param {boolean} isPressed */
function press(button, isPressed) {
  button.setAttribute("aria-pressed", String(isPressed));
}
