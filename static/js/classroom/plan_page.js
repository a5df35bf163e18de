/**
 * The editor for a plan. Its ID is in the address, and every change is stored immediately.
 *
 * @import { Item, Plan } from "./plans.js"
 */
import { html, keyed, nothing, repeat } from "lit";
import { startAssigning } from "../homework/assigning.js";
import { byId, onClick, setText, whileDisabled } from "../lib/dom.js";
import { send } from "../lib/http.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { t } from "../lib/words.js";
import { createClass } from "./access_tokens.js";
import { inline } from "./material.js";
import { ItemForm, newItem } from "./plan_item.js";
import { exportPlan, newPlanId, problemOf, storedPlans, storePlan, summaryOf } from "./plans.js";

const KINDS = /** @type {const} */ ([
  "question",
  "cluster",
  "lesson",
  "challenge",
  "history",
  "exercise",
  "activity",
  "note",
]);

const boot = startReadingPage();
const id = location.hash.slice(1) || newPlanId();
history.replaceState(null, "", `#${id}`);
const title = byId("plan-title", HTMLInputElement);
const start = byId("plan-start", HTMLButtonElement);
const fields = byId("plan-item");
const problem = byId("plan-problem");
/** @type {Plan} */
let plan = { quorumscope_plan: 1, title: t("plan.named"), items: [] };
/** @type {ItemForm | null} */
let form = null;
/** The item that was removed last. @type {{ item: Item, place: number } | null} */
let removed = null;

title.addEventListener("input", () => {
  plan.title = title.value.trim() || t("plan.named");
  save();
});
onClick("plan-export", async () => {
  const { error } = await send("plan/check", plan);
  if (error) refuse(error);
  else exportPlan(plan);
});
start.addEventListener("click", async () => {
  const refusal = await whileDisabled(start, createClass({ title: plan.title, plan }));
  if (refusal) refuse(refusal);
});
startAssigning(() => plan, boot, refuse);
// Another tab may have changed this plan, or opened a sandbox for it.
addEventListener("storage", () =>
  JSON.stringify(storedPlans().get(id) ?? plan) === JSON.stringify(plan) ? draw() : load(),
);
load();

function load() {
  plan = storedPlans().get(id) ?? plan;
  title.value = plan.title;
  select(plan.items[0]);
}

function save() {
  setText(problem, storePlan(id, plan) ? "" : t("plan.not_saved"));
  draw();
}

/** @param {Item | undefined} item @param {string} [focus] a selector for the field to focus */
function select(item, focus) {
  if (item !== form?.item) form = item ? new ItemForm(item, boot, () => (storePlan(id, plan) ? draw() : save())) : null;
  draw();
  if (focus) /** @type {HTMLElement | null} */ (fields.querySelector(focus))?.focus();
}

/** @param {{ sentence?: string, field?: string }} refusal */
function refuse(refusal) {
  const { place, field, text } = problemOf(refusal);
  select(plan.items[place] ?? form?.item, `[name="${field}"]`);
  setText(problem, text);
  fields.addEventListener("input", save, { once: true });
}

/** Add an item, or move it. @param {Item} item @param {number} place */
function put(item, place) {
  const isNew = !plan.items.includes(item);
  plan.items = plan.items.filter((one) => one !== item);
  plan.items.splice(place, 0, item);
  if (item === removed?.item) removed = null;
  save();
  if (isNew) select(item, "[name]");
}

/** @param {Item} item @param {number} place */
function remove(item, place) {
  removed = { item, place };
  plan.items.splice(place, 1);
  select(plan.items[place] ?? plan.items.at(-1));
  save();
}

/** @param {string} label @param {() => unknown} onClick @param {boolean} [isOff] */
function button(label, onClick, isOff = false) {
  return html`<button class="button" type="button" aria-disabled=${isOff}
    @click=${() => isOff || onClick()}>${label}</button>`;
}

function draw() {
  const { items } = plan;
  const isFull = items.length >= boot.limits.items;
  const row = (/** @type {Item} */ item) => html`<li><button type="button" aria-current=${item === form?.item}
    @click=${() => select(item, "h2")}>
    <strong>${item.title || inline(item.ask?.question || t("plan.untitled"))}</strong>
    <span>${t(`plan.kind.${item.kind}`)} · ${t("plan.minutes", { minutes: item.minutes ?? 0 })}</span>
  </button></li>`;
  const list = html`<h2>${summaryOf(plan)}</h2>
    <ol class="agenda-items">${repeat(items, (item) => item, row)}</ol>
    <div class="row">
      ${KINDS.map((kind) => button(t(`plan.add.${kind}`), () => put(newItem(kind, boot, items), items.length), isFull))}
      ${removed ? button(t("plan.restore"), () => removed && put(removed.item, removed.place), isFull) : nothing}
    </div>`;
  show(list, byId("plan-items"));
  if (!form) return show(html`<p>${t("plan.empty")}</p>`, fields);
  const { item } = form;
  const place = items.indexOf(item);
  const head = html`<div class="row">
      <h2 tabindex="-1">${place + 1}. ${t(`plan.kind.${item.kind}`)}</h2>
      ${button(t("plan.up"), () => put(item, place - 1), place === 0)}
      ${button(t("plan.down"), () => put(item, place + 1), place === items.length - 1)}
      ${button(t("plan.duplicate"), () => put({ ...item }, place + 1), isFull)}
      ${button(t("plan.remove"), () => remove(item, place))}
    </div>
    <p class="soft">${t(`plan.about.${item.kind}`)}</p>`;
  show(html`${head}${keyed(item, form.draw())}`, fields);
}
