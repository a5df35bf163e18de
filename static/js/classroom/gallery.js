/**
 * The gallery: a small live picture of each student's copy. It covers the class cluster while students try.
 *
 * It fetches only visible pictures, in turns, and at most one every PEEK_EVERY_MS. Turns follow the page's animation
 * frames, so a hidden page requests nothing.
 *
 * @import { App, Part } from "../app.js"
 * @import { RosterRow } from "../wire.js"
 */
import { html, nothing, repeat } from "lit";
import { Thumbnail } from "../draw/thumbnail.js";
import { byId } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";

/** Shortest time between two requests. */
const PEEK_EVERY_MS = 125;
/** Maximum parallel requests, so that slow connections can keep up. */
const PEEKS_MAX = 3;
/** Shortest time between two requests for the same room, and for a room without viewers, which is paused. */
const SAME_EVERY_MS = 1000;
const STILL_EVERY_MS = 30_000;
/** Refusals that are normal: the room may have been deleted since. */
const MAY_BE_GONE = new Set(["unknown_room", "not_your_room"]);

/** @implements {Part} */
export class Gallery {
  /** @param {App} app @param {(room: string) => void} visit */
  constructor(app, visit) {
    this.app = app;
    this.visit = visit;
    this.box = byId("gallery");
    this.list = byId("gallery-tiles");
    /** @type {Map<string, Tile>} */
    this.tiles = new Map();
    this.requested_ms = -Infinity;
    this.requests = 0;
    this.viewport = new IntersectionObserver((entries) => {
      for (const { target, isIntersecting } of entries) {
        const tile = this.tiles.get(/** @type {HTMLElement} */ (target).dataset.tile ?? "");
        if (tile) tile.isInSight = isIntersecting;
      }
    });
  }

  /** @param {readonly RosterRow[] | null} rows null: close the gallery */
  show(rows) {
    this.box.hidden = rows === null;
    const before = this.tiles;
    const students = rows?.filter(({ copy }) => copy !== null) ?? [];
    this.tiles = new Map();
    for (const student of students) {
      const tile = before.get(student.id) ?? new Tile(student);
      tile.update(student);
      this.tiles.set(student.id, tile);
    }
    this.drawTiles();
    this.app.wake();
    // Observing an element again does nothing.
    for (const item of this.list.children) this.viewport.observe(item);
  }

  drawTiles() {
    const tile = (/** @type {Tile} */ { student, picture }) => {
      const { id, name, copy } = student;
      const state = stateOf(student);
      return html`<li class="tile" data-tile=${id} data-state=${state}>
        <button class="card small" type="button" @click=${() => this.visit(copy ?? "")}>
          <div class="tile-picture">${picture?.box ?? nothing}</div>
          <b>${name}</b> <span>${state && t(`live.tile.${state}`)}</span>
        </button>
      </li>`;
    };
    show(
      repeat(this.tiles.values(), ({ student }) => student.id, tile),
      this.list,
    );
  }

  /** Refresh the visible tile that has waited longest, if another request is allowed. */
  move() {
    const now_ms = this.app.playhead.wall_ms();
    const mayRequest = now_ms - this.requested_ms >= PEEK_EVERY_MS && this.requests < PEEKS_MAX;
    /** @type {Tile | null} */
    let next = null;
    for (const tile of this.tiles.values()) {
      if (!tile.isInSight) continue;
      const every_ms = tile.student.here ? SAME_EVERY_MS : STILL_EVERY_MS;
      const isDue = !tile.isLoading && now_ms - tile.requested_ms >= every_ms;
      if (isDue && tile.requested_ms < (next?.requested_ms ?? Infinity)) next = tile;
    }
    if (next && mayRequest) void this.load(next, now_ms);
    if (this.tiles.size > 0) this.app.loop.requestIn(PEEK_EVERY_MS);
  }

  /** @param {Tile} tile @param {number} now_ms */
  async load(tile, now_ms) {
    this.requested_ms = now_ms;
    tile.requested_ms = now_ms;
    this.requests += 1;
    tile.isLoading = true;
    const answer = await this.app.connection.call("peek", { room: tile.student.copy }, MAY_BE_GONE);
    tile.isLoading = false;
    this.requests -= 1;
    if (!answer || "error" in answer || answer.frame.room !== tile.student.copy) return;
    tile.picture ??= new Thumbnail(this.app);
    tile.picture.show(answer.frame);
    this.drawTiles();
  }
}

/** Return the most important thing to say about a student; "": nothing. @param {RosterRow} student */
function stateOf({ score, hand, here }) {
  if (score !== null) return "solved";
  if (hand) return "hand";
  return here ? "" : "offline";
}

class Tile {
  /** @param {RosterRow} student */
  constructor(student) {
    this.student = student;
    /** Created when the tile is first visible. @type {Thumbnail | null} */
    this.picture = null;
    this.isInSight = false;
    this.isLoading = false;
    /** When the tile last requested its room, in ms of wall-clock time. */
    this.requested_ms = -Infinity;
  }

  /** Update the tile. If it has another room now, clear its picture. @param {RosterRow} student */
  update(student) {
    if (student.copy !== this.student.copy) {
      this.picture = null;
      this.requested_ms = -Infinity;
    }
    this.student = student;
  }
}
