/**
 * What the teacher sees, the class sees: the moment, the selection, the key, the view, and the strip. The teacher's page reports
 * it, and the students' and the projector's pages follow.
 *
 * @import { App, Part } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { Joined, ShareView, TeacherView } from "../wire.js"
 */
import { FIRST_KEY } from "../model/scene.js";

/** Shortest time between two reports of what the teacher looks at. */
const REPORT_EVERY_MS = 100;
/** While the past plays, repeat the report this often, so that latecomers start at the right moment. */
const PLAYING_EVERY_MS = 2000;
/** While the past plays, correct the page's moment only if it's off by more than this, in ms of wall-clock time. */
const OFF_MS = 400;

const viewOf = (/** @type {ShareView | null} */ shared) => shared?.view ?? "stage";

/** The event `view` requests a view (rooms/views.js). @param {ShareView} shared */
function requestView(shared) {
  document.dispatchEvent(new CustomEvent("view", { detail: viewOf(shared) }));
}

/**
 * Go to a teacher's moment, selection, and key.
 * @param {App} app
 * @param {ShareView} shared
 * @param {ShareView | null} before what the page went to last time, if it's still there
 */
function applyView(app, shared, before) {
  const { playhead, selection } = app;
  const { at_us = null, speed = 0, kind = null, id = null, is_other: isOther = false } = shared;
  const { past } = playhead;
  const isInStep = past?.playing === true && past.speed === speed;
  if (at_us === null) playhead.goLive();
  else if (!isInStep || Math.abs(playhead.now() - at_us) >= OFF_MS * 1000 * speed) {
    playhead.seek(at_us);
    if (speed > 0) playhead.play(speed);
  }
  if (!before || shared.kind !== before.kind || shared.id !== before.id || shared.is_other !== before.is_other) {
    const isSelected = kind && id && selection.is(kind, id) && Boolean(selection.thing?.isOther) === isOther;
    if (kind === null || id === null) selection.clear();
    // It's only offered, so its card doesn't cover the stage.
    else if (!isSelected) selection.change({ kind, id, isOther, isOffered: true });
  }
  app.heldStrip_us = shared.strip_us ?? null;
  app.showKey(shared.key ?? FIRST_KEY);
  // The teacher's page also reports that one if no one has chosen it.
  if (app.key === FIRST_KEY) app.chosen = null;
}

/**
 * The teacher's page stays with the class cluster, and reports what it shows.
 * @implements {Part}
 */
export class ViewSharing {
  /** @param {App} app @param {Classroom} classroom */
  constructor(app, classroom) {
    this.app = app;
    this.classroom = classroom;
    this.world = /** @type {HTMLElement | null} */ (document.querySelector(".world"));
    this.stage = "";
    this.showsCode = false;
    this.hasCopies = false;
    /** The report sent last, and the visit to the room that it was sent in. Each new visit needs a new report. */
    this.reported = "";
    /** @type {Joined | null} */
    this.reported_in = null;
    this.reported_ms = -Infinity;
    classroom.on(["class"], () => this.follow());
  }

  /** Follow the class cluster to another room, and return to it when students stop trying. */
  follow() {
    const { classView } = this.classroom;
    const stage = classView?.stage ?? "";
    const hasCopies = classView?.mode === "solo";
    const hasMoved = stage !== this.stage;
    const haveCopiesEnded = this.hasCopies && !hasCopies;
    this.stage = stage;
    this.hasCopies = hasCopies;

    const { room } = this.app.connection;
    if (room === stage) return;
    if (room === null || hasMoved || haveCopiesEnded) void this.backToStage();
  }

  async backToStage() {
    this.app.leave();
    await this.app.connection.go(this.stage);
  }

  get isOnStage() {
    const { run, joined } = this.app;
    // The first frame arrives a little before the server's answer.
    return run.room !== "" && run.room === this.stage && joined?.room === this.stage;
  }

  /** Report what the teacher looks at, if it has changed or a repeat is due. */
  move() {
    const { app, classroom } = this;
    const since_ms = app.playhead.wall_ms() - this.reported_ms;
    if (!this.isOnStage || since_ms < REPORT_EVERY_MS || classroom.accessError) return;
    const known = classroom.teacherView;
    if (!this.reported && known?.room === this.stage) {
      // A second teacher, or a page that was reloaded, starts where the class is.
      applyView(app, known.view, null);
      requestView(known.view);
    }
    const shared = this.currentView();
    const report = JSON.stringify(shared);
    const isDue = Boolean(shared.speed) && since_ms >= PLAYING_EVERY_MS;
    if (report === this.reported && app.joined === this.reported_in && !isDue) return;
    this.reported = report;
    this.reported_in = app.joined;
    this.reported_ms = app.playhead.wall_ms();
    void classroom.do(shared.speed ? { ...shared, at_us: Math.max(0, Math.floor(app.playhead.now())) } : shared);
  }

  /** @returns {ShareView} */
  currentView() {
    const { playhead, selection, key, heldStrip_us } = this.app;
    const { past } = playhead;
    const thing = selection.thing;
    const view = this.world?.dataset.view === "spacetime" ? "spacetime" : "stage";
    return {
      type: "share_view",
      at_us: past && Math.max(0, Math.floor(past.at_us)),
      speed: past?.playing ? past.speed : 0,
      kind: thing?.kind ?? null,
      id: thing?.id ?? null,
      is_other: thing?.isOther === true,
      strip_us: past && heldStrip_us !== null ? Math.floor(heldStrip_us) : null,
      key,
      view,
      shows_code: this.showsCode,
      figure: this.world?.querySelector("figure:not([hidden]) > [data-position]")?.getAttribute("data-position") ?? "",
    };
  }
}

/**
 * A page that follows the teacher, as long as it's in the teacher's room. Students who explore on their own aren't
 * interrupted until they return, or the class changes its room or mode.
 * @implements {Part}
 */
export class Following {
  /**
   * @param {App} app
   * @param {Classroom} classroom
   * @param {() => void} [onChange] called when the student starts or stops exploring on their own
   */
  constructor(app, classroom, onChange = () => {}) {
    this.app = app;
    this.classroom = classroom;
    this.onChange = onChange;
    this.isExploring = false;
    /** What the page followed last: the teacher's view, in a room and a mode. @type {TeacherView | null} */
    this.followed = null;
    this.lastSituation = "";
    /** The moment that following has set. If the page shows another one, the student chose it. */
    this.past = app.playhead.past;
    this.isApplying = false;
    app.selection.onChange((thing) => {
      if (!this.isApplying && !thing?.isOffered && this.isInCurrentRoom) this.explore(true);
    });
    document.getElementById("views")?.addEventListener("change", () => {
      if (this.isOn) this.explore(true);
    });
  }

  /** Whether to follow a teacher. */
  get isOn() {
    return this.classroom.ownView?.mode === "watch" && !this.classroom.accessError;
  }

  /**
   * Whether the page shows the class's current room. On the way to it, the page clears what belongs to the previous
   * room.
   */
  get isInCurrentRoom() {
    return this.isOn && this.lastSituation === this.situation() && this.app.run.room === this.app.connection.room;
  }

  /** Return a text that changes with the mode or the room. It starts with the student's mode. */
  situation() {
    const { classView, ownView } = this.classroom;
    return `${ownView?.mode} ${classView?.mode} ${classView?.stage} ${this.app.run.room}`;
  }

  /** Return to the teacher's view. */
  back() {
    this.explore(false);
    this.follow(true);
  }

  /** @param {boolean} on */
  explore(on) {
    if (this.isExploring === on) return;
    this.isExploring = on;
    this.onChange();
  }

  move() {
    const situation = this.situation();
    if (situation !== this.lastSituation) this.arrive(situation);
    if (!this.isOn) return;
    if (this.hasGoneElsewhere()) this.explore(true);
    if (!this.isExploring && this.classroom.teacherView !== this.followed) this.follow(false);
  }

  /** Start in another room or mode, at the teacher's moment or live. @param {string} situation */
  arrive(situation) {
    const wasOn = this.lastSituation.startsWith("watch");
    this.lastSituation = situation;
    this.explore(false);
    if (this.isOn) this.follow(true);
    else if (wasOn) this.app.playhead.goLive();
    this.past = this.app.playhead.past;
  }

  /**
   * Return true if the student chose another moment than the teacher's. A past that plays to its end goes live without
   * that.
   */
  hasGoneElsewhere() {
    const { playhead, run } = this.app;
    const { past } = playhead;
    const before = this.past;
    if (past === before) return false;
    this.past = past;
    if (!before) return true;
    // The page can't show moments that were deleted. It starts later.
    if (past) return past.at_us !== run.starts_us || before.at_us >= past.at_us;
    if (!before.playing) return true;
    const played_us = (playhead.wall_ms() - before.wall_ms) * before.speed * 1000;
    return before.at_us + played_us < playhead.present();
  }

  /**
   * Return false if a moment needs a replay of a long run. A whole class would ask for it at once.
   * @param {ShareView} shared
   */
  canShow({ at_us }) {
    const { run } = this.app;
    return !run.loadsInParts || (at_us ?? Infinity) >= run.timeline.from_us;
  }

  /** Show the teacher's view. @param {boolean} isFresh whether to apply all of it, and not only what has changed */
  follow(isFresh) {
    const { app, classroom } = this;
    const { teacherView } = classroom;
    const before = isFresh ? null : (this.followed?.view ?? null);
    this.followed = teacherView;
    // The teacher may not have looked at this room yet.
    const shared =
      teacherView && teacherView.room === app.run.room && this.canShow(teacherView.view)
        ? teacherView.view
        : { type: /** @type {const} */ ("share_view") };
    this.isApplying = true;
    applyView(app, shared, before);
    this.past = app.playhead.past;
    if (teacherView && (isFresh || viewOf(shared) !== viewOf(before))) requestView(shared);
    this.isApplying = false;
  }
}
