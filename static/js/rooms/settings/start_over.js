/**
 * Start over with settings that don't fit the run so far. That run stays, as another branch.
 *
 * @import { App } from "../../app.js"
 */
import { startDialog } from "../../lib/dialogs.js";
import { byId, setText } from "../../lib/dom.js";
import { ownerOf, settingOf, uses } from "../../lib/protocols.js";
import { urlOf } from "../../lib/urls.js";
import { t, textOr } from "../../lib/words.js";
import { QUORUM_GROUP } from "./setting_fields.js";

const dialog = document.getElementById("start-over") && startDialog("start-over");

/** The settings that not every strategy has, and that a run can't do without. */
const ESSENTIAL = ["datacenters", "datatype"];

/**
 * If a strategy was refused because it doesn't fit this run, say why, and ask whether to start over with it. A page
 * without branches can't offer that.
 * @param {App} app @param {Record<string, unknown>} changes
 * @param {{ code: string, sentence: string, field?: string | null }} error
 */
export function offerToStartOver(app, changes, { code, sentence, field }) {
  const lacksSetting = code === "unsupported" && "strategy" in changes && ESSENTIAL.includes(field ?? "");
  if (code !== "not_portable" && !lacksSetting) return;
  const timeline = app.view?.timeline;
  const first = timeline?.versions("cluster", "cluster")[0]?.fields;
  if (!(dialog && first && app.can("arrange"))) return;

  const strategy = String(changes.strategy);
  const storesEverywhere = !uses({ strategy }, "n");
  let offer = t(storesEverywhere ? "start_over.offer_n" : "start_over.offer", { n: first.nodes });
  let accept = () => void startOver(app, storesEverywhere ? { ...changes, n: first.nodes } : changes);
  // A run that begins with an operation has no moment without data.
  if (lacksSetting || timeline.invoked.some((id) => timeline.at("operation", id, 0))) {
    offer = t("start_over.offer_sandbox");
    accept = () => void location.assign(urlOf(`sandbox?strategy=${strategy}`));
  }
  const name = textOr(`strategy.${strategy}`, strategy);
  setText(byId("start-over-title", HTMLElement), t("start_over.title", { name }));
  setText(byId("start-over-reason", HTMLElement), lacksSetting ? t(`start_over.lacks.${field}`) : sentence);
  setText(byId("start-over-offer", HTMLElement), offer);
  byId("start-over-yes", HTMLButtonElement).onclick = accept;
  // The refusal has also caused a toast with the same reason.
  byId("toasts", HTMLElement).lastElementChild?.remove();
  dialog.showModal();
}

/**
 * Start a branch at the run's beginning, with the current settings and these changes. Return the answer.
 * @param {App} app @param {Record<string, unknown>} changes
 */
export async function startOver({ actions, boot, playhead, view }, changes) {
  if (!view) return null;
  const { cluster } = view.scene;
  const first = view.timeline.versions("cluster", "cluster")[0]?.fields;
  // The quorums may not fit if nodes have joined or left since then.
  const kept = boot.settings.filter(
    ({ name, group, choices }) =>
      !ownerOf(name) && (group !== QUORUM_GROUP || choices || first?.nodes === cluster.nodes),
  );
  playhead.seek(0);
  const answer = await actions.configure({
    ...Object.fromEntries(kept.map(({ name }) => [name, settingOf(cluster, name)])),
    ...cluster.own,
    ...changes,
  });
  if (!answer || "error" in answer) playhead.goLive();
  return answer;
}
