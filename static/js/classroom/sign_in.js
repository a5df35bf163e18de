/**
 * The dialogs and buttons for signing in. entrance.js decides when to ask, and what follows.
 *
 * @import { SignIn } from "../lib/sign_ins.js"
 * @import { Choices, Offer, Person } from "./entrance.js"
 */
import { html, nothing } from "lit";
import { isLikelyBy, unclaimed } from "../learner/stored_work.js";
import { toast } from "../lib/dom.js";
import { signIns, syncCookies, updateSignIn } from "../lib/sign_ins.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { Entrance } from "./entrance.js";
import { button, checkbox, Dialog } from "./forms.js";

export const entrance = new Entrance({ askToContinue, askIfSamePerson });

/** @param {Person} person @param {Offer} offer */
async function askToContinue({ role, name, title }, { known, isAnother, wasRemembered }) {
  const fields = await new Dialog().ask(
    title || t("class.title"),
    html`<p>${t(`sign_in.about.${role}`, { name })}</p>
      ${isAnother ? html`<p><b>${t("sign_in.replaces", { known })}</b></p>` : nothing}
      ${isAnother ? checkbox("end", t("sign_in.end_other", { known }), t("sign_in.end_other_about")) : nothing}
      ${checkbox("remember", t("sign_in.remember"), t("sign_in.remember_about"), wasRemembered)}
      ${role === "student" ? workField(name) : nothing}`,
    {
      yes: t(role === "student" ? "join.continue_as" : "sign_in.as_teacher", { name }),
      no: t(isAnother ? "sign_in.stay" : "class.cancel", { known }),
      prefersNo: isAnother,
    },
  );
  return fields && { ...choicesIn(fields), endsOther: fields.has("end") };
}

/** Ask whose the solutions are that no one has handed in, if there are any. @param {string} name */
export function workField(name) {
  const count = unclaimed().length;
  const areLikelyTheirs = unclaimed().every((solution) => isLikelyBy(solution, name));
  return count ? checkbox("work", t("sign_in.work", {}, count), "", areLikelyTheirs) : nothing;
}

/** @param {FormData} fields @returns {Choices} */
export const choicesIn = (fields) => ({ remember: fields.get("remember") === "on", claimsWork: fields.has("work") });

/** @param {SignIn} other */
function askIfSamePerson({ name, title }) {
  const labels = { yes: t("sign_in.also_yes"), no: t("assignment.claim_no"), prefersNo: true };
  return new Dialog().ask(
    t("sign_in.also", { name }),
    html`<p>${t("sign_in.also_about", { name, title })}</p>`,
    labels,
  );
}

export const signOutLink = () =>
  html`<a class="button link-button" href=${urlOf("sign-out")}>${t("sign_out.title")}…</a>`;

/** Offer to remember someone who'd be signed out with the browser's session. @param {string} token @param {() => unknown} redraw */
export function rememberButton(token, redraw) {
  const signIn = signIns().find((other) => other.token === token);
  // An earlier student may have left, and no one else should decide this for them.
  if (signIn?.lasts !== "session" || !signIn.isCurrent) return nothing;
  const remember = async () => {
    updateSignIn(signIn, { token, lasts: "remembered" });
    await syncCookies();
    toast(t("sign_in.remembered"));
    redraw();
  };
  return html` · ${button(t("sign_in.remember_now"), remember, "link-button")}`;
}
