/**
 * The one rule of the teacher's screen: what they open is either on the projector, or in their private column.
 *
 * This marks the overlay that the class gets with `data-shared`. private.css moves every other dialog, menu, and card to
 * the private column. So a new dialog is private until its part has an `overlay`, and overlay_view.js can draw it.
 *
 * @import { App, Overlay } from "../app.js"
 * @import { ClassRequests } from "../lib/class_requests.js"
 * @import { Joined, SharedOverlay } from "../wire.js"
 *
 * @typedef {object} Upload
 * @property {NonNullable<Overlay["content"]>} content
 * @property {Joined | null} joined the visit in which it was sent. A server that restarts forgets it
 * @property {string} id the server's name for it. Until that arrives, the previous one of the same kind, or ""
 * @property {"pending" | "done" | "failed"} state
 */
import { mayRetry, reasonOf } from "../lib/class_requests.js";
import { toast } from "../lib/dom.js";

/** Delay before a content that didn't arrive is sent again. */
const RETRY_MS = 2000;

/** If several are open, the first of these is on top. @type {SharedOverlay["kind"][]} */
const TOP_FIRST = ["show_me", "verdict", "card", "chart"];

export class OverlaySharing {
  /** @param {App} app @param {ClassRequests} requests */
  constructor(app, requests) {
    this.app = app;
    this.requests = requests;
    /** The one that the class sees. @type {Overlay | null} */
    this.current = null;
    /** @type {Upload | null} */
    this.upload = null;
  }

  /** Those that are open, the top one first. */
  get open() {
    const rank = (/** @type {Overlay} */ { shown }) => TOP_FIRST.indexOf(shown.kind);
    return this.app.parts.flatMap((part) => part.overlay ?? []).sort((a, b) => rank(a) - rank(b));
  }

  /** What to report to the class. @returns {SharedOverlay | null} */
  get shared() {
    const { current, upload } = this;
    if (!current?.content) return current?.shown ?? null;
    return upload?.id && upload.content.kind === current.content.kind ? { ...current.shown, content: upload.id } : null;
  }

  /** @param {boolean} isStageShared false: the teacher is looking at something that the class doesn't see */
  update(isStageShared) {
    const [top] = isStageShared ? this.open : [];
    if (top?.content) void this.send(top.content);
    const hasFailed = top?.content && top.content === this.upload?.content && this.upload.state === "failed";
    const current = top && !hasFailed ? top : null;
    if (current?.element !== this.current?.element) {
      this.current?.element.removeAttribute("data-shared");
      current?.element.setAttribute("data-shared", "");
    }
    this.current = current;
    // Otherwise, the next run of Show me would begin with a glimpse of this one.
    if (!top && this.upload?.state !== "pending") this.upload = null;
  }

  /** Give the server an overlay's content, unless it has it. One at a time, so that it keeps the latest. @param {Upload["content"]} content */
  async send(content) {
    const { joined } = this.app;
    const before = this.upload;
    if (before?.state === "pending" || (before?.content === content && before.joined === joined)) return;
    /** @type {Upload} */
    const upload = { content, joined, id: before?.content.kind === content.kind ? before.id : "", state: "pending" };
    this.upload = upload;
    const answer = await this.requests.ask("overlays", "POST", { content });
    upload.state = "error" in answer ? "failed" : "done";
    if (!("error" in answer)) upload.id = answer.id;
    else if (mayRetry(answer, Infinity)) setTimeout(() => this.forget(upload), RETRY_MS);
    else toast(reasonOf(answer));
    this.app.wake();
  }

  /** Let the next frame send a content again. @param {Upload} upload */
  forget(upload) {
    if (this.upload === upload) this.upload = null;
    this.app.wake();
  }

  closeAll() {
    for (const overlay of this.open) overlay.close();
  }
}
