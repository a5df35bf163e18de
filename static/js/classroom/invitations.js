/**
 * Invitations to a class: the join code, and access links for assistants, for the projector, and for the owner's other
 * devices.
 *
 * @import { Classroom } from "../model/classroom.js"
 * @import { Prompt } from "./prompt.js"
 * @typedef {(typeof LINKS)[number]} Link
 */
import { startDialog } from "../lib/dialogs.js";
import { byId, copy, oneAtATime, setText, toast } from "../lib/dom.js";
import { withCurrentLanguage } from "../lib/http.js";
import { shortUrl, urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { ownsOpenClass } from "./classroom.js";

const LINKS = /** @type {const} */ (["assistant", "viewer", "owner"]);

/** @param {Classroom} classroom @param {Prompt} prompt */
export function startInvitations(classroom, prompt) {
  const useOnProjector = startProjectorButton(classroom);
  const dialog = startDialog("invite-dialog", "class-code", open);
  dialog.addEventListener("click", (event) => {
    const button = /** @type {HTMLElement} */ (event.target).closest("button");
    if (button?.dataset.copy) void copy(button);
    if (button?.dataset.replace) replace(/** @type {"assistant" | "viewer"} */ (button.dataset.replace));
  });
  setText(byId("invite-where"), shortUrl("join"));
  byId("invite-loopback").hidden = !isLoopback(location.hostname);
  classroom.on(["class"], () => dialog.open && show());

  async function open() {
    show();
    const isOwner = classroom.ownView?.role === "owner";
    byId("invite-staff").hidden = !isOwner;
    if (isOwner) for (const link of LINKS) showLink(link, (await classroom.do({ type: "invite", link }))?.token);
  }

  function show() {
    if (!classroom.classView) return;
    const { code, ended, locked } = classroom.classView;
    if (ended) dialog.close();
    setText(byId("invite-code"), code);
    byId("invite-locked").hidden = !locked;
    const picture = byId("invite-qr", HTMLImageElement);
    const source = urlOf(`join/${code}/qr.svg`);
    if (code && picture.getAttribute("src") !== source) picture.src = source;
    byId("invite-link", HTMLInputElement).value = urlOf(`join/${code}`);
  }

  /** @param {Link} link @param {string} [token] */
  function showLink(link, token) {
    if (!token) return;
    byId(`invite-${link}`, HTMLInputElement).value = urlOf(accessPath(classroom.id, link, token));
    if (link === "viewer") useOnProjector(token);
  }

  /** @param {"assistant" | "viewer"} link */
  function replace(link) {
    prompt.ask({
      title: t("invite.replace_title"),
      hint: t("invite.replace_hint"),
      go: t("invite.replace_go"),
      command: () => ({ type: "revoke", link }),
      onDone: ({ token }) => showLink(link, token),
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
 * @param {Classroom} classroom
 * @returns {(token: string) => void} replaces the access token
 */
function startProjectorButton(classroom) {
  const button = byId("projector", HTMLButtonElement);
  let token = "";
  /** @type {{ window: Window | null, token: string }} */
  let opened = { window: null, token };
  const use = (/** @type {string} */ newToken) => {
    token = newToken;
    button.disabled = false;
  };
  const request = oneAtATime(async () => {
    const answer = await classroom.do({ type: "invite", link: "viewer" });
    if (answer?.token) use(answer.token);
  });
  button.addEventListener("click", () => {
    if (opened.window && !opened.window.closed && opened.token === token) return opened.window.focus();
    opened = { window: window.open(withCurrentLanguage(accessPath(classroom.id, "viewer", token)), "_blank"), token };
    if (!opened.window) toast(t("classroom.window_blocked"));
  });
  classroom.on(["own_view", "class"], () => {
    button.hidden = !ownsOpenClass(classroom);
    if (!button.hidden && !token) void request();
  });
  return use;
}

/** Return the path of an access link. @param {string} id @param {Link} link @param {string} token */
function accessPath(id, link, token) {
  return `${link === "viewer" ? `class/${id}/board` : `teach/${id}`}#${link}=${encodeURIComponent(token)}`;
}
