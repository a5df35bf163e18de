/**
 * A run, the moment on screen, the selection, and the parts that show them. A page can have several apps.
 *
 * Parts draw what a view contains, and act only through `actions`. They know the app, but not each other.
 *
 * @import { Actions } from "./actions.js"
 * @import { Connection } from "./connection.js"
 * @import { Mode, Permission, Suggestion } from "./mode.js"
 * @import { Classroom } from "./model/classroom.js"
 * @import { ExcerptGoals } from "./model/picture_types.js"
 * @import { Playhead, Range } from "./model/playhead.js"
 * @import { Scene } from "./model/scene.js"
 * @import { Selection } from "./model/selection.js"
 * @import { Timeline } from "./model/timeline.js"
 * @import { Joined, OverlayContent, RoomCommand, SharedOverlay } from "./wire.js"
 *
 * @typedef {object} Boot what the server sends with the page (webapp/rooms/views.py)
 * @property {string | null} room
 * @property {string} scenario
 * @property {number | null} seed
 * @property {string | null} run
 * @property {{ name: string, title: string, claim: string, text: string, ends_us: number, is_start: boolean, relies_on: Record<string, unknown>, view: string | null }[]} scenarios
 * @property {{ name: string, group: string, is_fixed: boolean, needs: string, in_panel: boolean, defaults: unknown[],
 *   choices?: string[], min?: number, max?: number, switch?: boolean }[]} settings as they're declared (engine/model/settings.py)
 * @property {{ min: number, max: number, default: number }} speed
 * @property {{ rooms: number, recordings: number }} kept_days how long the server keeps them without a visitor. 0 is forever
 * @property {import("./wire.js").Frame} [first_frame] what a new room would begin with
 * @property {LessonPlan} [lesson]
 * @property {string} [class_id]
 * @property {Record<string, number>} [limits] the longest texts in a class
 *
 * @typedef {object} LessonPlan the page's lesson, without its prose
 * @property {string} slug
 * @property {string} title
 * @property {LessonStep[]} steps
 * @property {boolean} hides_quorums
 * @property {boolean} hides_impossible whether its goals lack the answer "It can't be done"
 * @property {string | null} hints the address of its maps
 * @property {boolean} has_gossip whether any of its steps starts a gossip round
 * @property {number} prepared_us when its cluster is ready
 *
 * @typedef {object} LessonStep
 * @property {string} id
 * @property {"claim" | "predict" | "do" | "goal" | "number" | "change" | "example" | "by_hand" | "why" | "puzzle"} kind
 * @property {string[]} controls controls that the step introduces (`data-control`)
 * @property {string[]} tasks IDs of goals
 * @property {boolean} takes_any_line whether any line of the console is allowed, not only those of its moves
 * @property {boolean} is_goal whether the learner finds their own way. Otherwise, the page points at each move
 * @property {string[]} impossible the goals that the text asks for in vain. The tasks are then the closest try
 * @property {string[]} numbers IDs of measures
 * @property {string | null} [proof] the goal that settles a prediction
 * @property {string[]} proofs other goals that later steps rely on
 * @property {Record<string, RoomCommand[][]>} moves for each task, the moves that it asks for
 * @property {{ id: string, at_least: number, until: string | null, together: boolean }[]} near typical mistakes:
 *   measures that count them. Their texts are shown until a goal is met
 * @property {number} prepared_us when its cluster is ready. A puzzle has its own
 * @property {boolean} stops whether time stops when all tasks are done
 * @property {boolean} stopped whether time is stopped when the step begins
 * @property {string | null} awaits a goal that the run must meet before the step is shown, because it tells the result
 * @property {RoomCommand[][]} allowed a goal's commands, in rows. In a guided step, they can replace those of `moves`
 * @property {RoomCommand[]} solution
 * @property {number} actions how many of them a puzzle allows; 0: any number
 * @property {string[]} choices
 * @property {"stage" | "spacetime" | "ring" | null} view
 * @property {"first" | "comparison" | null} cluster the only one of two to show
 * @property {string | null} select a goal: the page selects what reached it
 * @property {ExcerptGoals} excerpt
 * @property {string[]} bystanders the clients that have no part in its story
 * @property {{ name: string, taps: string } | null} worksheet what takes the stage's place, and its first taps
 * @property {boolean} is_puzzle whether solving it finishes the lesson
 * @property {boolean} hides_threshold whether the number of answers needed would give a prediction away
 * @property {Suggestion[]} writes the writes that the step asks for, in order
 *
 * @typedef {object} Side a comparison cluster
 * @property {[here: string, other: string]} [branchNames] if it's another branch
 * @property {string} [room] that branch's
 * @property {Timeline} timeline
 *
 * @typedef {object} View what to show now
 * @property {number} at_us
 * @property {boolean} isLive false: in the past
 * @property {boolean} isMoving whether time is running
 * @property {Timeline} timeline
 * @property {Scene} scene
 * @property {(Side & { scene: Scene }) | null} other
 * @property {Selection} selection
 * @property {Mode} mode
 * @property {0 | 1 | null} side the only cluster of a comparison that's shown; null: both, or there's no comparison
 *
 * @typedef {object} Part
 * @property {number} [everyMs] shortest time between two draws; 0: draw immediately. The default is EVERY_MS
 * @property {(view: View) => void} [draw] called when anything except messages in flight has changed
 * @property {(view: View) => void} [move] called in every frame, so it must be fast. There are no frames while nothing
 *   moves: a part that waits for something else calls `wake` or `loop.requestIn`
 * @property {Overlay | null} [overlay] what it has opened. In a live class, that's the only way to the projector: anything
 *   else that a teacher opens stays in their private column (classroom/shared_view.js)
 *
 * @typedef {object} Overlay something that covers or explains the stage
 * @property {HTMLElement} element
 * @property {SharedOverlay} shown what another page needs in order to show the same (classroom/overlay_view.js)
 * @property {OverlayContent["content"]} [content] its data, if that isn't in the run. It's the same object until it changes
 * @property {() => void} close
 * @property {{ label: string, go: () => void }} [next] its next step, if it has one
 * @property {() => void} [back]
 */

import { isFolded, toast } from "./lib/dom.js";
import { Loop } from "./lib/loop.js";
import { t } from "./lib/words.js";
import { isSame, PLAIN } from "./mode.js";
import { Run } from "./model/history.js";
import { isOperation, reads } from "./model/operations.js";
import { speedupAt } from "./model/pacing.js";
import { FIRST_KEY, hasBars, hasChanged, latestPhase, sceneAt, stillBefore } from "./model/scene.js";

const EVERY_MS = 120;
/** Shortest time between two draws of a part in a row that isn't expanded. */
const HIDDEN_MS = 300;
/**
 * Shortest time between two scenes while things move: usually, and with too many messages to follow one. No one
 * could read faster changes. Messages still move in every frame.
 */
export const SCENE_MS = { calm: 30, crowded: 500 };
/** While requests are too fast to follow, the stage shows a still of one of them for this long. */
const STILL_SHOWN_MS = 1000;
/** Frames continue this long after the last change, so that parts that update less often can catch up. */
const STILL_MS = 600;
/** Commands that only move the clock. */
const CLOCK_COMMANDS = ["run", "pause", "step", "set_speed"];
const INPUT_EVENTS = ["pointerdown", "pointerup", "click", "keydown", "input", "change", "scroll", "focusin"];
const WINDOW_EVENTS = ["resize", "hashchange", "popstate"];

/** Return how often to draw a part in this element. @param {Element} element */
export function everyMsIn(element) {
  return isFolded(element) ? HIDDEN_MS : EVERY_MS;
}

/** Return the view of the cluster that the selected thing is in. @param {View} view @returns {View} */
function selectedSide(view) {
  return view.selection.thing?.isOther ? { ...view, ...view.other } : view;
}

/**
 * Return that view, as of the end of the selected read if the stage shows the earlier moment that made it stale.
 * @param {View} view @returns {View}
 */
export function explainedSide(view) {
  const side = selectedSide(view);
  const id = view.selection.thing?.id ?? "";
  if (side.timeline.at("read_report", id, Infinity)?.replied_us !== view.at_us) return side;
  return { ...side, at_us: side.timeline.changedAt("read_report", id, Infinity) };
}

export class App {
  #modeOf;
  #mode = PLAIN;
  /** Whether the page's state may have changed since the mode was computed. */
  #isModeDue = true;

  /**
   * @param {object} options
   * @param {HTMLElement} options.root contains the elements of its parts
   * @param {Boot} options.boot
   * @param {Connection | null} options.connection
   * @param {Actions | null} options.actions null: a page that only shows a run
   * @param {Playhead} options.playhead
   * @param {Selection} options.selection
   * @param {(app: App) => Mode} options.modeOf computes the mode from the page's state. It's called again after `wake`
   * @param {Classroom | null} [options.classroom]
   */
  constructor({ root, boot, connection, actions, playhead, selection, modeOf, classroom = null }) {
    this.#modeOf = modeOf;
    /** @readonly */
    this.classroom = classroom;
    this.root = root;
    // For exploring in the browser's console.
    Object.assign(root, { quorumscope: this });
    this.boot = boot;
    // Pages that only show a run have neither, and check `canAct` before they use them.
    this.connection = /** @type {Connection} */ (connection);
    this.actions = /** @type {Actions} */ (actions);
    this.playhead = playhead;
    this.selection = selection;
    this.run = new Run((refusal) => {
      if (refusal) toast(t("link.no_history", { reason: refusal }));
      this.redraw();
    });
    /**
     * Another run to compare with: a branch. A live comparison cluster is part of the run itself.
     * @type {Side | null}
     */
    this.comparedBranch = null;
    /** The key that reads, writes, and the picture are about. */
    this.key = FIRST_KEY;
    /** Its replicas, if no frame has them yet. @type {import("./model/scene.js").UnusedKey | null} */
    this.unusedKey = null;
    /** The latest operation on screen; "": there's none. */
    this.followed = "";
    /**
     * The key that the user has chosen, and the operation that was the latest then; null: that's the run's last one,
     * once it has loaded.
     * @type {{ key: string, operation: string | null } | null}
     */
    this.chosen = null;
    /** @type {Joined | null} */
    this.joined = null;
    /** @type {Part[]} */
    this.parts = [];
    /** @type {Map<Part, number>} when each part was last drawn, in ms of wall-clock time; missing: it's due */
    this.drawnAt = new Map();
    /** The parts that haven't drawn the current view yet. @type {Set<Part>} */
    this.due = new Set();
    /** @type {View | null} */
    this.view = null;
    /** When the scene was made, in ms of wall-clock time. */
    this.made_ms = -Infinity;
    /** Shortest time between two scenes while things move. The stage sets it. */
    this.scene_ms = SCENE_MS.calm;
    /** Whether the scene was made in this frame. */
    this.isFresh = false;
    /** Whether the throttled parts skipped the last frame. */
    this.hasWaited = false;
    /** When something last changed, or might have. */
    this.changed_ms = -Infinity;
    this.loop = new Loop(() => this.drawFrame());
    /** What the current view was made from. `changes` counts the timeline's changes so far; -1 forces a new view. */
    this.drawn = {
      changes: -1,
      timeline: /** @type {Timeline | null} */ (null),
      other: /** @type {Timeline | null} */ (null),
      isLive: true,
      isMoving: false,
    };
    this.reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
    /** Whether the page went back in time for an explanation, and returns when that's closed. */
    this.isRevisiting = false;
    /** The right end of the strip, while it's held for a look at the past. @type {number | null} */
    this.heldStrip_us = null;
    /** The middle of the space-time diagram, while the user has scrolled it away. @type {number | null} */
    this.scrolled_us = null;
    /** The same for the teacher that the page follows. @type {number | null} */
    this.teachersScroll_us = null;
    /** The still on the stage, since when it's shown, and what the moment on screen was then. */
    this.still = { at_us: 0, wall_ms: -Infinity, chosen_us: 0 };
    playhead.speedupAt = (at_us) => speedupAt(this.run.at(at_us).timeline, at_us);
    selection.onChange((thing) => {
      if (this.isRevisiting && thing?.kind !== "operation") {
        this.isRevisiting = false;
        playhead.goLive();
      }
      this.redraw();
    });
    // A selected operation has the caption, which the next action needs. And any card would hide new messages.
    if (actions)
      actions.onSend = ({ type }) => {
        const isOutdated = selection.thing?.kind === "operation" && !CLOCK_COMMANDS.includes(type);
        const isInTheWay = !selection.thing?.isOffered && (isOperation(type) || type === "gossip");
        if (isOutdated || isInTheWay) selection.clear();
      };
    playhead.moved = () => this.wake();
  }

  /** What the page shows, hides, and allows. It's the same object for as long as it says the same. */
  get mode() {
    if (this.#isModeDue) {
      const mode = this.#modeOf(this);
      if (!isSame(mode, this.#mode)) this.#mode = mode;
      this.#isModeDue = false;
    }
    return this.#mode;
  }

  /** Whether the page can change the cluster, or only shows it. */
  get canAct() {
    return this.actions !== null;
  }

  /** @param {Permission} permission */
  can(permission) {
    return this.canAct && this.mode.permissions.has(permission);
  }

  /**
   * Return the first element of this app with a class. Throws an error if there's none.
   * @param {string} className
   */
  element(className) {
    const element = this.root.querySelector(`.${className}`);
    if (!(element instanceof HTMLElement)) throw new Error(`the app has no .${className}`);
    return element;
  }

  /** The moments that the user can go to. @returns {Range} */
  get range() {
    const { playhead, run, mode } = this;
    const to_us = playhead.present();
    // Until a puzzle has its own room, the clock may not have got that far.
    const prepared_us = Math.min(mode.lesson?.clock?.from_us ?? 0, to_us);
    return playhead.range ?? { from_us: Math.max(run.starts_us, prepared_us), to_us };
  }

  /** What the page knows about the run around the moment on screen. */
  get timeline() {
    return this.stretch.timeline;
  }

  get stretch() {
    return this.run.at(this.playhead.isLive ? Infinity : this.playhead.now());
  }

  /** The comparison cluster, if there is one. @returns {Side | null} */
  get other() {
    const { comparison } = this.stretch;
    return this.comparedBranch ?? (comparison && { timeline: comparison });
  }

  /** Redraw everything in the next frame, even if nothing has happened. */
  redraw() {
    this.drawn.changes = -1;
    this.wake();
  }

  /** Show a key, and use it for reads and writes, until an operation has another. @param {string} key */
  showKey(key) {
    this.key = key;
    this.chosen = { key, operation: this.view ? this.followed : null };
    this.redraw();
  }

  /** If another operation has become the latest one on screen, take its key. @param {Timeline} timeline @param {number} at_us */
  followKey(timeline, at_us) {
    const { chosen, run } = this;
    if (chosen?.operation === null) {
      if (!this.joined || run.waiting) return;
      chosen.operation = run.timeline.operationsBy(Infinity, 1)[0]?.[0] ?? "";
    }
    const [id = "", operation] = timeline.operationsBy(at_us, 1)[0] ?? [];
    if (id === this.followed) return;
    this.followed = id;
    // The user may be typing a key on that card.
    if (chosen && this.selection.thing?.kind === "client") {
      chosen.operation = id;
      return;
    }
    const numberOf = (/** @type {string} */ name) => Number(name.slice("op".length));
    const isOwn = (this.mode.own ?? operation?.client) === operation?.client;
    // Automatic requests would keep taking the key away, and so would those of other students.
    const isAutomatic = timeline.at("workload", "workload", at_us) ?? timeline.at("traffic", "traffic", at_us);
    if (id === chosen?.operation) this.key = chosen.key;
    else if (!operation && !chosen) this.key = FIRST_KEY;
    else if (operation && isOwn && !isAutomatic) {
      this.key = operation.key;
      // Otherwise, the choice would come back with a look at the past.
      if (chosen && numberOf(id) > numberOf(chosen.operation ?? "")) this.chosen = null;
    }
  }

  /**
   * Open the explanation of an operation, and move the focus there.
   * @param {string} id
   * @param {boolean} [isOther] in the comparison cluster
   */
  explain(id, isOther = false) {
    this.selection.change({ kind: "operation", id, isOther });
    document.dispatchEvent(new CustomEvent("inspect"));
  }

  /**
   * Explain an operation with the cluster as it was then, if its nodes have stored something else since. For a stale
   * read, that's when a node answered it.
   * @param {string} id
   * @param {boolean} isOther in the comparison cluster
   */
  revisit(id, isOther) {
    const timeline = (isOther && this.other?.timeline) || this.timeline;
    const operation = timeline.at("operation", id, Infinity);
    const then_us = timeline.at("read_report", id, Infinity)?.replied_us ?? operation?.responded_us ?? Infinity;
    const isMovingOn = timeline.at("strip", "strip", Infinity) !== null && then_us < Infinity;
    // A write's explanation says where its value is now.
    const isOutdatedRead =
      operation && reads(operation.type) && hasChanged(timeline, operation.key, then_us, this.playhead.now());
    const isOutdated = operation && (isMovingOn || isOutdatedRead);
    if (isOutdated && this.playhead.isLive) {
      this.isRevisiting = true;
      this.playhead.seek(then_us);
    }
    this.explain(id, isOther);
  }

  /** Clear what belongs to this room before the page shows another one. */
  leave() {
    this.comparedBranch = null;
    this.chosen = null;
    this.selection.clear();
    this.playhead.goLive();
  }

  /** @param {Part[]} parts */
  start(parts) {
    this.parts = parts;
    const wake = () => this.wake();
    for (const event of INPUT_EVENTS) this.root.addEventListener(event, wake, { capture: true, passive: true });
    for (const event of WINDOW_EVENTS) addEventListener(event, wake);
    this.wake();
  }

  /** Draw frames again, because something may have changed. */
  wake() {
    this.#isModeDue = true;
    this.changed_ms = this.playhead.wall_ms();
    this.loop.request();
  }

  /** Draw a frame, and request another one unless everything is still. Even a frame without changes costs power. */
  drawFrame() {
    const { playhead } = this;
    // Keep the picture running even if a part fails.
    try {
      this.draw();
    } finally {
      const isTimeRunning = playhead.isMoving && !(playhead.isLive && playhead.isResting);
      if (isTimeRunning || this.isFresh || this.due.size > 0) this.changed_ms = playhead.wall_ms();
      if (playhead.wall_ms() - this.changed_ms < STILL_MS) this.loop.request();
    }
  }

  /** Add a part that was loaded later. @param {Part} part */
  add(part) {
    this.parts.push(part);
    this.redraw();
  }

  draw() {
    const view = this.currentView();
    if (!view) return;
    const wall_ms = this.playhead.wall_ms();
    // Making a scene is enough work for one frame, but the other parts don't wait twice.
    this.hasWaited = this.isFresh && !this.hasWaited;
    // Throttled parts take turns, one per frame, so that no frame has to draw them all.
    let isFrameFull = this.hasWaited;
    for (const part of this.due) {
      const every_ms = part.everyMs ?? EVERY_MS;
      if (every_ms > 0) {
        const sinceDrawn_ms = wall_ms - (this.drawnAt.get(part) ?? -Infinity);
        if (isFrameFull || sinceDrawn_ms < every_ms) continue;
        isFrameFull = true;
      }
      this.due.delete(part);
      this.drawnAt.set(part, wall_ms);
      part.draw?.(view);
    }
    for (const part of this.parts) part.move?.(view);
  }

  /** Return the view of this frame, or null if there's nothing to show yet. @returns {View | null} */
  currentView() {
    const { playhead, timeline } = this;
    this.isFresh = false;
    if (!playhead.isLive && playhead.now() < timeline.from_us) {
      // Wait for a past moment that's loading. If it was dropped from memory, load it again.
      if (this.run.waiting) return this.view;
      if (playhead.now() >= this.run.starts_us) {
        void this.run.reach(playhead.now());
        return this.view;
      }
      playhead.seek(this.run.starts_us);
    }

    const at_us = this.momentToShow(timeline);
    const { view } = this;
    if (view?.mode !== this.mode || this.needsNewView(timeline, at_us)) return this.makeView(timeline, at_us);
    view.at_us = at_us;
    if (view.other && view.other.timeline.changesBy(at_us) !== this.otherChanges) this.redraw();
    return view;
  }

  /**
   * Return the playhead's time. With reduced motion, return the time of the last change in either cluster instead, so
   * that the picture moves in steps. If requests are too fast to follow, return that of a still.
   * @param {Timeline} timeline
   */
  momentToShow(timeline) {
    const now_us = this.playhead.now();
    if (this.playhead.isMoving && hasBars(timeline, now_us)) return this.stillAt(timeline, now_us);
    if (!this.reducedMotion.matches || !this.playhead.isMoving) return now_us;
    const changed_us = timeline.momentBefore(now_us + 1) ?? now_us;
    const otherChanged_us = this.other?.timeline.momentBefore(now_us + 1) ?? 0;
    return Math.max(timeline.from_us, changed_us, otherChanged_us);
  }

  /** Return the moment of the still. A change of the cluster doesn't wait for the next one. @param {Timeline} timeline @param {number} now_us */
  stillAt(timeline, now_us) {
    const wall_ms = this.playhead.wall_ms();
    const { at_us, chosen_us } = this.still;
    const changed_us = Math.max(timeline.from_us, latestPhase(timeline, now_us)?.changed_us ?? 0);
    const isOutdated = now_us < chosen_us || changed_us > at_us || !hasBars(timeline, at_us);
    if (isOutdated || wall_ms - this.still.wall_ms >= STILL_SHOWN_MS)
      this.still = { at_us: stillBefore(timeline, now_us), wall_ms, chosen_us: now_us };
    return this.still.at_us;
  }

  /**
   * Return true if the current view can't be reused for this moment.
   *  @param {Timeline} timeline  @param {number} at_us
   */
  needsNewView(timeline, at_us) {
    const { drawn, other, playhead } = this;
    if (timeline !== drawn.timeline || (other?.timeline ?? null) !== drawn.other) return true;
    if (playhead.isLive !== drawn.isLive || playhead.isMoving !== drawn.isMoving) return true;

    const changes = timeline.changesBy(at_us);
    if (changes === drawn.changes) return false;
    // While time runs, new changes wait until the last scene has been on screen long enough.
    const canWait = playhead.isMoving && drawn.changes >= 0 && changes > drawn.changes;
    return !canWait || playhead.wall_ms() - this.made_ms >= this.scene_ms;
  }

  /**
   * Make the view of a moment, and mark all parts as due. Return null if there's no scene yet.
   * @param {Timeline} timeline @param {number} at_us @returns {View | null}
   */
  makeView(timeline, at_us) {
    const { selection, other, playhead, mode } = this;
    const { isLive, isMoving } = playhead;
    const wall_ms = playhead.wall_ms();
    if (mode.followsKey) this.followKey(timeline, at_us);
    // An operation's quorum only makes sense next to the values of its key.
    const timelineOfThing = (selection.thing?.isOther && other?.timeline) || timeline;
    const key = timelineOfThing.at("operation", selection.thing?.id ?? "", at_us)?.key ?? this.key;
    const isChosen = this.chosen?.key === key;
    const scene = sceneAt(timeline, at_us, key, this.unusedKey, isChosen);
    if (!scene) return null;
    const otherScene = other && sceneAt(other.timeline, at_us, key, null, isChosen);

    const changes = timeline.changesBy(at_us);
    this.otherChanges = other?.timeline.changesBy(at_us);
    this.drawn = { changes, timeline, other: other?.timeline ?? null, isLive, isMoving };
    this.made_ms = wall_ms;
    this.isFresh = true;
    this.view = {
      at_us,
      isLive,
      isMoving,
      timeline,
      scene,
      other: other && otherScene ? { ...other, scene: otherScene } : null,
      selection,
      mode,
      side: other ? mode.story.side : null,
    };
    for (const part of this.parts) this.due.add(part);
    return this.view;
  }
}
