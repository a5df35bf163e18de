/** The teacher's plans, classes, and rooms that this browser knows. */

import { byId, onSubmit, setText, whileDisabled } from "../lib/dom.js";
import { startReadingPage } from "../lib/theme.js";
import { t } from "../lib/words.js";
import { AccountClasses, createClass, popPendingTitle } from "./access_tokens.js";
import { ClassList } from "./class_list.js";
import { PlanList } from "./plans.js";

const boot = startReadingPage();

const account = new AccountClasses(boot.accounts);
const list = new ClassList(account);
const plans = new PlanList(boot.example, boot.title_max);
const name = byId("teach-name", HTMLInputElement);
const start = byId("teach-start", HTMLButtonElement);
const pendingTitle = popPendingTitle();
if (pendingTitle) {
  name.value = pendingTitle;
  start.focus();
}

onSubmit(byId("teach-new"), async () => {
  // A double click creates only one class.
  if (start.disabled) return;
  const refusal = await whileDisabled(start, createClass({ title: name.value.trim() || t("teach.named") }));
  if (refusal) setText(byId("teach-problem"), refusal.sentence ?? t("teach.no_answer"));
});

// Update the list when the teacher returns from a class, or when another tab has created one.
for (const event of ["pageshow", "storage"]) {
  addEventListener(event, () => {
    void account.load().then(() => list.load());
    plans.draw();
  });
}
