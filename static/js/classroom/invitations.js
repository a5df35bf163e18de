/**
 * Invitations to a class: the join code, and access links for assistants, for the projector, and for the owner's other
 * devices.
 *
 * @import { Classroom } from "./classroom.js"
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
    const isOwner = this.classroom.seat?.role === "owner";
    byId("invite-staff", HTMLElement).hidden = !isOwner;
    if (!isOwner) return;
    for (const link of LINKS) {
      const answer = await this.classroom.do({ type: "invite", link });
      if (answer?.key) this.take(link, answer.key);
    }
  }

  show() {
    const { seen } = this.classroom;
    if (!seen) return;
    if (seen.ended) this.dialog.close();
    setText(byId("invite-code", HTMLElement), seen.code);
    byId("invite-locked", HTMLElement).hidden = !seen.locked;
    const picture = byId("invite-qr", HTMLImageElement);
    const source = urlOf(`join/${seen.code}/qr.svg`);
    if (seen.code && picture.getAttribute("src") !== source) picture.src = source;
    byId("invite-link", HTMLInputElement).value = urlOf(`join/${seen.code}`);
  }

  /** @param {"assistant" | "viewer" | "owner"} link @param {string} key */
  take(link, key) {
    byId(`invite-${link}`, HTMLInputElement).value = urlOf(accessPath(this.classroom.id, link, key));
    if (link === "viewer") this.projector.use(key);
  }

  /** @param {"assistant" | "viewer"} link */
  replace(link) {
    this.prompt.ask({
      title: t("invite.replace_title"),
      hint: t("invite.replace_hint"),
      go: t("invite.replace_go"),
      command: () => ({ type: "revoke", link }),
      onDone: ({ key }) => key && this.take(link, key),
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
    this.key = "";
    let isRequesting = false;
    /** @type {{ window: Window | null, key: string }} */
    let opened = { window: null, key: "" };
    this.button.addEventListener("click", () => {
      const { key } = this;
      if (opened.window && !opened.window.closed && opened.key === key) return opened.window.focus();
      opened = { window: window.open(withCurrentLanguage(accessPath(classroom.id, "viewer", key)), "_blank"), key };
      if (!opened.window) toast(t("classroom.window_blocked"));
    });
    classroom.on(["seat", "class"], async () => {
      const isOffered = classroom.seat?.role === "owner" && classroom.seen?.ended === false;
      this.button.hidden = !isOffered;
      if (!isOffered || this.key || isRequesting) return;
      isRequesting = true;
      const answer = await classroom.do({ type: "invite", link: "viewer" });
      isRequesting = false;
      if (answer?.key) this.use(answer.key);
    });
  }

  /** @param {string} key */
  use(key) {
    this.key = key;
    this.button.disabled = false;
  }
}

/**
 * Return the path of an access link.
 * @param {string} id
 * @param {"owner" | "assistant" | "viewer"} link
 * @param {string} key
 */
function accessPath(id, link, key) {
  return `${link === "viewer" ? `class/${id}/board` : `teach/${id}`}#${link}=${encodeURIComponent(key)}`;
}
