/**
 * The students' clusters, and the bar above one that the teacher has opened: whose it is, and what to do with it.
 *
 * @import { App, Part } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { ClassView, RosterRow } from "../protocol.js"
 * @import { Prompt } from "./prompt.js"
 * @import { TeacherView } from "./shared_view.js"
 *
 * @typedef {object} StudentCluster a member's copy, or a group's cluster
 * @property {string} id the member's or group's ID
 * @property {string} room
 * @property {number | null} group the group's number; null: a member's copy
 * @property {RosterRow[]} rows the member, or the group's members
 * @property {number | null} hand as in a row; for a group, the hand that has been raised the longest
 * @property {boolean} isHere whether at least one of them is connected and works there
 * @property {boolean} isOnStage
 * @property {RosterRow | null} lessonProgress the member, with their place in the class's lesson
 */
import { byId, setText, toast } from "../lib/dom.js";
import { t } from "../lib/words.js";

/** Return true if students have their own clusters at the moment. @param {ClassView | null} classView */
export function hasGallery(classView) {
  return classView !== null && (classView.mode === "solo" || (classView.mode === "together" && classView.groups > 1));
}

/**
 * Sort raised hands first, the longest waiting at the top, then by name.
 * @param {ClassView} classView
 * @param {RosterRow[]} rows
 * @returns {StudentCluster[]}
 */
export function studentClusters(classView, rows) {
  const clusters = classView.mode === "solo" ? copies(classView, rows) : groups(classView, rows);
  const names = new Intl.Collator(document.documentElement.lang, { numeric: true });
  const name = (/** @type {StudentCluster} */ { rows: [row] }) => row?.name ?? "";
  return clusters.sort(
    (a, b) =>
      (a.hand ?? Infinity) - (b.hand ?? Infinity) || (a.group ?? 0) - (b.group ?? 0) || names.compare(name(a), name(b)),
  );
}

/** @param {ClassView} classView @param {RosterRow[]} rows @returns {StudentCluster[]} */
function copies(classView, rows) {
  return rows.flatMap((row) => {
    if (row.copy === null) return [];
    const { id, copy: room, hand } = row;
    return [
      {
        id,
        room,
        group: null,
        rows: [row],
        hand,
        isHere: row.here && !row.brought_back,
        isOnStage: room === classView.stage,
        lessonProgress: row.slug !== null && row.slug === classView.slug ? row : null,
      },
    ];
  });
}

/** @param {ClassView} classView @param {RosterRow[]} rows @returns {StudentCluster[]} */
function groups(classView, rows) {
  /** @type {Map<number, RosterRow[]>} */
  const found = new Map();
  for (const row of rows)
    if (row.group !== null && row.room !== null) found.set(row.group, [...(found.get(row.group) ?? []), row]);
  return [...found].map(([group, members]) => {
    const hands = members.flatMap(({ hand }) => hand ?? []);
    const room = members[0]?.room ?? "";
    const hand = hands.length ? Math.min(...hands) : null;
    return {
      id: `group-${group}`,
      room,
      group,
      rows: members,
      hand,
      isHere: members.some(({ here }) => here),
      isOnStage: room === classView.stage,
      lessonProgress: null,
    };
  });
}

/** @implements {Part} */
export class Visiting {
  /** @param {App} app @param {Classroom} classroom @param {TeacherView} view @param {Prompt} prompt */
  constructor(app, classroom, view, prompt) {
    this.app = app;
    this.classroom = classroom;
    this.view = view;
    this.bar = byId("visit", HTMLElement);
    this.where = byId("visit-where", HTMLElement);
    this.showButton = byId("visit-put-on", HTMLButtonElement);
    this.stopShowingButton = byId("visit-take-off", HTMLButtonElement);
    this.message = byId("visit-word", HTMLButtonElement);
    this.call = byId("visit-call", HTMLButtonElement);
    this.back = byId("visit-back", HTMLButtonElement);
    /** Whether the teacher opened it from the gallery. */
    this.isFromGallery = false;
    this.isArriving = false;
    /** @type {(room: string) => void} */
    this.onBack = () => undefined;
    this.onGo = () => {};
    this.showButton.addEventListener("click", () => void classroom.do({ type: "set_stage", room: this.room }));
    this.stopShowingButton.addEventListener(
      "click",
      () => void classroom.do({ type: "set_stage", room: classroom.classView?.origin ?? "" }),
    );
    this.message.addEventListener("click", () => {
      const { owners } = this;
      if (owners) prompt.write({ name: nameOf(owners), members: owners.rows.map(({ id }) => id) });
    });
    this.call.addEventListener("click", () => this.bringBack());
    this.back.addEventListener("click", () => void this.goBack(false));
    this.bar.addEventListener("keydown", (event) => {
      if (event.key !== "Escape" || this.isOnStage) return;
      event.stopPropagation();
      void this.goBack(this.isFromGallery);
    });
    classroom.on(["class", "roster"], () => this.draw());
  }

  /** The room on screen. */
  get room() {
    return this.app.run.room;
  }

  get isOnStage() {
    return this.room === this.classroom.classView?.stage;
  }

  /** The students whose room is on screen; null: it's no student's room. @returns {StudentCluster | null} */
  get owners() {
    const { classView, rows } = this.classroom;
    return (
      classView &&
      ([...copies(classView, rows), ...groups(classView, rows)].find(({ room }) => room === this.room) ?? null)
    );
  }

  draw() {
    const focused = this.bar.contains(document.activeElement)
      ? /** @type {HTMLElement} */ (document.activeElement)
      : null;
    this.show();
    // The button that was clicked may be hidden now.
    if (focused?.closest("[hidden]"))
      /** @type {HTMLElement | null} */ (
        document.querySelector(this.bar.hidden ? "#gallery-choice [aria-pressed=true]" : "#visit button:not([hidden])")
      )?.focus();
  }

  show() {
    const { classView } = this.classroom;
    const { owners, isOnStage } = this;
    const isReturning = !isOnStage && this.app.connection.room === classView?.stage;
    // For the class cluster, show the bar only if it's a student's.
    this.bar.hidden =
      !classView || this.room === "" || isReturning || (isOnStage && (!owners || classView.origin === classView.stage));
    if (this.bar.hidden || !classView) return;
    setText(this.where, sentence(owners, isOnStage));
    const [row] = owners?.rows ?? [];
    const isOver = classView.ended;
    this.showButton.hidden = isOnStage || isOver;
    this.stopShowingButton.hidden = !isOnStage || isOver || classView.origin === null;
    this.message.hidden = !owners || isOver;
    this.call.hidden = !row || owners?.group !== null || classView.mode !== "solo";
    if (row) setText(this.call, t(row.brought_back ? "gallery.release" : "gallery.bring_back"));
    this.back.hidden = isOnStage;
  }

  /** @param {string} member */
  visitMember(member) {
    const row = this.classroom.rows.find(({ id }) => id === member);
    const room = row && (row.group === null ? row.copy : row.room);
    if (room) void this.visit(room, false);
    else if (row) toast(t("visit.none", { name: row.name }));
  }

  /** Open a room. @param {string} room @param {boolean} isFromGallery */
  async visit(room, isFromGallery) {
    const { app } = this;
    const before = app.connection.room;
    this.isFromGallery = isFromGallery;
    this.onGo();
    if (room === this.room) return;
    app.leave();
    const answer = await app.connection.go(room);
    // Don't return to a refused room after reconnecting.
    if (answer && "error" in answer) app.connection.room = before;
    else this.isArriving = true;
  }

  /** Wait until the room has loaded completely. */
  move() {
    if (!this.isArriving || this.app.connection.room !== this.room) return;
    this.isArriving = false;
    this.draw();
    this.back.focus();
  }

  /** Return to the class cluster, if the page shows another room. */
  async leave() {
    if (!this.isOnStage) await this.view.backToStage();
  }

  /** @param {boolean} toGallery */
  async goBack(toGallery) {
    const { room } = this;
    if (toGallery) this.onBack(room);
    else byId("show-stage", HTMLButtonElement).focus();
    await this.leave();
  }

  bringBack() {
    const [row] = this.owners?.rows ?? [];
    if (row) void this.classroom.do({ type: "bring_back_member", member: row.id, on: !row.brought_back });
  }
}

/** @param {StudentCluster} owners */
function nameOf({ group, rows }) {
  return group === null ? (rows[0]?.name ?? "") : t("gallery.group", { number: group });
}

/** @param {StudentCluster | null} owners @param {boolean} isOnStage */
function sentence(owners, isOnStage) {
  if (!owners) return t("visit.elsewhere");
  if (owners.group !== null) return t(isOnStage ? "visit.group_on_stage" : "visit.group", { number: owners.group });
  return t(isOnStage ? "visit.copy_on_stage" : "visit.copy", { name: nameOf(owners) });
}
