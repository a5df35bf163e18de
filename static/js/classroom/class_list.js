/**
 * The teacher's list: the classes that this browser has a teacher's access token for.
 *
 * @import { TemplateResult } from "lit"
 * @import { Error as Refusal } from "../wire.js"
 * @import { AccountClasses } from "./access_tokens.js"
 *
 * @typedef {object} Listed a class as the server describes it (webapp/classroom/views.py)
 * @property {string} id
 * @property {"owner" | "assistant"} role
 * @property {string} title
 * @property {string | null} code
 * @property {boolean} ended
 * @property {number} here how many students are online
 * @property {number} members how many have joined
 * @property {number} homework how many assignments it has
 * @property {number} opened_ms
 * @property {number | null} kept_until_ms when the server deletes the class if no one uses it until then
 * @property {number} rooms how many clusters it has
 * @property {number} runs how many recordings were shared
 *
 * @typedef {{ id: string, title: string, token: string }} Known a class that this browser has an access token for
 */
import { html, nothing, render, repeat } from "lit";
import { byId, setText } from "../lib/dom.js";
import { send, withCurrentLanguage } from "../lib/http.js";
import { t } from "../lib/words.js";
import { forgetToken, knownClasses, tokenFor } from "./access_tokens.js";
import { ask, day, fileName, moment, reasonOf, saveFile, startDeletion } from "./documents.js";

/** How many access tokens fit in one request. */
const TOKENS_MAX = 100;

/** @param {{ id: string }} row */
const idOf = ({ id }) => id;

export class ClassList {
  /** @param {AccountClasses} account */
  constructor(account) {
    this.account = account;
    this.list = byId("teach-classes");
    this.note = byId("teach-note");
    this.again = byId("teach-again", HTMLButtonElement);
    this.again.addEventListener("click", () => void this.load());
    this.confirmDeletion = startDeletion("delete");
    /** The result of the latest action. */
    this.news = "";
    /** Counts requests: only the latest one matters. */
    this.requests = 0;
  }

  async load() {
    const number = ++this.requests;
    const known = [...knownClasses()].flatMap(([id, { title }]) => {
      const held = tokenFor(id, ["owner", "assistant"]);
      return held ? [{ id, title, token: held.token }] : [];
    });
    this.again.hidden = true;
    if (known.length && !this.list.children.length) setText(this.note, t("teach.loading"));
    /** @type {(Listed | { error: Refusal })[]} */
    const listed = [];
    for (let from = 0; from < known.length; from += TOKENS_MAX) {
      const answer = await send("classes/mine", {
        tokens: known.slice(from, from + TOKENS_MAX).map(({ token }) => token),
      });
      if (number !== this.requests) return;
      if (!Array.isArray(answer)) {
        render(nothing, this.list);
        setText(this.note, answer.error?.sentence ?? t("teach.failed"));
        this.again.hidden = false;
        return;
      }
      listed.push(...answer);
    }
    const card = (/** @type {Known} */ mine, /** @type {number} */ i) => {
      const one = /** @type {Listed | { error: Refusal }} */ (listed[i]);
      return "error" in one ? this.lostCard(mine, one.error) : this.card(one, mine.token);
    };
    render(repeat(known, idOf, card), this.list);
    setText(this.note, known.length ? this.news : `${this.news} ${t("teach.none")}`.trim());
  }

  /** @param {Listed} listed @param {string} token */
  card(listed, token) {
    const { id, title, role, ended } = listed;
    const isOwner = role === "owner";
    const inAccount = this.account.ids.has(id);
    const addable = isOwner && this.account.isSignedIn && !inAccount;
    const save = (/** @type {{ currentTarget: HTMLButtonElement }} */ { currentTarget }) =>
      saveFile(currentTarget, `classes/${id}/export`, token, fileName(title, "class.json"));
    return html`<li class="class-row" data-class=${id}>
      ${head(html`<a href=${withCurrentLanguage(`teach/${id}`)}>${title}</a>`, ended ? "ended" : "open")}
      <p class="class-facts">${factsOf(listed, isOwner && inAccount).map((text) => html`<span>${text}</span>`)}</p>
      <p class="row">
        ${listed.homework ? html`<a class="button primary" href=${withCurrentLanguage(`teach/${id}/gradebook`)}>${t("teach.gradebook")}</a>` : nothing}
        <a class="button" href=${withCurrentLanguage(`teach/${id}`)}
          aria-label=${t("teach.open_of", { title })}>${t("teach.open")}</a>
        <a class="button" href=${withCurrentLanguage(`teach/${id}/report`)}
          aria-label=${t("teach.report_of", { title })}>${t("teach.report")}</a>
        ${addable ? button("account.take_in", t("account.take_in_of", { title }), () => this.addToAccount(listed, token)) : nothing}
        ${isOwner ? button("teach.export", t("teach.export_of", { title }), save) : nothing}
        ${isOwner ? button("teach.delete", t("teach.delete_of", { title }), () => this.askToDelete(listed, token)) : nothing}
      </p>
    </li>`;
  }

  /** A class that this access token no longer opens. @param {Known} known @param {Refusal} error */
  lostCard({ id, title, token }, error) {
    const forget = () => {
      forgetToken(id, token);
      void this.load();
    };
    return html`<li class="class-row" data-class=${id}>
      ${head(title || id, "gone")}
      <p class="class-facts">${error.sentence}</p>
      <p class="row">${button("teach.forget", t("teach.forget_class", { title }), forget)}</p>
    </li>`;
  }

  /** @param {Listed} listed @param {string} token */
  async addToAccount({ id, title }, token) {
    const answer = await ask(`classes/${id}/account`, token, "POST");
    this.news = "error" in answer ? reasonOf(answer) : t("account.taken_in", { title });
    await this.account.load();
    await this.load();
    // The focused button is gone.
    /** @type {HTMLElement | null} */ (this.list.querySelector(`[data-class="${CSS.escape(id)}"] a`))?.focus();
  }

  /** Say what will be lost. @param {Listed} listed @param {string} token */
  askToDelete({ id, title, members, rooms, runs }, token) {
    const lost = [
      t("teach.delete_members", {}, members),
      t("teach.delete_rooms", {}, rooms),
      ...(runs ? [t("teach.delete_runs", {}, runs)] : []),
    ];
    render(
      lost.map((text) => html`<li>${text}</li>`),
      byId("delete-list"),
    );
    this.confirmDeletion(t("teach.delete_title", { title }), `classes/${id}`, token, () => {
      forgetToken(id);
      this.news = t("teach.deleted", { title });
      void this.load();
      // The focused element is gone.
      byId("teach-name").focus();
    });
  }
}

/** The facts on a class's card, in this order. @param {Listed} listed @param {boolean} isInAccount */
function factsOf({ code, ended, here, members, opened_ms, kept_until_ms, role }, isInAccount) {
  return [
    ...(ended || code === null ? [] : [t("teach.code", { code })]),
    t("teach.members", { here }, members),
    t("teach.opened", { when: moment(opened_ms) }),
    ...(kept_until_ms === null ? [] : [t("teach.stored_until", { when: day(kept_until_ms) })]),
    t(`teach.role.${role}`),
    ...(isInAccount ? [t("account.holds")] : []),
  ];
}

/** @param {string | TemplateResult} title @param {"open" | "ended" | "gone"} state */
function head(title, state) {
  return html`<div class="class-head"><h2>${title}</h2><span class="class-state"
    data-state=${state}>${t(`teach.state.${state}`)}</span></div>`;
}

/**
 * @param {string} code
 * @param {string} label what the button is about, for screen readers
 * @param {(event: any) => unknown} act
 */
function button(code, label, act) {
  return html`<button class="button quiet" type="button" aria-label=${label} @click=${act}>${t(code)}</button>`;
}
