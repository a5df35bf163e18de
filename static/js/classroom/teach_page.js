/** The classes that this browser has a teacher's access token for, and a new one. */

import { html, nothing } from "lit";
import { ClassRequests, reasonOf } from "../lib/class_requests.js";
import { byId, onSubmit, showProblem, whileDisabled } from "../lib/dom.js";
import { send } from "../lib/http.js";
import { leaveWith, removeSignIns, signIns } from "../lib/sign_ins.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { button } from "./forms.js";
import { createClass, popPendingTitle, syncAccount } from "./teacher_access.js";

/** How many access tokens fit in one request. */
const TOKENS_MAX = 100;

const hasAccount = Boolean(startReadingPage().accounts?.signed_in);
const name = byId("teach-name", HTMLInputElement);
const create = byId("teach-create", HTMLButtonElement);
const problem = byId("teach-problem");
name.value = popPendingTitle() ?? "";

onSubmit(byId("teach-new"), async () => {
  // A double click creates only one class.
  if (create.disabled) return;
  const created = await whileDisabled(create, createClass(name.value.trim() || t("teach.named")));
  if (created && "error" in created) showProblem(problem, reasonOf(created));
  else if (created) location.assign(urlOf(`teach/${created.id}`));
});

async function load() {
  const isSignedIn = await syncAccount(hasAccount);
  // If only a cookie knows a class, its page asks first.
  const taught = signIns().filter(({ role }) => role === "teacher");
  leaveWith(taught);
  const known = taught.slice(0, TOKENS_MAX);
  byId("teach-sign-out").hidden = !known.length && !isSignedIn;
  const summaries = known.length ? await send("classes/mine", { tokens: known.map(({ token }) => token) }) : [];
  if (!Array.isArray(summaries)) return showProblem(problem, reasonOf(summaries));
  const row = (
    /** @type {(typeof known)[number]} */ { id, title, token, lasts, isCurrent },
    /** @type {number} */ index,
  ) => {
    const summary = summaries[index];
    const forget = () => removeSignIns((other) => other.token === token).then(load);
    if ("error" in summary)
      return html`<li class="card"><div><h2>${title || id}</h2><p class="soft">${summary.error.sentence}</p></div>
        ${button(t("teach.forget"), forget)}</li>`;
    const add = async () => {
      const answer = await new ClassRequests(id, token).ask("account", "POST");
      showProblem(problem, "error" in answer ? reasonOf(answer) : "");
      await load();
    };
    return html`<li class="card"><div><h2><a href=${urlOf(`teach/${id}`)}>${summary.title}</a></h2>
      <p class="soft">${t("class.students", {}, summary.members)}${lasts === "account" ? ` · ${t("account.holds")}` : ""}</p></div>
      ${isSignedIn && isCurrent && lasts !== "account" ? button(t("account.take_in"), add) : nothing}</li>`;
  };
  show(known.map(row), byId("teach-classes"));
}

// Update the list when the teacher returns from a class, or when another tab has created one.
for (const event of ["pageshow", "storage"]) addEventListener(event, load);
