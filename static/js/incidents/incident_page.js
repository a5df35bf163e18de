/**
 * A real incident, one step at a time, and then its fix. Both runs and all texts come with the page
 * (webapp/incidents/views.py).
 *
 * @import { Step } from "../player/step_player.js"
 * @import { Change } from "../wire.js"
 *
 * @typedef {{ changes: Change[], packed: string }} IncidentRun
 */
import { byId } from "../lib/dom.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { StepPlayer } from "../player/step_player.js";

/** @type {{ broken: IncidentRun, fixed: IncidentRun, step_ends_us: number[], is_fixed: boolean }} */
const { broken, fixed, step_ends_us, is_fixed } = startReadingPage();
const sentences = /** @type {HTMLElement[]} */ ([...byId("steps").children]);
/** The report gives the ending away, so only the incident's last step shows it. */
const source = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("[data-source]")]);

const steps = [...stepsOfIncident(), stepOfFix()];
const player = new StepPlayer(byId("main"));
// A tab in the background gets no frames, so the run waits for its viewer.
requestAnimationFrame(() => player.start(steps, is_fixed ? steps.length - 1 : 0));

/** @returns {Step[]} */
function stepsOfIncident() {
  const last = step_ends_us.length - 1;
  return step_ends_us.map((until_us, place) => ({
    changes: broken.changes,
    from_us: step_ends_us[place - 1] ?? 0,
    until_us,
    nextLabel: place === last ? t("incidents.try_fix") : undefined,
    showText() {
      showRun(broken);
      for (const [i, sentence] of sentences.entries()) sentence.hidden = i !== place;
      for (const paragraph of source) paragraph.hidden = place !== last;
    },
  }));
}

/** The fix plays from the end of the first step, which only sets the scene, to its last outcome. @returns {Step} */
function stepOfFix() {
  const { changes } = fixed;
  const outcomes = changes.filter(({ at_us, fields }) => fields?.kind === "operation" && fields.responded_us === at_us);
  const onward = byId("onward");
  return {
    changes,
    from_us: step_ends_us[0] ?? 0,
    until_us: Math.max(...outcomes.map(({ at_us }) => at_us)),
    nextLabel: onward.textContent,
    finish: () => onward.click(),
    showText: () => showRun(fixed),
  };
}

/** Show the text of the incident, or of its fix. @param {IncidentRun} run */
function showRun(run) {
  const fix = byId("fix");
  byId("report").hidden = run !== broken;
  fix.hidden = run !== fixed;
  byId("open", HTMLAnchorElement).href = urlOf(`run#${run.packed}`);
}
