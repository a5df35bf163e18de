/**
 * What the teacher sees, the class sees: the moment, the selection, the key, the view, the strip, a second branch, and
 * what covers them. The teacher's page reports it, and the students' and the projector's pages follow.
 *
 * @import { App, Part } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { ClassRequests } from "../lib/class_requests.js"
 * @import { ComparedBranch, Joined, ShareView, TeacherView } from "../wire.js"
 * @import { OverlayView } from "./overlay_view.js"
 */
import { history } from "../model/history.js";
import { FIRST_KEY } from "../model/scene.js";
import { isInOtherLesson } from "./classroom.js";
import { OverlaySharing } from "./overlay_sharing.js";

/** Shortest time between two reports of what the teacher looks at. */
const REPORT_EVERY_MS = 100;
/** While the past plays, repeat the report this often, so that latecomers start at the right moment. */
const PLAYING_EVERY_MS = 2000;
/** While the past plays, correct the page's moment only if it's off by more than this, in ms of wall-clock time. */
const OFF_MS = 400;

const viewOf = (/** @type {ShareView | null} */ shared) => shared?.view ?? "stage";

const selectionIn = (/** @type {ShareView} */ { kind, id, is_other, paired_with }) =>
  JSON.stringify([kind, id, is_other, paired_with]);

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
  if (!before || selectionIn(shared) !== selectionIn(before)) {
    const pairedWith = shared.paired_with ?? undefined;
    const { thing } = selection;
    const isSame = thing?.id === id && Boolean(thing.isOther) === isOther && thing.pairedWith === pairedWith;
    if (kind === null || id === null) selection.clear();
    // It's only offered, so the page's own card stays closed. The teacher's is an overlay.
    else if (!isSame) selection.change({ kind, id, isOther, pairedWith, isOffered: true });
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
  /** @param {App} app @param {Classroom} classroom @param {ClassRequests} requests */
  constructor(app, classroom, requests) {
    this.app = app;
    this.classroom = classroom;
    this.overlays = new OverlaySharing(app, requests);
    this.world = /** @type {HTMLElement | null} */ (document.querySelector(".world"));
    this.stage = "";
    this.showsCode = false;
    this.isBlank = false;
    this.hasCopies = false;
    /** The class's item, step, and question at the last update. */
    this.position = "";
    /** The report sent last, and the visit to the room that it was sent in. Each new visit needs a new report. */
    this.reported = "";
    /** @type {Joined | null} */
    this.reported_in = null;
    this.reported_ms = -Infinity;
    classroom.on(["class"], () => this.follow());
    classroom.on(["teacher_view"], () => {
      // The next lesson is another page, and the projector stays blank for it.
      if (!this.reported) this.adoptBlank();
    });
    // Another tab may have reported since. The class gets the one that the teacher is looking at.
    addEventListener("focus", () => {
      this.adoptBlank();
      this.reported_in = null;
      app.wake();
    });
  }

  adoptBlank() {
    this.isBlank = this.classroom.teacherView?.view.is_blank === true;
  }

  /** Follow the class cluster to another room, and return to it when students stop trying. */
  follow() {
    const { classView } = this.classroom;
    // The page is about to be replaced. A lesson's would take another item's room for its own.
    if (isInOtherLesson(this.app, this.classroom)) return;
    const position = `${classView?.item?.started} ${classView?.step} ${classView?.poll?.number}`;
    // They would hide the next text or question from the class.
    if (position !== this.position) this.overlays.closeAll();
    this.position = position;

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
    this.overlays.update(this.isOnStage && document.body.dataset.stage === "cluster");
    if (since_ms < REPORT_EVERY_MS || classroom.accessError) return;
    if (!this.isOnStage) return this.reportBlank();
    const known = classroom.teacherView;
    if (!this.reported && known?.room === this.stage) {
      // A second teacher, or a page that was reloaded, starts where the class is.
      applyView(app, known.view, null);
      requestView(known.view);
    } else if (!this.reported && known && classroom.classView?.item?.is_what_if) {
      // The question was about the picture in the lesson, which was another page. That's the teacher's choice now.
      app
        .element("views")
        .querySelector(`input[value=${viewOf(known.view)}]`)
        ?.dispatchEvent(new MouseEvent("click"));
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

  /** B also works during a visit to a student's copy. The rest stays as the class last saw it. */
  reportBlank() {
    const { app, classroom, isBlank } = this;
    const known = classroom.teacherView;
    if (known?.room !== this.stage || Boolean(known.view.is_blank) === isBlank) return;
    this.reported_ms = app.playhead.wall_ms();
    this.reported_in = null;
    void classroom.do({ ...known.view, is_blank: isBlank });
  }

  /** @returns {ShareView} */
  currentView() {
    const { playhead, selection, key, heldStrip_us, scrolled_us, comparedBranch } = this.app;
    const { past } = playhead;
    const thing = selection.thing;
    const view = /** @type {ShareView["view"]} */ (this.world?.dataset.view ?? "stage");
    const { room, branchNames: names } = comparedBranch ?? {};
    return {
      type: "share_view",
      at_us: past && Math.max(0, Math.floor(past.at_us)),
      speed: past?.playing ? past.speed : 0,
      kind: thing?.kind ?? null,
      id: thing?.id ?? null,
      is_other: thing?.isOther === true,
      strip_us: past && heldStrip_us !== null ? Math.floor(heldStrip_us) : null,
      paired_with: thing?.pairedWith ?? null,
      key,
      view,
      scrolled_us: view === "spacetime" && scrolled_us !== null ? Math.max(0, Math.floor(scrolled_us)) : null,
      compared: room && names ? { room, names } : null,
      overlay: this.overlays.shared,
      is_blank: this.isBlank,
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
   * @param {OverlayView} overlayView
   * @param {() => void} [onChange] called when the student starts or stops exploring on their own
   */
  constructor(app, classroom, overlayView, onChange = () => {}) {
    this.app = app;
    this.classroom = classroom;
    this.overlayView = overlayView;
    /** The room of the teacher's second branch; "": there's none. */
    this.compared = "";
    this.onChange = onChange;
    this.isExploring = false;
    /** What the page followed last: the teacher's view, in a room and a mode. @type {TeacherView | null} */
    this.followed = null;
    /** What the page has made of that. It's empty if that was about another room. @type {ShareView | null} */
    this.applied = null;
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
    if (on) this.clearView();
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
    else if (wasOn) {
      this.app.playhead.goLive();
      this.clearView();
      void this.compareWith(null);
    }
    this.past = this.app.playhead.past;
  }

  /** Take away what would be in the way of a student who acts on their own. */
  clearView() {
    this.overlayView.follow(null);
    this.app.teachersScroll_us = null;
  }

  /** @param {ComparedBranch | null} branch */
  async compareWith(branch) {
    const { app } = this;
    const room = branch?.room ?? "";
    if (room === this.compared) return;
    this.compared = room;
    const loaded = branch && (await history(`r/${room}/history`).catch(() => null));
    if (room !== this.compared) return;
    // If it didn't load, the teacher's next report is another try.
    if (!loaded) this.compared = "";
    app.comparedBranch = loaded && { branchNames: [...branch.names], timeline: loaded.timeline };
    app.redraw();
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
    const before = isFresh ? null : this.applied;
    this.followed = teacherView;
    // The teacher may not have looked at this room yet.
    const reported = teacherView?.room === app.run.room ? teacherView.view : null;
    /** @type {ShareView} */
    const shared = reported && this.canShow(reported) ? reported : { type: "share_view" };
    // An overlay with its own content doesn't depend on the moment.
    this.overlayView.follow((reported?.overlay?.content ? reported : shared).overlay ?? null);
    void this.compareWith(shared.compared ?? null);
    app.teachersScroll_us = shared.scrolled_us ?? null;
    this.isApplying = true;
    applyView(app, shared, before);
    this.applied = shared;
    this.past = app.playhead.past;
    if (teacherView && (isFresh || viewOf(shared) !== viewOf(before))) requestView(shared);
    this.isApplying = false;
  }
}
