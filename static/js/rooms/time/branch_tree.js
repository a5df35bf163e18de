/**
 * The branch tree. Each branch has a picture of its current state, its name, its starting point, and how far it has
 * run.
 *
 * @import { App } from "../../app.js"
 * @import { Branch } from "../../wire.js"
 */
import { html, nothing, repeat } from "lit";
import { Thumbnail } from "../../draw/thumbnail.js";
import { byId, toast } from "../../lib/dom.js";
import { show, unlessTyped } from "../../lib/templates.js";
import { milliseconds, t } from "../../lib/words.js";
import { history } from "../../model/history.js";

const NAME_MAX = 40;

export class BranchTree {
  /** @param {App} app @param {HTMLDialogElement} dialog */
  constructor(app, dialog) {
    this.app = app;
    this.dialog = dialog;
    this.box = byId("branch-tree", HTMLElement);
    /**
     * Each branch's picture, and the state that it shows.
     * @type {Map<string, { thumbnail: Thumbnail, state: string }>}
     */
    this.pictures = new Map();
    /** Pictures are loaded one by one. If this number changes, stop loading. */
    this.loads = 0;
    /** The name of the branch on screen. */
    this.currentName = "";
    dialog.addEventListener("close", () => {
      this.loads += 1;
      show(nothing, this.box);
    });
  }

  /** @param {Branch[]} branches */
  show(branches) {
    show(this.list(branches, null), this.box);
    void this.load(branches);
  }

  /** @param {Branch[]} branches @param {string | null} parent @returns {unknown} */
  list(branches, parent) {
    const children = branches.filter((branch) => branch.parent === parent);
    if (!children.length) return nothing;
    const item = (/** @type {Branch} */ branch) =>
      html`<li class="branch-item">${this.card(branch, branches.indexOf(branch) + 1)}${this.list(branches, branch.room)}</li>`;
    return html`<ul class="branch-list">${repeat(children, ({ room }) => room, item)}</ul>`;
  }

  /** @param {Branch} branch @param {number} number its default name */
  card({ room, name, parent, forked_us, clock_us }, number) {
    const title = name ?? (parent === null ? t("branches.root") : t("branches.untitled", { number }));
    const isHere = room === this.app.joined?.room;
    if (isHere) this.currentName = title;
    const ms = milliseconds(clock_us);
    const rename = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
      const newName = target.value.trim();
      if (!newName || newName === name) target.value = title;
      else void this.app.connection.call("rename", { room, name: newName });
    };
    const select = (/** @type {{ target: HTMLInputElement }} */ { target }) => target.select();
    const button = (/** @type {string} */ code, /** @type {string} */ text, /** @type {() => void} */ press) =>
      html`<button class="button" type="button" data-branch-does="${code}-${room}" aria-label="${text}: ${title}"
        @click=${press}>${text}</button>`;
    const controls = isHere
      ? html`<strong class="here">${t("branches.here")}</strong>`
      : [
          button("go", t("branches.go"), () => this.go(room)),
          button("compare", t("branches.compare"), () => void this.compare(room, title)),
        ];
    return html`<article class="card small branch" data-room=${room} aria-label=${title} aria-current=${isHere ? "true" : nothing}>
      ${this.pictureOf(room).thumbnail.box}
      <div class="branch-words">
        <input class="branch-name" maxlength=${NAME_MAX} autocomplete="off" spellcheck="false"
          data-branch-does="name-${room}" aria-label=${t("branches.name", { title })}
          ${unlessTyped(title)} @focus=${select}
          @keydown=${(/** @type {any} */ event) => event.key === "Enter" && select(event)} @change=${rename}>
        <p class="soft">${forked_us === null ? t("branches.first", { ms }) : t("branches.forked", { ms, at: milliseconds(forked_us) })}</p>
        <p class="row">${controls}</p>
      </div>
    </article>`;
  }

  /** @param {string} room */
  pictureOf(room) {
    const picture = this.pictures.get(room) ?? { thumbnail: new Thumbnail(this.app), state: "" };
    this.pictures.set(room, picture);
    return picture;
  }

  /** @param {string} room */
  go(room) {
    this.dialog.close();
    this.app.leave();
    void this.app.connection.join("join", { room });
  }

  /** Compare a branch with this one. It's loaded up to its current state. @param {string} room @param {string} title */
  async compare(room, title) {
    this.dialog.close();
    const branch = await history(`r/${room}/history`).catch(() => null);
    if (!branch) return toast(t("branches.failed"));
    this.app.comparedBranch = { branchNames: [this.currentName, title], room, timeline: branch.timeline };
    this.app.redraw();
  }

  /** Update the pictures of branches that have changed. @param {Branch[]} branches */
  async load(branches) {
    const load = ++this.loads;
    for (const { room, clock_us, entries } of branches) {
      const picture = this.pictureOf(room);
      const state = `${clock_us} ${entries}`;
      if (picture.state === state) continue;
      const answer = await this.app.connection.call("peek", { room });
      if (load !== this.loads) return;
      if (!answer || "error" in answer) continue;
      picture.thumbnail.show(answer.frame);
      picture.state = state;
    }
  }
}
