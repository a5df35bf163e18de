/**
 * The runs that a teacher sends to the class. Students get each as a link to their own copy.
 *
 * @import { App } from "../app.js"
 * @import { Classroom } from "../model/classroom.js"
 * @import { SentRun } from "../wire.js"
 */
import { html } from "lit";
import { byId, toast } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { button } from "./forms.js";
import { isVoting } from "./poll.js";

/** @param {SentRun} run @param {string} label */
export const sentRunLink = ({ recording, from_us }, label) =>
  html`<a class="button" target="_blank" href=${urlOf(`run/${recording}?replay=${from_us}`)}>${label}</a>`;

/** Offer to send the run in the dialog Share, if it's the class's. @param {App} app @param {Classroom} classroom */
export function offerSending(app, classroom) {
  const section = byId("share-class");
  section.hidden = app.run.room !== classroom.classView?.stage;
  const send = async () => {
    byId("share-dialog", HTMLDialogElement).close();
    const at_us = app.playhead.isLive ? null : Math.max(0, Math.floor(app.playhead.now()));
    const answer = await classroom.do({ type: "send_run", at_us });
    const { poll, interrupts_vote } = classroom.classView ?? {};
    const hasOpenVote = interrupts_vote || (poll && isVoting(poll));
    if (answer?.accepted) toast(t(hasOpenVote ? "sent_run.waits" : "sent_run.done"));
  };
  const action = button(t("sent_run.send"), send, "primary");
  show(html`<h3>${t("sent_run.class")}</h3><p class="soft">${t("sent_run.hint")}</p><p>${action}</p>`, section);
}
