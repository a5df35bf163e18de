/**
 * A socket that stays connected. If the server is out of reach, the engine in this browser continues the room, and the
 * server gets the log when it's back (docs/decisions/0040-failover-to-the-browser.md).
 *
 * During a switch, requests wait. Those without an answer aren't in the mirror, so they're sent again afterward.
 *
 * @import { App } from "../app.js"
 * @import { LocalEngine } from "../local/engine.js"
 * @import { Frame } from "../protocol.js"
 *
 * @typedef {{ timeout: (ms: number) => { emitWithAck: (event: string, request: any) => Promise<any> } }} Line
 * @typedef {{ event: string, request: object, resolve: (answer: any) => void, reject: (error?: unknown) => void, answered?: Promise<void> }} Pending
 */
import { ANSWER_MS, CLOSED_MS } from "../connection.js";
import { toast } from "../lib/dom.js";
import { useEngine } from "../lib/http.js";
import { say } from "../lib/words.js";
import { Mirror } from "./mirror.js";
import { sendLogs, storeLogs } from "./unsent.js";

/** If an answer or a frame is this late, start Python. After SILENT_MS more, abandon the connection. */
const LATE_MS = 1000;
const SILENT_MS = 1500;
const RETRY_MS = 5000;
const TIMER_MS_MAX = 2 ** 30;
/** All other requests may change the room or its branch tree. */
const KEEPS_TREE = new Set(["command", "branches", "peek", "share", "digest", "mirror"]);

export class FailoverSocket {
  mirror = new Mirror();
  /** @type {Map<string, Set<(value: any) => void>>} */
  listeners = new Map();
  /** @type {Set<Pending>} */
  pending = new Set();
  /** The ID of the connection that broke; null: the server has the room. @type {string | null} */
  broken = null;
  /** The engine's socket, once it has the room. @type {Line | null} */
  local = null;
  /** Counts the switches. Answers from before the latest one are ignored. */
  term = 0;
  isSending = false;
  isSwitching = false;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  watchdog = undefined;

  /** Take over the connection's socket. @param {Pick<App, "connection" | "playhead" | "run">} app @param {LocalEngine} engine */
  constructor(app, engine) {
    const server = app.connection.socket;
    this.app = app;
    this.engine = engine;
    this.server = server;
    this.io = server.io;
    this.id = server.id ?? "";
    /** Where requests go; null: they wait. @type {Line | null} */
    this.line = server;
    server.off();
    server.onAny((event, value) => this.line === server && this.receive(event, value));
    server.on("connect_error", (error) => this.receive("connect_error", error));
    server.on("connect", () => {
      this.id = server.id ?? "";
      if (this.broken) void this.failBack();
      else this.receive("connect");
    });
    server.on("disconnect", (reason) => {
      if (!this.broken && !this.mirror.current) return this.receive("disconnect", reason);
      if (reason === "io server disconnect") app.connection.come({ in_ms: CLOSED_MS });
      if (!this.broken) this.failOver();
    });
    this.on("viewers", () => this.refresh());
    this.mirror.frame = app.run.latest;
    this.refresh();
  }

  // The parts of Socket.IO's socket that pages use

  get connected() {
    return this.broken !== null || this.server.connected;
  }

  get active() {
    return this.server.active;
  }

  connect() {
    this.server.connect();
  }

  disconnect() {
    this.server.disconnect();
  }

  /** @param {string} event @param {(value: any) => void} listener */
  on(event, listener) {
    this.listeners.set(event, new Set(this.listeners.get(event)).add(listener));
  }

  /** @param {string} event @param {(value: any) => void} listener */
  off(event, listener) {
    this.listeners.get(event)?.delete(listener);
  }

  /** @param {string} event @param {object} value */
  emit(event, value) {
    this.server.emit(event, value);
  }

  /** The time limit starts when a request is sent. */
  timeout() {
    return this;
  }

  /** @param {string} event @param {object} request @returns {Promise<any>} */
  emitWithAck(event, request) {
    return new Promise((resolve, reject) => {
      const pending = { event, request, resolve, reject };
      this.pending.add(pending);
      this.send(pending);
      if (this.pending.size === 1) this.watch();
    });
  }

  // Requests and frames

  /** @param {Pending} pending */
  send(pending) {
    const { line, term } = this;
    if (!line) return;
    const ask = async (/** @type {string} */ event, /** @type {object} */ request) => {
      const answer = await line.timeout(ANSWER_MS).emitWithAck(event, request).catch(() => null);
      if (term === this.term) this.record(event, answer);
      return answer;
    };
    // Don't answer before the mirror has the result.
    pending.answered = Promise.all([ask(pending.event, pending.request), KEEPS_TREE.has(pending.event) || ask("mirror", {})]).then(([answer]) => {
      if (term !== this.term) return;
      // The connection is about to move to another worker.
      if (answer?.error?.code === "elsewhere") this.mirror.current = null;
      this.pending.delete(pending);
      this.save();
      this.watch();
      // No one could open a recording that's only in this browser.
      if (!answer || (line === this.local && answer.run)) pending.reject();
      else pending.resolve(answer);
    });
  }

  /** @param {string} event @param {any} answer null: the outcome is unknown */
  record(event, answer) {
    if (!answer || event === "mirror") this.mirror.replace(answer ?? {});
    else if (event === "command" && answer.accepted) this.mirror.append(answer);
  }

  refresh() {
    this.mirror.current = null;
    if (this.server.connected) this.emitWithAck("mirror", {}).catch(() => {});
  }

  /** @param {string} event @param {any} [value] */
  receive(event, value) {
    const received = event === "frame" ? this.follow(value) : value;
    for (const listener of this.listeners.get(event) ?? []) listener(received);
  }

  /** Return the frame for the page. A keyframe would make it reload its history, so avoid one after a switch. @param {Frame} frame */
  follow(frame) {
    const { connection, run } = this.app;
    const isKnown = this.isSwitching && frame.whole && !run.waiting && this.mirror.isKnown(frame);
    this.isSwitching = false;
    this.mirror.frame = frame;
    this.mirror.advance(frame.now_us);
    if (this.pending.size === 0) this.watch();
    if (!isKnown) return frame;
    Object.assign(connection, { epoch: frame.epoch, number: frame.number - 1 });
    return { ...frame, whole: false, changes: [], twin: frame.twin && [] };
  }

  /** Expect the next answer or frame. Socket.IO would take up to 20 s to notice a connection that's only silent. */
  watch() {
    clearTimeout(this.watchdog);
    const due_ms = this.pending.size ? 0 : quietMs(this.mirror.frame);
    if (due_ms > TIMER_MS_MAX) return;
    const after = (/** @type {number} */ ms, /** @type {() => void} */ act) => (this.watchdog = setTimeout(() => !this.broken && this.mirror.current && act(), ms));
    after(due_ms + LATE_MS, () => {
      this.engine.start();
      after(SILENT_MS, () => this.server.disconnect().connect());
    });
  }

  // Switches

  /** Let all requests wait, and stop the mirror's clock at the moment on screen. */
  hold() {
    this.line = null;
    this.mirror.advance(this.app.playhead.present());
  }

  /** Join the room on a line, and send the waiting requests there. @param {Line} line @param {string} room */
  switchTo(line, room) {
    const waiting = [...this.pending];
    Object.assign(this, { line, isSwitching: true });
    useEngine(line === this.server ? null : this.engine);
    void this.app.connection.go(room);
    for (const pending of waiting) this.send(pending);
  }

  get room() {
    return this.mirror.current?.row.id ?? this.app.run.room;
  }

  failOver() {
    this.broken = this.id;
    this.hold();
    this.mirror.touched = new Set([this.room]);
    void this.continueHere();
  }

  /** Let the engine continue, unless the server is back before Python is ready. */
  async continueHere() {
    const term = ++this.term;
    const isReady = await this.engine.start().ready.then(() => true, () => false);
    if (term !== this.term) return;
    if (!isReady) return this.showLost();
    if (this.local) return this.switchTo(this.local, this.room);
    for (const log of this.mirror.logs.values()) this.engine.restore(log).catch(() => {});
    const local = (this.local = this.engine.socket());
    for (const event of ["frame", "branches"]) local.on(event, (value) => this.line === local && this.receive(event, value));
    local.on("connect", () => this.switchTo(local, this.room));
  }

  /** Wait for the server like any other page. The cache may have dropped Python's files. */
  showLost() {
    Object.assign(this, { broken: null, line: this.server });
    this.mirror.current = null;
    for (const { reject } of this.pending) reject();
    this.pending.clear();
    this.receive(this.server.connected ? "connect" : "disconnect");
  }

  async failBack() {
    if (!this.broken || !this.server.connected || this.isSending) return;
    this.isSending = true;
    // The engine may have to continue after all, and must not get these requests twice.
    while (this.line && this.pending.size) await Promise.all([...this.pending].map(({ answered }) => answered));
    this.term += 1;
    this.hold();
    const { rooms, refusals, isComplete } = await sendLogs(this.unsent);
    this.isSending = false;
    for (const { sentence } of refusals.values()) toast(say("link.unsent", { reason: sentence }));
    const room = refusals.has(this.room) ? null : (rooms.get(this.room) ?? this.room);
    if (!room || !isComplete || !this.server.connected) {
      if (room) setTimeout(() => void this.failBack(), RETRY_MS);
      return this.continueHere();
    }
    if (this.local) {
      // Its rooms will be out of date. A connection that broke once may do it again, so keep a new worker ready.
      this.engine.sockets.clear();
      this.engine.start().end("the server is back");
      this.engine.start();
    }
    Object.assign(this, { broken: null, local: null });
    this.switchTo(this.server, room);
  }

  get unsent() {
    const { logs, touched } = this.mirror;
    return [...logs.values()].filter(({ row }) => touched.has(row.id)).map((log) => ({ ...log, connection: this.broken ?? "" }));
  }

  /** Store what the server doesn't have. Return false if closing the page would lose it. */
  save() {
    return !this.local || storeLogs(this.unsent);
  }
}

/** Return the time from a frame to the next one, in ms of wall-clock time. @param {Frame | null} frame */
function quietMs(frame) {
  return frame?.pace.running ? ((frame.quiet_until_us ?? Infinity) - frame.now_us) / (frame.pace.speed * 1000) : Infinity;
}
