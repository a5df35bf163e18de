/**
 * A student's own status in the class: where they are, what they can do, and the teacher's message. If there's nothing
 * to see, it says why, and where to go next.
 *
 * @import { App, Part } from "../app.js"
 * @import { ClassView, OwnView } from "../protocol.js"
 * @import { Classroom } from "./classroom.js"
 */
import { startDialog } from "../lib/dialogs.js";
import { byId, tell, toast } from "../lib/dom.js";
import { keepLanguage } from "../lib/http.js";
import { JOINED_AS, keep, REMOVED, recall } from "../lib/storage.js";
import { say } from "../lib/words.js";
import { forgetKey, keyTo } from "./access_tokens.js";
import { TYPED } from "./classroom.js";
import { Following } from "./shared_view.js";
import { Permissions } from "./student_room.js";

/** @param {App} app @param {Classroom} classroom @returns {Part[]} */
export function startAttending(app, classroom) {
  const following = new Following(app, classroom, () => card.show());
  const card = new StatusCard(classroom, following);
  startOwnName(app, classroom);
  startDeviceForm(classroom);
  classroom.on(["class", "seat"], () => card.show());
  classroom.on(["out"], () => {
    forgetKey(classroom.id, classroom.key);
    if (classroom.out?.code === "removed") {
      // They may have been removed by accident, so let them join again.
      if (classroom.seat) keep(JOINED_AS, classroom.seat.name, true);
      keep(REMOVED, classroom.out.sentence, true);
      location.replace(keepLanguage("join"));
      return;
    }
    for (const dialog of document.querySelectorAll("dialog")) dialog.close();
    showOut(say("student.out"), classroom.out?.sentence ?? "", "join", say("student.join"));
    byId("out-title", HTMLElement).focus();
  });
  return [following, new Permissions(app, classroom)];
}

class StatusCard {
  /** @param {Classroom} classroom @param {Following} following */
  constructor(classroom, following) {
    this.classroom = classroom;
    this.following = following;
    this.title = byId("attend-title", HTMLElement);
    this.back = byId("attend-back", HTMLButtonElement);
    this.dismiss = byId("attend-seen", HTMLButtonElement);
    /** Where the tab stores which message was dismissed. */
    this.storage = `quorumscope.word.${classroom.id}`;
    this.dismissed = Number(recall(this.storage, true) ?? -1);
    this.back.addEventListener("click", () => {
      following.back();
      this.title.focus();
    });
    this.dismiss.addEventListener("click", () => {
      this.dismissed = classroom.seat?.comment?.number ?? this.dismissed;
      keep(this.storage, String(this.dismissed), true);
      this.show();
      this.title.focus();
    });
  }

  show() {
    const { seen, seat } = this.classroom;
    if (!seen || !seat) return;
    const { isExploring } = this.following;
    const [state, title, hint] = stateOf(seen, seat, isExploring);
    const box = byId("attend", HTMLElement);
    box.hidden = false;
    box.dataset.state = state;
    tell(this.title, title);
    tell(byId("attend-hint", HTMLElement), hint);
    this.back.hidden = !isExploring;
    const { comment } = seat;
    const isNew = comment !== null && comment.number > this.dismissed;
    tell(byId("attend-text", HTMLElement), isNew ? comment.text : "");
    byId("attend-word", HTMLElement).hidden = this.dismiss.hidden = !isNew;
  }
}

/**
 * Return the most important status: its name, a title, and a sentence.
 * @param {ClassView} seen
 * @param {OwnView} seat
 * @param {boolean} isExploring
 * @returns {[string, string, string]}
 */
function stateOf(seen, seat, isExploring) {
  const { client, group } = seat;
  if (seen.ended) return ["ended", say("student.ended"), say("student.ended_hint")];
  if (seen.frozen) return ["frozen", say("student.frozen"), say("student.frozen_hint")];
  if (seat.mode === "own_copy") {
    if (seat.room === null) return ["waits", say("student.copy_wait"), say("student.copy_wait_hint")];
    return ["copy", say("student.copy"), say(seat.room === seen.stage ? "student.copy_staged" : "student.copy_hint")];
  }
  if (seat.mode === "hands_on") {
    if (client === null) return ["waits", say("student.client_wait"), say("student.client_wait_hint")];
    const title = group === null ? say("student.client", { client }) : say("student.client_in", { client, group });
    return ["client", title, say(seen.hands === "nodes" ? "student.client_breaks" : "student.client_hint", { client })];
  }
  if (isExploring) return ["wanders", say("student.wander"), say("student.wander_hint")];
  if (seen.board === "note" && seen.item) return ["note", seen.item.title, seen.item.caption];
  return seat.called_back
    ? ["called", say("student.called"), say("student.called_hint")]
    : ["follows", say("student.follow"), say("student.follow_hint")];
}

/** The student's name and raised hand, in the header. @param {App} app @param {Classroom} classroom */
function startOwnName(app, classroom) {
  const hand = byId("hand", HTMLButtonElement);
  const form = byId("me-form", HTMLFormElement);
  const field = byId("me-field", HTMLInputElement);
  field.maxLength = app.boot.limits?.name ?? -1;
  const showProblem = (/** @type {string} */ sentence) => {
    tell(byId("me-problem", HTMLElement), sentence);
    field.setAttribute("aria-invalid", String(sentence !== ""));
  };
  const dialog = startDialog("me-dialog", "me", () => {
    field.value = classroom.seat?.name ?? "";
    showProblem("");
    field.select();
  });
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    const answer = await classroom.line?.ask("class", { command: { type: "name", name: field.value } }, TYPED);
    if (answer && !answer.error) dialog.close();
    else showProblem(answer?.error.sentence ?? say("classroom.no_answer"));
  });
  byId("me-leave", HTMLButtonElement).addEventListener("click", () => {
    const { id, key, seen } = classroom;
    // The next user of this computer may be someone else.
    forgetKey(id, key);
    location.href = keepLanguage(seen && !seen.ended ? `join/${seen.code}` : "join");
  });
  hand.addEventListener("click", async () => {
    const answer = await classroom.do({ type: "hand", up: classroom.seat?.hand !== true });
    if (answer === null) toast(say("classroom.no_answer"));
  });
  classroom.on(["class", "seat"], () => {
    const { seen, seat } = classroom;
    if (!seen || !seat) return;
    tell(byId("class-title", HTMLElement), seen.title);
    tell(byId("me-name", HTMLElement), seat.name);
    tell(byId("me-not", HTMLElement), say("student.not_you", { name: seat.name }));
    hand.setAttribute("aria-pressed", String(seat.hand));
    byId("me", HTMLElement).hidden = false;
    hand.hidden = form.hidden = seen.ended;
  });
}

/** Let in the student's other device, by the number that it shows. @param {Classroom} classroom */
function startDeviceForm(classroom) {
  const form = byId("device-form", HTMLFormElement);
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    const number = Number(byId("device-number", HTMLInputElement).value);
    const answer = await classroom.line?.ask("class", { command: { type: "confirm_device", number } }, TYPED);
    tell(byId("device-problem", HTMLElement), answer ? (answer.error?.sentence ?? "") : say("classroom.no_answer"));
    if (!answer?.accepted) return;
    form.reset();
    byId("me-dialog", HTMLDialogElement).close();
    toast(say("student.device_added"));
  });
  classroom.on(["class"], () => (form.hidden = classroom.seen?.ended === true));
}

/** This browser has no access token for the class, or only a teacher's. @param {string} id */
export function showNoAccess(id) {
  const isStaff = keyTo(id, ["owner", "assistant"]) !== null;
  if (isStaff) showOut(say("student.staff"), say("student.staff_hint"), `teach/${id}`, say("student.teach"));
  else showOut(say("student.none"), say("student.none_hint"), "join", say("student.join"));
}

/** @param {string} title @param {string} why @param {string} path @param {string} on */
function showOut(title, why, path, on) {
  document.body.dataset.out = "";
  tell(byId("out-title", HTMLElement), title);
  tell(byId("out-why", HTMLElement), why);
  const link = byId("out-on", HTMLAnchorElement);
  link.href = keepLanguage(path);
  tell(link, on);
  byId("out", HTMLElement).hidden = false;
}
