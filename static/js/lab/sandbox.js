/**
 * Run a learner's Python where it can't do harm: in a worker (worker.js), inside a frame that has no origin and no
 * network. Assume that the code takes over that worker, so nothing that comes back can be trusted.
 *
 * Workers start from a snapshot. The page only accepts one from a worker that hasn't gotten any request yet.
 *
 * @import { Snapshot } from "../local/loader.js"
 * @typedef {{ folder: string, script: string, files: Record<string, Blob>, snapshot: Snapshot | null }} LabRuntime
 * @typedef {"loading" | "ready" | "missing" | "unreachable" | "unsupported" | "failed"} SandboxState
 *   unreachable: the download has failed
 * @typedef {{ text: string, onProgress: (value: unknown) => void, resolve: (value: unknown) => void,
 *   reject: (error: Error) => void, isForeign: boolean, progress?: unknown }} SandboxRequest
 */
import { canRunPython } from "../compatibility/python.js";
import { engine } from "../lib/http.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { DownloadError, downloadFiles, fromNetwork } from "../local/download.js";
import { hasSnapshot, readSnapshot, saveSnapshot } from "../local/snapshot.js";

/** The frame also inherits the page's policy, which allows this script by its hash (webapp/server/http/security.py). */
const FRAME_SCRIPT =
  "onmessage = ({ source, data, ports }) => source === parent && " +
  "(self.worker = new Worker(URL.createObjectURL(new Blob([data.script])))).postMessage(data.files, ports)";
const FRAME_POLICY = "default-src 'none'; script-src 'unsafe-inline' 'wasm-unsafe-eval' blob:; worker-src blob:";
const FRAME = `<meta http-equiv="Content-Security-Policy" content="${FRAME_POLICY}"><script>${FRAME_SCRIPT}</script>`;

/** The worker can't download anything, so it gets these files of the runtime. */
const FILES = [
  "lab.js",
  "loader.js",
  "pyodide.js",
  "pyodide.asm.js",
  "pyodide.wasm",
  "msgspec.wasm",
  "pyodide-lock.json",
  "lab.bin",
  "python_stdlib.zip",
];
/** How often to ask a server that has no runtime yet. */
const RETRY_MS = 2000;
const PROGRESS_MS = 50;
/** A worker that runs a learner's code and is silent for this long is stuck, or the browser has ended it. */
const SILENCE_MS = 30_000;
/** A worker that hasn't started Python after this long never will. A slow phone needs a fraction of it. */
const START_MS = 120_000;
/** How much a worker can send in a second. Each message counts as at least `MESSAGE_COST` characters. */
const CHARACTERS_MAX = 8_000_000;
const MESSAGE_COST = 8000;

/** It sends the event `change` when `state` or `percent` has changed. */
export class Sandbox extends EventTarget {
  /** @type {SandboxState} */
  state = "loading";
  /** How much of Python has been downloaded. */
  percent = 0;
  /** @type {LabRuntime | null} */
  #runtime = null;
  /** Whether the runtime came from the browser's database. */
  #isStored = false;
  /**
   * isTainted: it has run someone else's code.
   * @type {{ frame: HTMLIFrameElement, port: MessagePort, isTainted: boolean } | null}
   */
  #worker = null;
  /** The request that's waiting or running. @type {SandboxRequest | null} */
  #request = null;
  #watchdog = 0;
  /** How many characters the worker has sent in this second. */
  #charactersSent = 0;

  /** Start to load Python. That doesn't run any learner's code. */
  constructor() {
    super();
    setInterval(() => {
      this.#charactersSent = 0;
    }, 1000);
    void this.#load();
  }

  /** Whether Python didn't load. The next request tries again. */
  get #hasFailed() {
    return ["failed", "unreachable", "unsupported"].includes(this.state);
  }

  /** What's the matter and what to do about it, or "". */
  get advice() {
    return this.state === "loading" || this.state === "ready" ? "" : t(`python.${this.state}`);
  }

  /**
   * Stop the previous request, wait for Python, and return its answer as untrusted JSON. Errors have a sentence for the
   * learner.
   * @param {object} request for `answer` in webapp/static_site/browser/lab.py
   * @param {boolean} isForeign whether it runs someone else's code, which may change Python itself
   * @param {(value: unknown) => void} onProgress
   * @returns {Promise<unknown>}
   */
  ask(request, isForeign, onProgress) {
    this.stop();
    return new Promise((resolve, reject) => {
      this.#request = { text: JSON.stringify(request), isForeign, onProgress, resolve, reject };
      if (this.state === "ready") this.#send();
      else if (this.#hasFailed) void this.#load();
    });
  }

  /** End the current request, if any, with an AbortError. */
  stop() {
    if (!this.#request) return;
    this.#reject(new DOMException(t("python.stopped"), "AbortError"));
    if (this.state === "ready") this.#restartWorker();
  }

  /** Stop, and forget whatever someone else's code did to its worker. */
  reset() {
    this.stop();
    if (this.#worker?.isTainted) this.#restartWorker();
  }

  /** Download the runtime if necessary, and start a worker. If the server has none yet, keep asking. */
  async #load(mayUseStored = true) {
    if (!canRunPython()) return this.#giveUp("unsupported");
    if (this.#hasFailed) this.#setState("loading");
    try {
      const folder = await findRuntime();
      if (!folder) {
        setTimeout(() => this.#load(), RETRY_MS);
        this.#setState("missing");
        return;
      }
      this.#setState("loading");
      const stored = mayUseStored ? await findStored(folder) : null;
      this.#isStored = stored !== null;
      if (stored) this.#setPercent(100);
      this.#runtime = stored ?? (await download(folder, (percent) => this.#setPercent(percent)));
      this.#restartWorker();
    } catch (error) {
      this.#giveUp(error instanceof DownloadError ? "unreachable" : "failed");
    }
  }

  /** Replace the worker. Removing its frame ends it, even inside an endless loop. */
  #restartWorker() {
    if (!this.#runtime) return;
    this.#endWorker();
    const { script, files, snapshot } = this.#runtime;
    const message = { script, files: { ...files, snapshot } };
    const frame = Object.assign(document.createElement("iframe"), { hidden: true });
    const { port1: port, port2 } = new MessageChannel();
    frame.setAttribute("sandbox", "allow-scripts");
    frame.srcdoc = FRAME;
    frame.addEventListener("load", () => frame.contentWindow?.postMessage(message, "*", [port2]), { once: true });
    // A worker gets no request before it has said that it's ready, so only its first message is surely its own.
    port.onmessage = ({ data: first }) => {
      port.onmessage = ({ data }) => this.#receive(data);
      if (typeof first === "string") this.#receive(first);
      else this.#keepSnapshot(first);
    };
    this.#worker = { frame, port, isTainted: false };
    this.#charactersSent = 0;
    document.body.append(frame);
    this.#resetWatchdog(START_MS);
    this.#setState("loading");
  }

  /** Keep a snapshot for the next worker, and if there's room, for the next visit. @param {Snapshot} snapshot */
  #keepSnapshot(snapshot) {
    if (!this.#runtime) return;
    this.#runtime.snapshot = snapshot;
    // Files from the browser's cache would have to be unpacked and copied on every visit.
    const { folder, files } = this.#runtime;
    saveSnapshot(folder, "lab", { ...snapshot, files }).catch(console.info);
  }

  #endWorker() {
    clearTimeout(this.#watchdog);
    if (!this.#worker) return;
    this.#worker.port.onmessage = null;
    this.#worker.port.close();
    this.#worker.frame.remove();
    this.#worker = null;
  }

  /** Give the waiting request to the worker. */
  #send() {
    if (!this.#worker || !this.#request) return;
    this.#worker.isTainted ||= this.#request.isForeign;
    this.#worker.port.postMessage(this.#request.text);
    this.#resetWatchdog();
  }

  /** Handle a message from the worker. Anything unexpected ends it. @param {unknown} message a word, a space, and JSON */
  #receive(message) {
    if (typeof message !== "string") return this.#fail("crashed");
    this.#charactersSent += Math.max(message.length, MESSAGE_COST);
    if (this.#charactersSent > CHARACTERS_MAX) return this.#fail("too_much");

    const [kind] = message.split(" ", 1);
    if (kind === "ready" && this.state !== "ready") return this.#becomeReady();
    if (kind === "memory" || kind === "too_much") return this.#fail(kind);
    if (kind !== "progress" && kind !== "answer") return this.#fail("crashed");

    const request = this.#request;
    const value = parsed(message.slice(kind.length));
    if (!request || value === undefined) return this.#fail("crashed");
    if (kind === "progress") return this.#reportProgress(request, value);
    clearTimeout(this.#watchdog);
    this.#request = null;
    request.resolve(value);
  }

  #becomeReady() {
    this.state = "ready";
    clearTimeout(this.#watchdog);
    this.#send();
    this.dispatchEvent(new Event("change"));
  }

  /**
   * Pass on only the latest progress, because drawing takes longer than sending.
   * @param {SandboxRequest} request @param {unknown} value
   */
  #reportProgress(request, value) {
    this.#resetWatchdog();
    const isScheduled = request.progress !== undefined;
    if (!isScheduled)
      setTimeout(() => {
        if (request === this.#request) request.onProgress(request.progress);
        request.progress = undefined;
      }, PROGRESS_MS);
    request.progress = value;
  }

  #resetWatchdog(ms = SILENCE_MS) {
    clearTimeout(this.#watchdog);
    this.#watchdog = setTimeout(() => this.#fail("stuck"), ms);
  }

  /** Replace a worker that has misbehaved. @param {string} why */
  #fail(why) {
    if (this.state !== "ready") return this.#failToStart();
    this.#reject(new Error(t(`python.${why}`)));
    this.#restartWorker();
  }

  /** Stored files may be damaged, so try again with the site's. */
  #failToStart() {
    if (!this.#isStored) return this.#giveUp("failed");
    this.#endWorker();
    void this.#load(false);
  }

  /** Python didn't even start, so wait for the next request. @param {SandboxState} state */
  #giveUp(state) {
    this.#reject(new Error(t(`python.${state}`)));
    this.#endWorker();
    this.#setState(state);
  }

  /** @param {Error} error */
  #reject(error) {
    this.#request?.reject(error);
    this.#request = null;
  }

  /** @param {number} percent */
  #setPercent(percent) {
    this.percent = percent;
    this.dispatchEvent(new Event("change"));
  }

  /** @param {SandboxState} state */
  #setState(state) {
    if (state === this.state) return;
    this.state = state;
    this.dispatchEvent(new Event("change"));
  }
}

/** Return the runtime's URL, or null if a checkout hasn't built it yet. @returns {Promise<string | null>} */
async function findRuntime() {
  if (engine) return engine.runtime;
  const response = await fromNetwork(fetch(urlOf("python")));
  if (!response.ok) throw new DownloadError(`${response.url}: ${response.status}`);
  const { folder } = await response.json();
  return folder && new URL(folder, location.href).href;
}

/**
 * Keep the files as blobs. Buffers would be copied for each new worker, which would freeze the page.
 * @param {string} folder the runtime's URL @param {(percent: number) => void} onProgress
 */
async function download(folder, onProgress) {
  const downloads = Object.entries(downloadFiles(folder, FILES, onProgress));
  const files = Object.fromEntries(await Promise.all(downloads.map(async ([name, file]) => [name, await file])));
  return { folder, script: await files["lab.js"].text(), files, snapshot: null };
}

/** Return what an earlier visit has stored, if it can be read. @param {string} folder the runtime's URL */
async function findStored(folder) {
  if (!(await hasSnapshot(folder, "lab"))) return null;
  try {
    const { files = {}, ...snapshot } = await readSnapshot(folder, "lab");
    return { folder, script: await files["lab.js"].text(), files, snapshot };
  } catch {
    return null;
  }
}

/** Return undefined if it isn't JSON. @param {string} text @returns {unknown} */
function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
