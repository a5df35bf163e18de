/**
 * The door of a class: its join code, who can come in, and who is waiting.
 *
 * @import { ClassCommand, PendingJoin, SetDoor } from "../wire.js"
 * @typedef {(command: ClassCommand) => unknown} SendToClass
 */
import { html, nothing } from "lit";
import { toast } from "../lib/dom.js";
import { copyUrl, sharedUrlOf, shortUrl, whyUnreachable } from "../lib/links.js";
import { announced, style } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { button, segments } from "./forms.js";

const DOORS = /** @type {const} */ (["open", "ask", "closed"]);

/** @param {SetDoor["door"]} door @param {SendToClass} send */
export function doorChoice(door, send) {
  return segments(
    t("door.title"),
    DOORS.map((choice) => [choice, t(`door.${choice}`)]),
    door,
    (chosen) => send({ type: "set_door", door: chosen }),
  );
}

/** @param {string} code */
export function copyLinkButton(code) {
  return button(t("door.copy"), () => {
    const link = sharedUrlOf(`join/${code}`);
    return copyUrl(link).then(
      () => toast(t("door.copied", { link })),
      () => prompt(t("door.copy"), link),
    );
  });
}

/** How latecomers join, in one line. @param {string} code */
export function codeLine(code) {
  const reason = whyUnreachable();
  const where = reason ? t(`door.unreachable.${reason}`) : shortUrl("join");
  return html`${where} <strong>${code}</strong>`;
}

/** Say how many are waiting, also to screen readers. @param {number} count @param {() => unknown} showThem */
export const waitingButton = (count, showThem) =>
  button(html`<span ${announced}>${t("door.waiting", {}, count)}</span>`, showThem, "tinted");

/** @param {readonly PendingJoin[]} waiting @param {SendToClass} send */
export function waitingList(waiting, send) {
  const answer = (/** @type {readonly PendingJoin[]} */ students, /** @type {boolean} */ admit) => () =>
    send({ type: "admit", numbers: students.map(({ number }) => number), admit });
  const row = (/** @type {PendingJoin} */ student) => html`<li>
    <span><b>${student.name}</b> <span class="soft">${t("door.number", { number: student.number })}</span></span>
    ${button(t("door.admit"), answer([student], true), "small")}${button(t("door.decline"), answer([student], false), "quiet")}
  </li>`;
  const answerAll = html`<p class="row">${button(t("door.admit_all", {}, waiting.length), answer(waiting, true))}
    ${button(t("door.decline_all"), answer(waiting, false), "quiet")}</p>`;
  return html`${waiting.length > 1 ? answerAll : nothing}<ul class="people">${waiting.map(row)}</ul>`;
}

/**
 * How to join, in letters that the last row can read.
 *  @param {{ code: string, has_platform: boolean, here: number }} view
 */
export function codeSheet({ code, has_platform, here }) {
  const count = html`<p class="code-count">${t("door.here", {}, here)}</p>`;
  if (!code)
    return html`<div class="cover-text"><h2>${t(has_platform ? "door.platform" : "door.is_closed")}</h2>${count}</div>`;
  const address = shortUrl("join");
  const isReachable = !whyUnreachable();
  // With the address in its URL, the picture loads again when that changes.
  const qr = html`<img class="code-qr" alt=${t("door.qr")} src=${urlOf(`join/${code}/qr.svg?for=${address}`)}>`;
  return html`<div class="code-sheet" ${style("--letters", address.length)}>
    <div class="code-words">
      <p class="soft">${t(isReachable ? "door.join_at" : "door.join_here")}</p><p class="code-address">${address}</p>
      <p class="soft">${t("door.with")}</p>
      <p class="code-letters"><span>${code.slice(0, 3)}</span><span>${code.slice(3)}</span></p>${count}
    </div>
    ${isReachable ? qr : html`<address-warning></address-warning>`}
  </div>`;
}
