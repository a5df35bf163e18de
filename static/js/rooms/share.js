/**
 * Share or export a run: links to the room and to a recording, a player for other pages, pictures, and the data. The
 * recording ends at the moment on screen.
 *
 * @import { App } from "../app.js"
 * @import { Shared } from "../wire.js"
 */

import { date_ms } from "../lib/date.js";
import { byId, download, setText, toast } from "../lib/dom.js";
import { engine, fetchFrom } from "../lib/http.js";
import { checkNetwork, copy, sharedUrlOf, warnBelow } from "../lib/links.js";
import { recordingUrl } from "../lib/recording_url.js";
import { keptUntil } from "../lib/retention.js";
import { milliseconds, t } from "../lib/words.js";
import { FIRST_KEY } from "../model/scene.js";
import { ImageDownloads } from "./image_downloads.js";

export class Share {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.dialog = byId("share-dialog", HTMLDialogElement);
    warnBelow(this.dialog.firstElementChild);
    /** Where the recording ends. */
    this.at_us = 0;
    /** @type {Shared | null} */
    this.shared = null;
    /** Whether the traffic is on at that moment. */
    this.isRunning = false;
    const downloads = new ImageDownloads(app, this.dialog);
    this.dialog.addEventListener("click", (event) => {
      const button = /** @type {HTMLElement} */ (event.target).closest("button");
      if (button?.dataset.copy) void copy(button);
      if (button?.dataset.file) void this.save(button.dataset.file).catch(() => toast(t("share.failed")));
    });
    this.dialog.addEventListener("close", () => downloads.cancel());
    byId("share-remix", HTMLButtonElement).addEventListener("click", () => void this.remix());
    this.dialog.addEventListener("input", () => this.shared && this.show());
    document.addEventListener("network", () => this.show());
  }

  /** Called when the dialog opens. */
  async open() {
    const { connection, playhead } = this.app;
    void checkNetwork();
    byId("share-history-first-only").hidden = !this.app.other;
    this.at_us = Math.floor(playhead.now());
    this.shared = null;
    this.show();
    // The picture is slightly behind the live state. Share everything that has happened.
    const shared = await connection.call("share", playhead.isLive ? {} : { at_us: this.at_us });
    // If this was the visitor's first click, the room has only been created now.
    this.show();
    if (!shared || "error" in shared) return setText(byId("share-run-hint", HTMLElement), t("share.unavailable"));
    this.shared = /** @type {Shared} */ (shared);
    this.at_us = this.shared.at_us;
    field("embed-to").value = String(Math.ceil(this.at_us / 100) / 10);
    this.isRunning = this.app.timeline.at("traffic", "traffic", this.at_us) !== null;
    // Traffic sets its own pace, so its speed would be wrong for what came before it.
    const speed = this.isRunning ? this.app.boot.speed.default : playhead.speed;
    field("embed-lasts").value = String(Number((0.001 / speed).toPrecision(3)));
    this.show();
  }

  /** Update the links and the embed code. */
  show() {
    const { shared } = this;
    const { room } = this.app.connection;
    // Without it, a link would show the key of the latest operation.
    const { key, timeline } = this.app;
    const latestKey = timeline.operationsBy(this.at_us, 1)[0]?.[1].key ?? FIRST_KEY;
    const keyQuery = key === FIRST_KEY && latestKey === FIRST_KEY ? [] : [`key=${encodeURIComponent(key)}`];
    field("share-room").value = room ? sharedUrlOf([`r/${room}`, ...keyQuery].join("?")) : "";
    const hint = this.app.run.loadsInParts ? "share.long_run_hint" : "share.run_hint";
    setText(
      byId("share-run-hint", HTMLElement),
      t(engine && shared?.run ? "local.too_long" : hint, { ms: milliseconds(this.at_us) }),
    );
    this.showRetention();
    setText(byId("share-digest", HTMLElement), shared?.digest ?? "…");
    field("share-run").value = shared ? recordingUrl(shared, ["replay", ...keyQuery].join("&")) : "";
    const options = shared && playerOptions(shared, this.isRunning);
    field("share-embed").value = shared && options ? embedCode(shared, options) : "";
    byId("share-starts-over").hidden = !options?.has("running");
  }

  /** Say how long the links work. A short recording is in its link, so it never expires. */
  showRetention() {
    const { kept_days, class_id } = this.app.boot;
    const recording = class_id ? t("share.kept_with_class") : keptUntil("share.kept", kept_days.recordings, date_ms());
    setText(byId("share-room-kept"), keptUntil("share.kept", kept_days.rooms, date_ms()));
    setText(byId("share-run-kept"), this.shared?.run ? recording : "");
  }

  /** Open a copy of the run up to this moment. */
  async remix() {
    const { app } = this;
    this.dialog.close();
    const answer = await app.connection.join("copy", { room: app.joined?.room ?? "", at_us: this.at_us });
    if (!answer || "error" in answer) return;
    app.leave();
    toast(t("share.remixed"));
  }

  /** Download one of the room's files. A plain link wouldn't send a class's access token. @param {string} file */
  async save(file) {
    const { room } = this.app.connection;
    if (!this.shared) return toast(t("share.failed"));
    const query = file === "player.html" ? playerOptions(this.shared, this.isRunning) : new URLSearchParams();
    query.set("until", String(this.at_us));
    const response = await fetchFrom(`r/${room}/${file}?${query}`);
    if (response.ok) download(await response.blob(), `quorumscope-${file}`);
    else toast((await response.json()).error.sentence);
  }
}

/** @param {Shared} shared @param {URLSearchParams} options */
function embedCode({ packed, run }, options) {
  const address = sharedUrlOf(packed ? `embed?${options}#${packed}` : `embed/${run}?${options}`);
  const source = address.replaceAll("&", "&amp;");
  return `<iframe src="${source}" width="640" height="540" title="${t("app.name")}" loading="lazy"></iframe>`;
}

/** Return the dialog's options, for both the embed and the saved file. @param {Shared} shared @param {boolean} isRunning */
function playerOptions({ packed, at_us }, isRunning) {
  const lasts_s = Math.min(10, Math.max(0.001, Number(field("embed-lasts").value) || 1));
  const speed = String(Number((0.001 / lasts_s).toPrecision(3)));
  const options = new URLSearchParams({ view: field("embed-view").value, speed });
  const from = Number(field("embed-from").value);
  const to = Number(field("embed-to").value);
  if (from > 0) options.set("from", String(from));
  if (to > from) options.set("to", String(to));
  const reachesEnd = to <= from || 1000 * to >= at_us;
  // A run that's stored on the server can't be continued.
  if (isRunning && reachesEnd && packed) options.set("running", "1");
  else if (field("embed-loop").checked) options.set("loop", "1");
  return options;
}

/** @param {string} id */
function field(id) {
  return /** @type {HTMLInputElement} */ (byId(id, HTMLElement));
}
