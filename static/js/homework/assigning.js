/**
 * The dialog that gives a plan as homework, to a new course or to one of this browser's classes.
 *
 * @import { Plan } from "../classroom/plans.js"
 */
import { html, nothing } from "lit";
import { createClass, knownClasses, tokenFor } from "../classroom/access_tokens.js";
import { ask } from "../classroom/documents.js";
import { startDialog } from "../lib/dialogs.js";
import { byId, oneAtATime } from "../lib/dom.js";
import { send, withCurrentLanguage } from "../lib/http.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { onFields, termsFields, termsIn, usualTerms } from "./sheet.js";

/**
 * @param {() => Plan} planOf @param {{ now_ms: number, limits: { title: number } }} boot
 * @param {(refusal: { sentence?: string, field?: string }) => void} onBadPlan
 */
export function startAssigning(planOf, { now_ms, limits }, onBadPlan) {
  /** Those that haven't ended. @type {{ id: string, title: string, homework: number }[]} */
  let classes = [];
  let [chosen, problem] = ["", ""];
  const tokenOf = (/** @type {string} */ id) => tokenFor(id, ["owner", "assistant"])?.token ?? "";
  const dialog = startDialog("assign", "plan-assign", async () => {
    draw();
    const tokens = [...knownClasses().keys()].map(tokenOf).filter(Boolean).slice(0, 100);
    const listed = await send("classes/mine", { tokens });
    classes = Array.isArray(listed) ? listed.filter((one) => one.id && !one.ended) : [];
    chosen = classes.find(({ homework }) => homework)?.id ?? "";
    draw();
  });

  const assign = oneAtATime(async (/** @type {FormData} */ fields) => {
    const form = { plan: planOf(), terms: termsIn(fields) };
    // Check the plan first, so that a mistake leaves no empty course behind.
    let { error } = await send("plan/check", form.plan);
    if (error === undefined && !chosen) {
      const title = String(fields.get("title"));
      const onCreated = (/** @type {string} */ id) => {
        classes.push({ id, title, homework: 0 });
        chosen = id;
      };
      error = (await createClass({ title }, onCreated)) ?? undefined;
    }
    if (error === undefined && chosen)
      ({ error } = await ask(`classes/${chosen}/homework`, tokenOf(chosen), "POST", form));
    if (error === undefined) return chosen && location.assign(withCurrentLanguage(`teach/${chosen}/gradebook`));
    if (error?.field?.startsWith("items[")) {
      dialog.close();
      return onBadPlan(error);
    }
    problem = error?.sentence ?? t("teach.no_answer");
    return draw();
  });

  function draw() {
    const choose = (/** @type {{ target: HTMLSelectElement }} */ { target }) => {
      chosen = target.value;
      draw();
    };
    const choices = [{ id: "", title: t("homework.new_course") }, ...classes];
    const hasActivity = planOf().items.some(({ kind }) => kind === "activity");
    show(
      html`<form class="form" @submit=${onFields(assign)}>
        <label class="form-field">${t("homework.course")}<select name="course" @change=${choose}>
          ${choices.map(({ id, title }) => html`<option value=${id} .selected=${id === chosen}>${title}</option>`)}</select></label>
        <label class="form-field" ?hidden=${chosen !== ""}>${t("homework.course_name")}<input name="title" maxlength=${limits.title}
          ?required=${!chosen} value=${t("homework.course_named")}></label>
        ${termsFields(usualTerms(now_ms))}
        ${hasActivity ? html`<p class="soft">${t("homework.no_activities")}</p>` : nothing}
        <p class="problem" role="alert">${problem}</p>
        <p><button class="button primary">${t("homework.give")}</button></p>
      </form>`,
      byId("assign-form"),
    );
  }
}
