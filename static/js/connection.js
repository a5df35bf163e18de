/**
 * The connection to the server: requests with their answers, and frames in order.
 *
 * A request has no time limit, because sending it again would make a slow server slower. If the server's pings stop,
 * Socket.IO closes the connection, which ends all requests.
 *
 * @import { Classroom } from "./model/classroom.js"
 * @import { Reconnect, Branches, Error as Refusal, Frame, Joined, RoomCommand } from "./wire.js"
 */
import { engine } from "./lib/http.js";
import { openSocket } from "./lib/socket.js";
import { addresses } from "./lib/urls.js";

/** Delay before reconnecting after the server has closed the connection. */
const CLOSED_MS = 1000;
/** Refusals that mean that a room can never be joined. */
const ROOM_GONE = new Set(["unknown_room", "log_outdated", "unknown_scenario", "is_recording", "invalid"]);
/** Refusals that mean that an access token is no longer valid. */
const ACCESS_ENDED = new Set([
  "invalid",
  "bad_token",
  "unknown_class",
  "revoked",
  "removed",
  "class_outdated",
  "signed_out",
  "link_ended",
  "unknown_student",
]);
/** Refusals that mean that the class may have moved to another room. Its next update says where. */
export const ELSEWHERE = new Set(["not_your_room", "unknown_room"]);
/** Requests for a user's action that no one repeats, and whose callers don't report a missing answer. */
const ACTIONS = new Set(["command", "fork"]);

/**
 * @typedef {object} Where how the page finds its cluster
 * @property {string | null} room an existing room
 * @property {string} scenario otherwise, a new room with this scenario
 * @property {number | null} seed and this random seed
 * @property {string | null} run or a new room with the log of a stored run; "packed": the log is in the page's address
 * @property {boolean} [waits] don't enter before `want`, or the first request. So a visit alone stores nothing
 * @property {Classroom | null} [classroom] or the room that a class chooses. The page enters the class first
 * @property {{ slug: string, step: string } | null} [study] or a room at the start of a lesson's step, also if the
 *   room no longer exists
 *
 * @typedef {object} Listeners
 * @property {(frame: Frame) => void} onFrame each frame once, in order; after a gap, a keyframe
 * @property {(joined: Joined) => void} onJoined
 * @property {(branches: Branches) => void} onBranches the room's branch tree has changed
 * @property {(refusal: Refusal) => void} onRefused the server refused to let the page join the room, or refused
 *   something else
 * @property {() => void} onUnanswered the connection ended during an action, which may not have arrived
 * @property {() => void} onReady there's a connection, but no room is wanted yet
 * @property {() => void} onLost the connection is lost; it reconnects automatically, unless it's suspended
 */

export class Connection {
  /** @param {Where} where @param {Listeners} listeners */
  constructor(where, listeners) {
    this.room = where.room;
    this.where = where;
    this.listeners = listeners;
    /** The epoch and number of the last frame received. Within an epoch, frames are numbered without gaps. */
    this.epoch = "";
    this.number = 0;
    this.isResyncing = false;
    /** Whether the page has disconnected on purpose. */
    this.isSuspended = false;
    /** How often the connection was lost, and how often the page has asked for a room. Both end older retries. */
    this.losses = 0;
    this.moves = 0;
    /** Whether to enter a room as soon as there's a connection. */
    this.isWanted = !where.waits;
    /** Requests from before the first connection, which follow the one for the room. @type {(() => void)[] | null} */
    this.early = where.waits ? [] : null;
    /** @type {ReturnType<typeof openSocket>} */
    this.socket = /** @type {any} */ (engine?.socket()) ?? openSocket(`${addresses.top()}socket.io/`, this.route());
    this.listen();
  }

  connected() {
    if (!this.isWanted) return this.listeners.onReady();
    const { early } = this;
    this.early = null;
    void this.enter().then((answer) => {
      // After a refusal, such as too many new rooms, the visitor's next action tries again.
      if (answer?.error && this.where.waits && !this.room) {
        this.isWanted = false;
        this.early = [];
      }
    });
    // The server answers in order, so these needn't wait for the room.
    for (const send of early ?? []) send();
  }

  /** Enter the room, if the page has been waiting for its visitor to act. */
  want() {
    if (this.isWanted) return;
    this.isWanted = true;
    if (this.socket.connected) this.connected();
  }

  /** Listen to a new socket. */
  listen() {
    this.socket.on("connect", () => this.connected());
    this.socket.on("disconnect", (reason) => {
      this.losses += 1;
      // If a request reveals the loss, as on a phone that wakes up, Socket.IO would keep it for the next connection.
      this.socket.sendBuffer = [];
      this.listeners.onLost();
      if (reason === "io server disconnect") this.reconnect({ in_ms: CLOSED_MS });
    });
    this.socket.on("connect_error", (/** @type {Error & { data?: Refusal }} */ { data }) => {
      // Clicks from before a long outage shouldn't all take effect at its end.
      for (const giveUp of this.early?.splice(0) ?? []) giveUp();
      this.listeners.onLost();
      // Socket.IO doesn't reconnect automatically if the server refused the connection.
      if (!data || this.socket.active) return;
      this.listeners.onRefused(data);
      this.reconnect({ in_ms: (data.retry_s ?? 1) * 1000 });
    });
    this.socket.on("reconnect", (/** @type {Reconnect} */ request) => this.reconnect(request));
    this.socket.on("frame", (/** @type {Frame} */ frame) => this.receive(frame));
    this.socket.on("request_seen", () => this.socket.emit("seen", { epoch: this.epoch, number: this.number }));
    this.socket.on("branches", (/** @type {Branches} */ branches) => this.listeners.onBranches(branches));
    const { classroom } = this.where;
    if (classroom) {
      classroom.connection = this;
      for (const event of /** @type {const} */ (["class", "own_view", "teacher_view", "roster", "access_ended"]))
        this.socket.on(event, (/** @type {any} */ value) => classroom.receive(event, value));
    }
    this.socket.on("error", (/** @type {Refusal} */ refusal) => this.listeners.onRefused(refusal));
  }

  /**
   * Return the socket's query. A proxy routes the connection by `at`, which is a room or a class.
   * @param {string | null} [at]
   */
  route(at) {
    const { classroom } = this.where;
    const home = classroom ? classroom.id : this.room;
    const { lang, dataset } = document.documentElement;
    return { lang, version: dataset.version ?? "", at: at ?? home ?? "" };
  }

  /** Reconnect after a delay. @param {Partial<Reconnect>} request */
  reconnect({ in_ms = 0, at = null }) {
    setTimeout(() => {
      if (this.isSuspended) return;
      this.socket.disconnect();
      this.socket.io.opts.query = this.route(at);
      this.socket.connect();
    }, in_ms);
  }

  /** Stop watching the room until `resume`. */
  suspend() {
    this.isSuspended = true;
    this.socket.disconnect();
    this.listeners.onLost();
  }

  resume() {
    this.isSuspended = false;
    this.socket.connect();
  }

  /** Join or create the room that `where` describes, and return the server's answer. */
  enter() {
    const { run, scenario, seed, study, classroom } = this.where;
    if (classroom) return this.enterClass(classroom);
    if (study) return this.resumeLesson(study);
    if (this.room) return this.join("join", { room: this.room });
    if (run === "packed") return this.join("unpack", { packed: location.hash.replace(/^#(run=)?/, "") });
    if (run) return this.join("copy", { room: run });
    return this.join("open", seed === null ? { scenario } : { scenario, seed });
  }

  /** Enter a class, and join the room that the class assigns. @param {Classroom} classroom */
  async enterClass(classroom) {
    const roomBefore = this.room;
    const answer = await this.callWithRetries("enter", { token: classroom.token }, ACCESS_ENDED);
    if (ACCESS_ENDED.has(answer?.error?.code)) classroom.receive("access_ended", answer.error);
    if (!answer || answer.error) return answer;
    // An update of the class may have led to another room before this answer.
    if (this.room && this.room === roomBefore) await this.join("join", { room: this.room }, ELSEWHERE);
    return answer;
  }

  /**
   * Return to the lesson's room if it still exists and belongs to this lesson. Otherwise start a new one.
   * @param {{ slug: string, step: string }} lesson
   */
  async resumeLesson(lesson) {
    const answer = this.room ? await this.join("join", { room: this.room }, ROOM_GONE) : null;
    const isOtherLesson = answer && "room" in answer && answer.scenario !== `lesson-${lesson.slug}`;
    // A run from another engine may not lead to what the lesson says.
    const isOutdated = answer?.notes?.length > 0;
    const isGone = !this.room || ROOM_GONE.has(answer?.error?.code);
    if (isGone || isOtherLesson || isOutdated) return this.join("lesson", { ...lesson, show: false });
    return answer;
  }

  /**
   * Start a room at the beginning of a lesson's step. If the connection is down, do it after reconnecting.
   * @param {import("./wire.js").OpenLessonRequest} lesson
   */
  async begin(lesson) {
    const answer = await this.join("lesson", lesson);
    if (answer === null && !this.socket.connected) this.room = null;
    return answer;
  }

  /**
   * Send a request that leads to a room, and join it.
   * @param {string} event
   * @param {object} request
   * @param {Set<string>} [expected] refusals that the user doesn't need to see
   */
  async join(event, request, expected) {
    // This room replaces the one that the page was waiting to create.
    if (!this.isWanted && this.socket.connected && event === "open") {
      this.isWanted = true;
      this.early = null;
    }
    if (event !== "command") this.moves += 1;
    const { moves } = this;
    const answer =
      event === "join"
        ? await this.callWithRetries(event, request, expected, () => this.moves === moves)
        : await this.call(event, request, expected);
    if (answer && "room" in answer) {
      this.room = answer.room;
      this.socket.io.opts.query = this.route();
      this.listeners.onJoined(answer);
    }
    return answer;
  }

  /** Join another room. If the connection is down, do it after reconnecting. @param {string} room */
  go(room) {
    this.room = room;
    return this.join("join", { room });
  }

  /** Pass on a keyframe or the next frame. Ignore duplicates, and resync after a gap. @param {Frame} frame */
  receive(frame) {
    if (!frame.is_keyframe) {
      const hasGap = frame.epoch !== this.epoch || frame.number > this.number + 1;
      if (hasGap) {
        void this.resync();
        return;
      }
      if (frame.number <= this.number) return;
    }
    this.epoch = frame.epoch;
    this.number = frame.number;
    this.listeners.onFrame(frame);
  }

  /** Request a keyframe after a gap, once. */
  async resync() {
    if (this.isResyncing) return;
    this.isResyncing = true;
    const answer = await this.call("resync", {}, this.where.classroom ? ELSEWHERE : undefined);
    const wait_s = answer?.error?.retry_s ?? 0;
    if (wait_s > 0) await new Promise((done) => setTimeout(done, wait_s * 1000));
    this.isResyncing = false;
  }

  /** Send a command to the room. In one from another engine, that leads to a branch. @param {RoomCommand} command */
  command(command) {
    return this.join("command", { command });
  }

  /**
   * Like `call`, but repeat the request for as long as the server says to try later, and the connection lasts.
   * @param {string} event
   * @param {object} request
   * @param {Set<string>} [expected]
   * @param {() => boolean} [isStillWanted]
   */
  async callWithRetries(event, request, expected, isStillWanted = () => true) {
    const { losses } = this;
    const silent = new Set(expected);
    let answer = await this.call(event, request, silent);
    while (answer?.error?.retry_s) {
      // The user only needs to see each reason once.
      silent.add(answer.error.code);
      const wait_s = answer.error.retry_s;
      await new Promise((done) => setTimeout(done, wait_s * 1000));
      if (this.losses !== losses || !isStillWanted()) break;
      answer = await this.call(event, request, silent);
    }
    return answer;
  }

  /**
   * Send a request. If the page hasn't entered its room yet, enter it first.
   * @param {string} event
   * @param {object} request
   * @param {Set<string>} [expected] refusals that the user doesn't need to see
   * @returns {Promise<any>} the answer to the event (see wire.d.ts); null: no answer, so the outcome is unknown
   */
  async call(event, request, expected) {
    if (this.early)
      await new Promise((resolve) => {
        this.early?.push(() => resolve(null));
        this.want();
      });
    // Otherwise Socket.IO would send it after reconnecting, when it may no longer be wanted.
    if (!this.socket.connected) return null;
    let answer;
    try {
      answer = await this.socket.emitWithAck(event, request);
    } catch {
      if (ACTIONS.has(event) && !this.isSuspended) this.listeners.onUnanswered();
      return null;
    }
    if (answer.error?.code === "wrong_worker") {
      // Another process has the room. Reconnect to that one, and join the room there.
      const { room } = /** @type {{ room?: string }} */ (request);
      if (room) this.room = room;
      this.reconnect({ at: room ?? this.where.classroom?.id });
      return null;
    }
    // If the request for the first room was refused, that's the reason to show.
    const isFollowOnError = answer.error?.code === "not_in_a_room" && this.where.waits;
    if ("error" in answer && !isFollowOnError && !expected?.has(answer.error.code))
      this.listeners.onRefused(answer.error);
    return answer;
  }
}
