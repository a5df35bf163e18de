/**
 * The teacher's live screen around the stage: the header with the door, and the side column.
 *
 * @import { App, Part, View } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { ClassCommand, ClassSummary, ClassView, PollView, RosterRow } from "../wire.js"
 * @import { ClassRequests } from "../lib/class_requests.js"
 */
import { html, nothing, render } from "lit";
import { textOf } from "../challenges/model.js";
import { reason } from "../course/story.js";
import { chapterName } from "../lib/class_requests.js";
import { byId, onClick, setText, toast } from "../lib/dom.js";
import { announced, show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { clientName, t } from "../lib/words.js";
import { hold } from "../page.js";
import { replayTitle } from "./be_the_node.js";
import { cover, hasNoCluster, isBeforeStart, scoreBars, solvedCount, wayTitle } from "./cover.js";
import { copyLinkButton, doorChoice, waitingButton, waitingList } from "./door.js";
import { button, Dialog, segments } from "./forms.js";
import { Gallery } from "./gallery.js";
import { questionWorksheet } from "./live_worksheet.js";
import { isVoting, pollTexts, setting, turnout, votes } from "./poll.js";
import { offerSending } from "./sent_runs.js";
import { ViewSharing } from "./shared_view.js";

/** Delay before the chapters are requested again. */
const RETRY_MS = 2000;
/** In peer instruction, a discussion helps most if this share of the first votes is right. */
const DISCUSS = { from: 0.3, to: 0.7 };
/** A new sandbox's distance (engine/scenarios/starts.py), and the delays of real disks. */
const REAL_NETWORK = { distance_us: 2500, latency: "LNKD-DISK" };
/** With more students, the seats are only dots. */
const LARGE_SEATS_MAX = 48;
/** How many raised hands the side column names. The door's menu has all. */
const HANDS_SHOWN = 3;

/** @implements {Part} */
export class TeacherScreen {
  /** @param {App} app @param {Classroom} classroom @param {ClassRequests} requests */
  constructor(app, classroom, requests) {
    this.app = app;
    this.classroom = classroom;
    this.requests = requests;
    this.send = (/** @type {ClassCommand} */ command) => classroom.do(command);
    this.dialog = new Dialog();
    this.view = new ViewSharing(app, classroom, requests);
    this.gallery = new Gallery(app, (room) => this.visit(room));
    /** @type {ClassSummary | null} */
    this.summary = null;
    /** Called after each update. @type {(() => void)[]} */
    this.listeners = [];
    this.hasBegun = false;
    this.isLeaving = false;
    this.loadedFor = "";
    /** The room that was on screen at the last update. */
    this.room = "";
    classroom.on(["class", "own_view", "roster", "item"], () => this.show());
    document.addEventListener("network", () => this.show());
    classroom.on(["class"], () => {
      const { chapter, item, poll } = classroom.classView ?? {};
      // Another teacher or tab may have edited the chapter, and a new question may be homework.
      const position = `${chapter} ${item?.started} ${item?.kind === "question" && poll?.number}`;
      if (this.loadedFor !== position) void this.load();
      this.loadedFor = position;
    });
    classroom.on(["access_ended"], () => this.leave());
    // Any dialog or menu gets a label (private.css).
    document.body.style.setProperty("--private-label", JSON.stringify(t("live.private")));
    onClick("projector", () => this.openProjector());
    onClick("all-settings", () => {
      const isShown = document.body.toggleAttribute("data-settings");
      byId("all-settings").ariaExpanded = String(isShown);
      byId("more-rows").toggleAttribute("open", isShown);
      app.redraw();
    });
    byId("quorum").parentElement?.prepend(byId("all-settings"));
    // In a lesson, each message takes equally long. Then no read overtakes a write, however small the quorums are.
    onClick("add-distance", () => void app.actions.send({ type: "configure", ...REAL_NETWORK }));
    byId("distance").after(byId("add-distance"));
    // The class sees both clusters and their captions, but has no room for these figures.
    if (!app.boot.lesson) byId("live-notes").before(byId("sides"));
    byId("live-door").addEventListener("toggle", () => this.show());
  }

  get chapter() {
    return this.summary?.chapters.find(({ id }) => id === this.classroom.classView?.chapter);
  }

  get item() {
    const { place = -1, key } = this.classroom.classView?.item ?? {};
    const items = this.chapter?.items ?? [];
    // The chapter may have been edited since.
    return items[place]?.key === key ? items[place] : items.find((item) => item.key === key);
  }

  /** The item that “What if?” returns to. */
  get interruptedItem() {
    const item = this.classroom.classView?.item;
    return item?.is_what_if ? this.chapter?.items[item.place] : undefined;
  }

  /** Whether the page shows a student's copy. */
  get isVisiting() {
    const { room } = this.app.run;
    return room !== this.classroom.classView?.stage && Boolean(this.ownerOf(room)) && room === this.app.connection.room;
  }

  /** @param {string} room */
  ownerOf(room) {
    return this.classroom.roster?.rows.find(({ copy }) => copy === room);
  }

  async load() {
    const answer = await this.requests.ask();
    if ("error" in answer) return void setTimeout(() => this.load(), RETRY_MS);
    this.summary = answer;
    this.show();
  }

  end() {
    this.dialog.confirm(t("live.end"), t("live.end_about"), () => {
      this.dialog.box.close();
      return this.send({ type: "end_live" });
    });
  }

  /** Go to the summary of the lecture, or else to the class's page. More updates must not restart that. */
  leave() {
    if (this.isLeaving) return;
    this.isLeaving = true;
    const { id, classView } = this.classroom;
    location.replace(urlOf(classView?.ended ? `teach/${id}/lectures/${classView.ended.id}` : `teach/${id}`));
  }

  /** @param {boolean} on */
  showCode(on) {
    this.view.showsCode = on;
    this.show();
  }

  /** @param {boolean} on */
  blank(on) {
    this.view.isBlank = on;
    this.app.wake();
  }

  /** @param {string} room */
  visit(room) {
    this.app.leave();
    void this.app.connection.go(room);
  }

  openProjector() {
    const address = urlOf(`class/${this.classroom.id}/projector#viewer=${this.summary?.own_projector}`);
    if (this.summary && !open(address, "projector", "popup,width=1280,height=720")) toast(t("live.window_blocked"));
  }

  /** @param {View} view */
  draw({ scene }) {
    const hasDistance = scene.cluster.distance_us > 0 || scene.cluster.datacenters.length > 1;
    byId("add-distance").hidden = !this.classroom.classView?.item?.is_what_if || hasDistance;
    if (this.room !== this.app.run.room) this.show();
    // New controls have to wait for the vote, too.
    if (this.app.mode.held !== null) hold(true);
  }

  show() {
    const { app, classroom } = this;
    const { classView: view } = classroom;
    if (!view) return;
    if (!view.is_live) return this.leave();
    // A sandbox has no outline to begin, so the students need the code first.
    if (!this.hasBegun) this.view.showsCode = view.chapter === null && view.here === 0;
    this.hasBegun = true;
    this.room = app.run.room;

    hold(app.mode.held !== null);
    this.showStage();
    document.body.dataset.poll = view.poll?.phase ?? "";
    setText(byId("live-notice"), this.notice(view));
    setText(byId("class-title"), view.title);
    setText(byId("live-chapter"), this.chapter ? chapterName(this.chapter) : "");
    this.showDoor(view);
    offerSending(app, classroom);
    const worksheet = questionWorksheet(this.classroom);
    const results = worksheet
      ? html`<section class="card form">${worksheet.text}${worksheet.buttons}</section>`
      : this.results(view);
    show([this.students(view), view.poll ? this.poll(view.poll, view) : results], byId("live-panel"));
    setText(byId("live-notes-text"), this.notes(view));
    for (const listener of this.listeners) listener();
  }

  /** Say who sees what's in the stage's place, and what's in the column. */
  move() {
    const { body } = document;
    const { isBlank, overlays } = this.view;
    // The chart is the only thing in the column that the class can see.
    const hasChart = overlays.current?.shown.kind === "chart" && !isBlank;
    setText(byId("private-label"), t(hasChart ? "live.private_but_chart" : "live.private"));

    let audience = body.dataset.stage === "gallery" || this.isVisiting ? "private" : "on_projector";
    if (isBlank) audience = "is_blank";
    if (audience === body.dataset.audience) return;
    body.dataset.audience = audience;
    body.style.setProperty("--stage-label", JSON.stringify(t(`live.${audience}`)));
    setText(byId("stage-label"), t(`live.${audience}`));
  }

  /** Show a cover, the gallery of the students' copies, or the cluster. */
  showStage() {
    const { classroom } = this;
    const covering = cover(classroom, this.view.showsCode, (group) => this.send({ type: "show_run", group }));
    const hasGallery = !covering && classroom.ownView?.mode === "solo" && !this.isVisiting;
    this.gallery.show(hasGallery ? (classroom.roster?.rows ?? []) : null);
    render(covering ?? nothing, byId("cover"));
    byId("cover").hidden = !covering;
    if (covering) document.body.dataset.stage = "covered";
    else document.body.dataset.stage = hasGallery ? "gallery" : "cluster";
  }

  /** Say that a vote has paused the cluster, or whose copy or way is on screen; "": neither. @param {ClassView} view */
  notice({ poll, step, solution, run: shownRun }) {
    const { held } = this.app.mode;
    const { run } = this.app;
    if (held && poll && isVoting(poll)) return held;
    const name = this.ownerOf(run.room)?.name;
    if (step && shownRun !== null) return solution ? wayTitle(this.step) : t("live.no_way");
    if (!name) return "";
    return t(this.isVisiting ? "live.visiting" : "live.showing", { name });
  }

  /** @param {ClassView} view */
  notes(view) {
    if (isBeforeStart(view) || this.view.showsCode) return t("live.notes.welcome");
    if (this.item?.notes || view.poll) return this.item?.notes ?? "";
    if (view.item?.is_what_if) return t(view.interrupts_vote ? "what_if.open_vote" : "what_if.notes");
    const kind = view.item?.kind ?? "sandbox";
    const hint = this.classroom.item?.challenge && view.run === null && textOf(this.classroom.item.challenge, "hint");
    if (hint) return t("live.notes.hint", { hint });
    if (kind === "sandbox") return t(view.item?.name === "five-nodes" ? "live.notes.five_nodes" : "live.notes.sandbox");
    return kind === "be_the_node" ? t("live.notes.be_the_node") : "";
  }

  /** @param {ClassView} view */
  showDoor({ code, door, has_platform, here }) {
    const { rows = [], waiting = [] } = this.classroom.roster ?? {};
    const state = has_platform && door === "closed" ? t("door.platform") : t(`door.state.${door}`);
    render(html`<code>${code}</code> <span>${state} · ${t("door.here", {}, here)}</span>`, byId("door-state"));
    const row = (/** @type {RosterRow} */ student) =>
      html`<li><span>${student.name}</span>${student.hand ? this.lowerHand(student, t("live.lower_hand")) : nothing}</li>`;
    const { showsCode } = this.view;
    const codeButton = button(t(showsCode ? "live.hide_code" : "live.show_code"), () => this.showCode(!showsCode));
    const menu = html`${doorChoice(door, this.send)}<p class="soft">${t(`door.about.${door}`)}</p>
      <p class="row">${code ? [copyLinkButton(code), codeButton] : nothing}</p>
      <address-warning></address-warning>${waitingList(waiting, this.send)}
      <ul class="people">${rows.filter((student) => student.here).map(row)}</ul>`;
    show(byId("live-door", HTMLDetailsElement).open ? menu : nothing, byId("door-menu"));
  }

  /** @param {RosterRow} student @param {string} label */
  lowerHand({ id }, label) {
    return button(label, () => this.send({ type: "lower_hand", member: id }), "small");
  }

  /**
   * Return the card with a seat for each student, their raised hands, and those at the door.
   *  @param {ClassView} view
   */
  students(view) {
    const { rows = [], waiting = [] } = this.classroom.roster ?? {};
    const { here, scores, mode, item } = view;
    // A prediction can stay open while students try the goal that answers it.
    const poll = mode === "watch" ? view.poll : null;
    const isByHand = item?.is_by_hand || this.step?.kind === "by_hand";
    const isSolving =
      scores.length > 0 || isByHand || (mode === "solo" && (item?.kind === "challenge" || this.step?.is_goal));
    const seated = rows.filter((student) => student.here || student.voted || student.score !== null);
    const seatState = (/** @type {RosterRow} */ { voted, score }) => {
      if (poll) return voted && "in";
      if (isSolving) return score !== null && "won";
      return "in";
    };
    const seat = (/** @type {RosterRow} */ student) =>
      html`<i title=${student.name} data-seat=${seatState(student)}></i>`;

    const all = seated.length;
    let count = t("door.here", {}, here);
    if (poll) count = turnout(poll, all);
    else if (isSolving) count = t("live.solved", { solved: solvedCount(view), all });

    const clients = rows.flatMap(({ name, client }) =>
      client ? t("live.client", { name, client: clientName(client) }) : [],
    );
    const hands = rows.filter(({ hand }) => hand).slice(0, HANDS_SHOWN);
    const hand = (/** @type {RosterRow} */ student) =>
      html`<li><span>${t("live.hand", { name: student.name })}</span>${this.lowerHand(student, t("live.lower_hand"))}</li>`;
    // Not now: this click would close the menu again.
    const toDoor = () => setTimeout(() => (byId("live-door", HTMLDetailsElement).open = true));
    return html`<section class="card">
      <div class="card-head"><h2>${t("live.students")}</h2><span class="soft" id="live-count">${count}</span></div>
      <div class="seats" ?data-many=${all > LARGE_SEATS_MAX}>${seated.map(seat)}</div>
      ${mode === "together" ? html`<p class="names">${clients.join(", ")}</p>` : nothing}
      <ul class="people" ${announced}>${hands.map(hand)}
        ${waiting.length ? html`<li>${waitingButton(waiting.length, toDoor)}</li>` : nothing}</ul>
      ${isBeforeStart(view) ? html`<p class="names">${seated.map(({ name }) => name).join(", ")}</p>` : this.trying(view)}
    </section>`;
  }

  /** The current step of the lesson, if there is one. */
  get step() {
    return this.app.boot.lesson?.steps.find(({ id }) => id === this.classroom.classView?.step);
  }

  /** The switch that lets students try. @param {ClassView} view */
  trying(view) {
    const { mode, item, poll, activity } = view;
    const isChallenge = item?.kind === "challenge";
    const hasOpenQuestion = view.interrupts_vote || (poll && poll.phase !== "answered");
    if (isBeforeStart(view) || activity || hasOpenQuestion) return nothing;
    if (hasNoCluster(view) && !isChallenge) return nothing;
    // Some steps of a lesson have nothing to do.
    if (this.step?.tasks.length === 0) return nothing;
    const set = (/** @type {ClassView["mode"]} */ chosen) => this.send({ type: "set_mode", mode: chosen });
    const offersModes = mode !== "watch" && !isChallenge && item?.kind !== "lesson";
    const modes = /** @type {["solo" | "together", string][]} */ ([
      ["solo", t("live.mode.solo")],
      ["together", t("live.mode.together")],
    ]);
    return html`<div class="trying">
        <span><b id="try-label">${t("live.try")}</b><small>${t(`live.try.${this.whatToTry(view)}`)}</small></span>
        <button class="switch" id="try" type="button" role="switch" aria-labelledby="try-label" aria-checked=${mode !== "watch"}
          @click=${() => set(mode === "watch" ? "solo" : "watch")}></button>
      </div>
      ${offersModes ? segments(t("live.try"), modes, mode, set) : nothing}`;
  }

  /** @param {ClassView} view */
  whatToTry({ item, mode }) {
    if (item?.kind === "challenge") return "challenge";
    if (this.step?.kind === "puzzle") return "puzzle";
    return mode === "together" ? "together" : "solo";
  }

  /** @param {PollView} poll @param {ClassView} view */
  poll(poll, view) {
    const { classroom } = this;
    const { question, choices } = pollTexts(poll, document.getElementById("prose"));
    const rosterTally = classroom.roster?.tally;
    // The list of students may still be about the previous question.
    const tally =
      rosterTally?.counts.length === choices.length
        ? rosterTally
        : { counts: choices.map(() => 0), first_counts: null, right: null };
    const rightShare = (tally.counts[tally.right ?? -1] ?? 0) / (poll.votes || 1);
    const isSplit = tally.right !== null && rightShare >= DISCUSS.from && rightShare <= DISCUSS.to;
    const discuss = button(t("poll.discuss"), () => this.send({ type: "advance_question", phase: "voting_again" }));
    const advice = html`<div class="card small accent advice">${isSplit ? html`<p>${t("poll.advice")}</p>` : nothing}${discuss}</div>`;
    const isHeadline = isVoting(poll) && !hasNoCluster(view);
    const privateCode = isVoting(poll) ? "poll.private" : "poll.private_answer";
    return html`<section class="card poll" id="poll" ?data-of-lesson=${poll.step !== null}>
      <p class="private">${t(poll.phase === "answered" ? "live.on_projector" : privateCode)}</p>
      ${isVoting(poll) && this.summary?.asks_homework ? html`<p class="card small accent advice">${t("poll.assigned")}</p>` : nothing}
      ${isHeadline ? nothing : html`<h2>${question}</h2>`}${reason(poll)}${votes(choices, tally)}
      ${poll.phase === "voting" && poll.votes ? advice : nothing}
      ${poll.phase === "voting_again" ? html`<p class="card small accent advice">${t("poll.discussing")}</p>` : nothing}
      ${poll.card ? setting(poll, classroom) : nothing}
    </section>`;
  }

  /** @param {ClassView} view */
  results({ activity, run, scores }) {
    const { item, roster } = this.classroom;
    if (activity && run !== null) {
      const replay = (/** @type {unknown} */ _, /** @type {number} */ place) =>
        button(
          t("activity.group", { group: place + 1 }),
          () => this.send({ type: "show_run", group: place + 1 }),
          "small",
        );
      return html`<section class="card poll"><h2>${replayTitle(run)}</h2><p class="row">${activity.groups.map(replay)}</p></section>`;
    }
    if (!item?.challenge) return nothing;
    const whose = scores.length ? t("live.solution_by", { name: roster?.best ?? "" }) : t("live.solution_ours");
    return html`<section class="card poll"><h2>${item.title}</h2>${run === null ? nothing : html`<p>${whose}</p>`}${scoreBars(this.classroom)}</section>`;
  }
}
