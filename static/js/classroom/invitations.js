/**
 * Invitations to a class: the join code, and access links for assistants, for the projector, and for the owner's other
 * devices.
 *
 * @import { Classroom } from "../model/classroom.js"
 * @import { Prompt } from "./prompt.js"
 */
import { startDialog } from "../lib/dialogs.js";
import { byId, copy, setText, toast } from "../lib/dom.js";
import { withCurrentLanguage } from "../lib/http.js";
import { shortUrl, urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

const LINKS = /** @type {const} */ (["assistant", "viewer", "owner"]);

export class Invitations {
  /** @param {Classroom} classroom @param {Prompt} prompt @param {Projector} projector */
  constructor(classroom, prompt, projector) {
    this.classroom = classroom;
    this.prompt = prompt;
    this.projector = projector;
    this.dialog = startDialog("invite-dialog", "class-code", () => void this.open());
    this.dialog.addEventListener("click", (event) => {
      const button = /** @type {HTMLElement} */ (event.target).closest("button");
      if (button?.dataset.copy) void copy(button);
      if (button?.dataset.replace) this.replace(/** @type {"assistant" | "viewer"} */ (button.dataset.replace));
    });
    setText(byId("invite-where", HTMLElement), shortUrl("join"));
    byId("invite-loopback", HTMLElement).hidden = !isLoopback(location.hostname);
    classroom.on(["class"], () => this.dialog.open && this.show());
  }

  async open() {
    this.show();
    const isOwner = this.classroom.ownView?.role === "owner";
    byId("invite-staff", HTMLElement).hidden = !isOwner;
    if (!isOwner) return;
    for (const link of LINKS) {
      const answer = await this.classroom.do({ type: "invite", link });
      if (answer?.token) this.storeLink(link, answer.token);
    }
  }

  show() {
    const { classView } = this.classroom;
    if (!classView) return;
    if (classView.ended) this.dialog.close();
    setText(byId("invite-code", HTMLElement), classView.code);
    byId("invite-locked", HTMLElement).hidden = !classView.locked;
    const picture = byId("invite-qr", HTMLImageElement);
    const source = urlOf(`join/${classView.code}/qr.svg`);
    if (classView.code && picture.getAttribute("src") !== source) picture.src = source;
    byId("invite-link", HTMLInputElement).value = urlOf(`join/${classView.code}`);
  }

  /** @param {"assistant" | "viewer" | "owner"} link @param {string} token */
  storeLink(link, token) {
    byId(`invite-${link}`, HTMLInputElement).value = urlOf(accessPath(this.classroom.id, link, token));
    if (link === "viewer") this.projector.use(token);
  }

  /** @param {"assistant" | "viewer"} link */
  replace(link) {
    this.prompt.ask({
      title: t("invite.replace_title"),
      hint: t("invite.replace_hint"),
      go: t("invite.replace_go"),
      command: () => ({ type: "revoke", link }),
      onDone: ({ token }) => token && this.storeLink(link, token),
    });
  }
}

/** Return true if an address works on this computer only. @param {string} host */
function isLoopback(host) {
  return host === "localhost" || host.endsWith(".localhost") || host === "[::1]" || /^127\.\d+\.\d+\.\d+$/.test(host);
}

/**
 * The button that opens the projector's page. Request its access token in advance, because browsers block windows that
 * open after the click.
 */
export class Projector {
  /** @param {Classroom} classroom */
  constructor(classroom) {
    this.button = byId("projector", HTMLButtonElement);
    this.token = "";
    let isRequesting = false;
    /** @type {{ window: Window | null, token: string }} */
    let opened = { window: null, token: "" };
    this.button.addEventListener("click", () => {
      const { token } = this;
      if (opened.window && !opened.window.closed && opened.token === token) return opened.window.focus();
      opened = { window: window.open(withCurrentLanguage(accessPath(classroom.id, "viewer", token)), "_blank"), token };
      if (!opened.window) toast(t("classroom.window_blocked"));
    });
    classroom.on(["own_view", "class"], async () => {
      const isOffered = classroom.ownView?.role === "owner" && classroom.classView?.ended === false;
      this.button.hidden = !isOffered;
      if (!isOffered || this.token || isRequesting) return;
      isRequesting = true;
      const answer = await classroom.do({ type: "invite", link: "viewer" });
      isRequesting = false;
      if (answer?.token) this.use(answer.token);
    });
  }

  /** @param {string} token */
  use(token) {
    this.token = token;
    this.button.disabled = false;
  }
}

/**
 * Return the path of an access link.
 * @param {string} id
 * @param {"owner" | "assistant" | "viewer"} link
 * @param {string} token
 */
function accessPath(id, link, token) {
  return `${link === "viewer" ? `class/${id}/board` : `teach/${id}`}#${link}=${encodeURIComponent(token)}`;
}
