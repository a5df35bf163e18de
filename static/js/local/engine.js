/**
 * The engine in this browser. It answers a page's connections and requests like a server. One worker has all rooms, and
 * others run long jobs, so that the rooms don't wait.
 *
 * @import { Call, WorkerMessage } from "./worker.js"
 */
import { lock, openDatabase } from "./database.js";
import { DownloadError } from "./download.js";
import { hasSnapshot } from "./snapshot.js";

/** Each worker takes about 100 MB. */
const JOB_WORKERS = 2;
/**
 * Only ending its worker stops a job. A new one takes about this long to start, so give the job that time to finish.
 */
const CANCEL_MS = 1000;
/** The endpoints whose modules rooms don't need (`routes` in webapp/static_site/browser/host.py). */
const NEEDS_MORE = /^(challenges|linearizability|question|ticket|worksheet)\b/;
/** How often to save the clocks. Commands are saved before they're answered. */
const SAVE_MS = 1000;

/**
 * It sends the event `unsaved` if rooms can't be stored, and `locked` if that has to wait for another tab.
 * It sends `loading` when the rooms' worker starts, and then `progress` whenever `percent` has changed.
 */
export class LocalEngine extends EventTarget {
  /**
   * Nothing is loaded until the first socket or request, or until `start`.
   * @param {string | URL} runtime the folder from webapp/static_site/runtime.py, with a slash at the end
   * @param {{ persist?: boolean }} [options] persist: keep rooms in the browser's database
   */
  constructor(runtime, { persist = false } = {}) {
    super();
    this.runtime = new URL(runtime, location.href).href;
    this.persist = persist;
    this.language = document.documentElement.lang;
    /** @type {PythonWorker | null} */
    this.rooms = null;
    /** How much of Python its worker has downloaded. */
    this.percent = 0;
    /** The connected viewers by their number. @type {Map<number, LocalSocket>} */
    this.sockets = new Map();
    this.viewers = 0;
    /** The free places for jobs; null: its worker hasn't started. @type {(PythonWorker | null)[]} */
    this.free = Array(JOB_WORKERS).fill(null);
    /** Jobs that wait for a place. @type {((value?: unknown) => void)[]} */
    this.queue = [];
    /** Whether the database keeps up with the rooms. */
    this.isSaving = persist;
    /** Notifies the other tabs of changes. */
    this.tabs = persist ? new BroadcastChannel("quorumscope.rooms") : null;
    if (persist) this.keepSaving();
  }

  keepSaving() {
    this.tabs?.addEventListener("message", () => this.synchronize());
    setInterval(() => this.synchronize(), SAVE_MS);
    addEventListener("pagehide", ({ persisted }) => persisted && !this.rooms?.isShared && this.releaseLock());
    this.addEventListener("unsaved", () => {
      this.isSaving = false;
    });
    this.addEventListener("locked", async () => {
      this.isSaving = false;
      // If this fails, so will the worker, which reports it.
      await lock().catch(() => {});
      this.isSaving = true;
      this.synchronize();
    });
  }

  /** Save the clocks, and catch up with the other tabs. A hidden tab doesn't, because it may be frozen at any time. */
  synchronize() {
    const isIdle = this.rooms?.isReady && this.rooms.calls.length === 0;
    if (this.isSaving && isIdle && !document.hidden) this.rooms?.call(["synchronize"]).catch(() => {});
  }

  /**
   * End the worker if it may be in a transaction. WebKit's back-forward cache would freeze it with the database's lock.
   * All that it has answered is saved, so the viewers continue with a new one if the visitor comes back.
   */
  releaseLock() {
    if (!this.isSaving || !this.rooms?.isReady || this.rooms.calls.length === 0) return;
    this.rooms.end();
    for (const socket of this.sockets.values()) {
      socket.lose();
      addEventListener("pageshow", () => socket.connect(), { once: true });
    }
  }

  /**
   * Start the worker for the rooms, if it isn't running, and return it. Its `ready` fails if Python can't start, with a
   * DownloadError if that's the reason.
   * @param {boolean} [needsMore] whether to download the modules for all endpoints, too
   */
  start(needsMore = false) {
    if (this.rooms && !this.rooms.hasEnded) return this.rooms;
    // The worker reports a failure when it needs the database.
    if (this.persist) openDatabase().catch(() => {});
    this.percent = 0;
    const onEvent = (/** @type {WorkerMessage} */ message) => {
      const { viewer, event = "", json = "" } = message;
      this.percent = message.percent ?? this.percent;
      if (viewer) this.sockets.get(viewer)?.receive(event, JSON.parse(json));
      else this.dispatchEvent(new Event(event));
    };
    // A Python that's already running would download more modules without any progress, and block other tabs.
    const isShared = canKeepWorker() && !needsMore;
    this.rooms = new PythonWorker(["start", this.runtime, this.persist, needsMore], onEvent, isShared);
    this.dispatchEvent(new Event("loading"));
    return this.rooms;
  }

  /** Start Python for the next page: in a worker that outlives this one, or else as a snapshot. */
  prepareNextPage() {
    return canKeepWorker() ? this.start().ready : this.prepareSnapshot();
  }

  /** Make later starts faster. The first time, this takes another worker for a few seconds. */
  async prepareSnapshot() {
    if (await hasSnapshot(this.runtime, "rooms")) return;
    const worker = new PythonWorker(["snapshot", this.runtime]);
    // The next page continues the download. It would have to wait for the requests of a frozen worker.
    addEventListener("pagehide", () => worker.end(), { once: true });
    await worker.ready;
    worker.end();
  }

  /** Connect another viewer. */
  socket() {
    return new LocalSocket(this);
  }

  /**
   * Add a room from elsewhere, so that viewers can join it.
   * @param {object} room a SavedRoom (webapp/static_site/browser/memory_logs.py)
   */
  restore(room) {
    return this.start().call(["restore", JSON.stringify(room)]);
  }

  /**
   * Like the browser's `fetch`, for the features' endpoints. Aborting it, or canceling the body, stops the job.
   * @param {string} path without a slash at the start, such as "r/ID/history"
   * @param {RequestInit} [request]
   * @returns {Promise<Response>}
   */
  async fetch(path, { method = "GET", body, signal } = {}) {
    const bytes = new Uint8Array(await new Response(body).arrayBuffer());
    signal?.throwIfAborted();
    const room = path.match(/^r\/([\w-]+)/)?.[1] ?? new URLSearchParams(path.split("?")[1]).get("room");
    const stop = new AbortController();
    /** @type {ReadableStreamDefaultController<Uint8Array>} */
    let parts;
    const stream = new ReadableStream({
      start(controller) {
        parts = controller;
      },
      cancel: () => stop.abort(),
    });
    return new Promise((resolve, reject) => {
      /** @type {Response | undefined} */
      let response;
      const onPart = (/** @type {WorkerMessage} */ { status, text }) => {
        response ??= new Response(stream, { status });
        resolve(response);
        if (!stop.signal.aborted) parts.enqueue(new TextEncoder().encode(text));
      };
      const fail = (/** @type {unknown} */ reason) => {
        reject(reason);
        parts.error(reason);
        stop.abort();
      };
      signal?.addEventListener("abort", () => fail(signal.reason));
      this.start(NEEDS_MORE.test(path))
        .call(["fetch", room, this.language, method, path, bytes], onPart)
        .then((job) => job && this.runJob(["stream", this.language, job], onPart, stop.signal))
        .then(() => stop.signal.aborted || parts.close(), fail);
    });
  }

  /**
   * Run a job once a worker is free, and then give the worker back.
   * @param {Call} call @param {(part: WorkerMessage) => void} onPart @param {AbortSignal} signal
   */
  async runJob(call, onPart, signal) {
    while (this.free.length === 0) await new Promise((wake) => this.queue.push(wake));
    if (signal.aborted) return;
    const worker = this.free.pop() ?? new PythonWorker(["start", this.runtime, false]);
    let isRunning = true;
    try {
      await worker.ready;
      signal.addEventListener("abort", () => setTimeout(() => isRunning && worker.end(), CANCEL_MS));
      if (!signal.aborted) await worker.call(call, onPart);
    } finally {
      isRunning = false;
      if (worker.hasEnded) this.free.unshift(null);
      else this.free.push(worker);
      for (const wake of this.queue.splice(0)) wake();
    }
  }
}

/** A viewer. It has the parts of Socket.IO's socket that connection.js uses. */
class LocalSocket {
  connected = false;
  active = false;
  number = 0;
  io = { opts: {} };
  /** @type {{ event: string, listener: (value: any) => void }[]} */
  listeners = [];

  /** @param {LocalEngine} engine */
  constructor(engine) {
    this.engine = engine;
    this.connect();
  }

  connect() {
    this.active = true;
    const open = () => {
      if (!this.active || this.connected) return;
      this.connected = true;
      this.number = ++this.engine.viewers;
      this.engine.sockets.set(this.number, this);
      this.receive("connect");
    };
    this.engine.start().ready.then(open, (error) => this.receive("connect_error", error));
  }

  /** Leave the room. Its clock stops if it has no other viewers. */
  disconnect() {
    this.active = false;
    this.connected = false;
    if (!this.engine.sockets.delete(this.number)) return;
    // If the worker ends first, the viewer is gone, too.
    this.engine.rooms?.call(["disconnect", this.number]).catch(() => {});
    this.receive("disconnect", "io client disconnect");
  }

  /** The worker has ended. */
  lose() {
    this.connected = false;
    this.engine.sockets.delete(this.number);
    this.receive("disconnect", "transport close");
  }

  /** @param {string} event @param {(value: any) => void} listener */
  on(event, listener) {
    this.listeners.push({ event, listener });
  }

  /** Remove a listener, or all of them. @param {string} [event] @param {(value: any) => void} [listener] */
  off(event, listener) {
    if (event) this.listeners = this.listeners.filter((entry) => entry.event !== event || entry.listener !== listener);
    else this.listeners = [];
  }

  /** @param {string} event @param {unknown} [value] */
  receive(event, value) {
    for (const entry of this.listeners) if (entry.event === event) entry.listener(value);
  }

  /** @param {string} event @param {Record<string, any>} request */
  async emitWithAck(event, request) {
    const worker = this.engine.start();
    const json = JSON.stringify(request);
    const answer = await worker.call(["request", request.room, this.number, this.engine.language, event, json]);
    this.engine.tabs?.postMessage(null);
    return JSON.parse(answer);
  }
}

/**
 * Return true if a shared worker would outlive this page for a while, so that the next page finds Python running. Frames
 * already share an engine in their own way.
 */
function canKeepWorker() {
  let isSupported = false;
  const options = {
    get extendedLifetime() {
      isSupported = true;
      return true;
    },
  };
  try {
    new SharedWorker("https://", /** @type {WorkerOptions} */ (options));
  } catch {
    // A browser reads the options that it knows, and then refuses the URL.
  }
  return isSupported && window === top;
}

/** A worker with Python in it. It answers calls in order. */
class PythonWorker {
  /** Whether it has answered its first call, and hasn't ended. */
  isReady = false;
  hasEnded = false;
  /**
   * @type {{ resolve: (result: any) => void, reject: (error: Error) => void, onPart?: (part: WorkerMessage) => void }[]}
   */
  calls = [];

  /**
   * @param {Call} first @param {(event: WorkerMessage) => void} [onEvent]
   * @param {boolean} [isShared] whether to use the worker that the site's pages share
   */
  constructor(first, onEvent, isShared = false) {
    const script = new URL("../local/worker.js", import.meta.url);
    // The name has the runtime's version, and the script's URL has its own.
    const options = { type: /** @type {const} */ ("module"), name: String(first[1]), extendedLifetime: true };
    const worker = isShared ? new SharedWorker(script, options) : new Worker(script, options);
    this.isShared = isShared;
    this.port = worker instanceof Worker ? worker : worker.port;
    if (isShared) {
      // The worker can't tell that this page is gone.
      addEventListener("pagehide", ({ persisted }) => {
        this.call(persisted ? ["setTicking", false] : ["close"]).catch(() => {});
      });
      addEventListener("pageshow", ({ persisted }) => persisted && this.call(["setTicking", true]).catch(() => {}));
    }
    // Only a script that didn't arrive fails without a message.
    worker.onerror = (/** @type {ErrorEvent} */ { message }) =>
      this.end(message ? new Error(message) : new DownloadError("no worker"));
    this.port.onmessage = (/** @type {MessageEvent<WorkerMessage>} */ { data }) => {
      if (data.event) onEvent?.(data);
      else if (data.status) this.calls[0]?.onPart?.(data);
      else if (data.error) this.calls.shift()?.reject(new (data.isDownloadError ? DownloadError : Error)(data.error));
      else this.calls.shift()?.resolve(data.result);
    };
    this.ready = this.call(first);
    this.ready.then(
      () => {
        this.isReady = true;
      },
      (error) => this.end(error),
    );
  }

  /** @param {Call} call @param {(part: WorkerMessage) => void} [onPart] @returns {Promise<any>} */
  call(call, onPart) {
    this.port.postMessage(call);
    return new Promise((resolve, reject) => this.calls.push({ resolve, reject, onPart }));
  }

  /** @param {Error} error what the open calls fail with */
  end(error = new Error("the worker was ended")) {
    this.isReady = false;
    this.hasEnded = true;
    if (this.port instanceof Worker) this.port.terminate();
    else this.port.close();
    for (const { reject } of this.calls.splice(0)) reject(error);
  }
}
