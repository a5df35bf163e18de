/**
 * The window in which a teacher gives our page in a platform's frame one of their classes.
 * It only answers the page that opened it, so a stranger gains nothing by sending someone its address.
 */
import { html, nothing } from "lit";
import { button } from "../classroom/forms.js";
import { syncAccount } from "../classroom/teacher_access.js";
import { readBoot } from "../lib/boot.js";
import { reasonOf } from "../lib/class_requests.js";
import { byId, showProblem } from "../lib/dom.js";
import { send } from "../lib/http.js";
import { classesAs } from "../lib/sign_ins.js";
import { show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

const { accounts, account_proof, tokens_max } = readBoot();
const { name = "", platform = "" } = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
const isSignedIn = await syncAccount(Boolean(accounts?.signed_in));

/** @param {string} link a teacher's token */
function answer(link) {
  window.opener?.postMessage({ link, account: isSignedIn ? account_proof : "" }, window.origin);
}

async function classList() {
  const tokens = classesAs("teacher")
    .map(({ token }) => token)
    .slice(0, tokens_max);
  const classes = await send("classes/mine", { tokens });
  if (!Array.isArray(classes)) return showProblem(byId("problem"), reasonOf(classes));
  const rows = classes.flatMap((listed, place) =>
    "error" in listed
      ? []
      : html`<button class="card" @click=${() => answer(tokens[place])}><b>${listed.title}</b>
          <small>${t("class.students", {}, listed.members)}</small></button>`,
  );
  return html`<p>${rows.length ? t("proof.about", { name, platform }) : t("proof.none")}</p>${rows}`;
}

/** In this window, the pages for signing in would cut it off from the frame. */
function signInOffer() {
  if (!accounts || isSignedIn) return nothing;
  return html`<p class="row"><a class="button primary" href=${urlOf("account")} target="_blank">${t("proof.sign_in")}</a>
    ${button(t("proof.signed_in"), () => location.reload())}</p>`;
}

if (window.opener) show([await classList(), signInOffer()], byId("proofs"));
else showProblem(byId("problem"), t("proof.no_opener"));
