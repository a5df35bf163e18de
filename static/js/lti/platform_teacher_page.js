/** A teacher's forms in a learning platform's frame (templates/lti/teachers). */

import { deadlineOf, deadlineText, openingOf } from "../assignments/deadlines.js";
import { readBoot } from "../lib/boot.js";
import { moment } from "../lib/class_requests.js";
import { byId, showProblem } from "../lib/dom.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

const DAY_MS = 86_400_000;
/** For this long, another click doesn't send a form again. */
const SENDING_MS = 10_000;

const { visitor, now_ms } = readBoot();
let sent_ms = -Infinity;
/** @type {{ popup: Window, form: HTMLFormElement } | null} */
let asking = null;

/** Return a suggested deadline in local time. @param {number} due_ms @param {number} earlier_ms last term's, or NaN */
function suggested(due_ms, earlier_ms) {
  if (!earlier_ms) return new Date(due_ms).setHours(23, 59);
  // This keeps the time of day, even if daylight saving time begins in between.
  const earlier = new Date(earlier_ms);
  return earlier.setDate(earlier.getDate() + Math.round((due_ms - earlier_ms) / DAY_MS));
}

/** Suggest a deadline, and send it in ms. @param {Element} deadline */
function startDeadline(deadline) {
  const [shown, sent] = deadline.querySelectorAll("input");
  shown.value = deadlineText(suggested(Number(sent.value), Number(shown.dataset.earlierMs)));
  shown.min = deadlineText(now_ms);
  onInput(shown, () => (sent.value = String(deadlineOf(shown.value))));
}

/** Show a chapter's dates while it's picked, and send its opening date in ms. @param {Element} dates */
function startDates(dates) {
  const [opening, sent, deadline] = dates.querySelectorAll("input");
  const pick = dates.parentElement?.querySelector("[name=chapter]");
  onInput(opening, () => {
    opening.disabled = deadline.disabled = pick instanceof HTMLInputElement && !pick.checked;
    dates.toggleAttribute("hidden", opening.disabled);
    opening.max = deadline.value;
    sent.value = String(openingOf(opening.value));
  });
}

/** Call a function now, and whenever anything in a field's form changes. @param {HTMLInputElement} field @param {() => void} update */
function onInput(field, update) {
  field.form?.addEventListener("input", update);
  update();
}

/**
 * Suggest a week for each picked chapter, because missing work gets 0 at its deadline. A date that the teacher has set
 * stays, and the chapters after it follow. With an opening date, that week starts then.
 * @param {HTMLFormElement} form
 */
function spaceDeadlines(form) {
  /** @type {Set<EventTarget | null>} */
  const edited = new Set();
  /** @type {NodeListOf<HTMLInputElement>} */
  const fields = form.querySelectorAll(".deadline [type=datetime-local]");
  const first = fields[0]?.value;
  /** @param {Event} event */
  const update = ({ target }) => {
    edited.add(target);
    let next = first;
    for (const field of fields) {
      const pick = field.closest(".chapter")?.querySelector("[name=chapter]");
      const opening = field.closest(".dates")?.querySelector("input");
      if (!opening || (pick && !pick.matches(":checked"))) continue;
      const opens = new Date(opening.value);
      const weekAfterOpening = opens.getTime() > now_ms ? suggested(opens.setDate(opens.getDate() + 7), Number.NaN) : 0;
      if (!edited.has(field)) field.value = weekAfterOpening ? deadlineText(weekAfterOpening) : next;
      const due = new Date(field.value);
      // While the teacher types, it may not be a date yet.
      if (due.getTime() > now_ms) next = deadlineText(due.setDate(due.getDate() + 7));
    }
  };
  // Before the deadlines are converted to ms.
  form.addEventListener("input", update, { capture: true });
  form.dispatchEvent(new Event("input"));
}

/** A frame can't see what the browser has stored for this site, but a separate window can. @param {HTMLFormElement} form */
function askInPopup(form) {
  const request = new URLSearchParams(visitor);
  asking?.popup.close();
  const popup = open(urlOf(`lti/proof#${request}`), "_blank", "popup,width=520,height=560");
  asking = popup && { popup, form };
  showProblem(byId("problem"), popup ? "" : t("proof.blocked"));
}

addEventListener("message", ({ origin, source, data }) => {
  if (origin !== window.origin || source !== asking?.popup) return;
  const { form, popup } = asking;
  asking = null;
  popup.close();
  for (const field of form.querySelectorAll("input")) field.value = data[field.name] ?? field.value;
  form.submit();
});

for (const form of document.forms) {
  form.addEventListener("submit", (event) => {
    if (event.timeStamp < sent_ms + SENDING_MS) {
      event.preventDefault();
    } else if ("opensProof" in form.dataset) {
      event.preventDefault();
      askInPopup(form);
    } else {
      sent_ms = event.timeStamp;
    }
  });
}
for (const deadline of document.querySelectorAll(".deadline")) startDeadline(deadline);
for (const dates of document.querySelectorAll(".dates")) startDates(dates);
for (const form of document.forms) spaceDeadlines(form);
for (const time of document.querySelectorAll("time")) time.textContent = moment(Number(time.dataset.ms));
document.forms.namedItem("deep-link")?.submit();
