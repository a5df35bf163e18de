/**
 * The form that makes a challenge from a cluster. It gives out a link only if the search finds a solution.
 *
 * @import { BreakChallenge, PlannedOperation } from "./model.js"
 */
import { html, nothing } from "lit";
import { announced, show } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { lines } from "../model/history.js";
import { typeOf } from "../model/operations.js";
import { backLink, clusterSummary, linkField, scoreText, stepText } from "./labels.js";
import { challengeLink, FAULTS_MAX } from "./links.js";
import { judge } from "./model.js";

const FAULTS = ["delay", "loss", "crash", "partition", "reroute", "skew", "wipe"];
/** Each step writes its own value, so that a read shows which write it saw. */
const VALUES = ["pear", "plum", "fig", "lime"];
const OLD_VALUE = "apple";
const ACTIONS = ["A write", "A read", "B write", "B read"];
/** For each guarantee, steps that can violate it. @type {Record<string, string[]>} */
const SUGGESTED = {
  linearizability: ["A write", "B read", "B read"],
  monotonic_reads: ["A write", "B read", "B read"],
  read_your_writes: ["A write", "A read"],
  no_lost_writes: ["B write", "A write"],
  convergence: ["A write"],
};

export class ChallengeMaker {
  /** @param {HTMLElement} root @param {Record<string, any>} cluster its settings, and `nodes` */
  constructor(root, cluster) {
    this.root = root;
    this.cluster = cluster;
    /** Counts the edits and searches. A search stops when it's out of date. */
    this.revision = 0;
    this.draw();
    this.suggest("linearizability");
  }

  /** @param {string} guarantee */
  suggest(guarantee) {
    const fields = this.root.querySelectorAll(/** @type {"select"} */ ("[name=step]"));
    for (const [turn, field] of fields.entries()) field.value = SUGGESTED[guarantee]?.[turn] ?? "";
  }

  /**
   * Return the challenge that the form describes, without a solution.
   *  @param {FormData} data  @returns {BreakChallenge}
   */
  challengeFrom(data) {
    // Without a latency profile or a distance, every message takes 1 ms, so messages travel in waves that are easy to pick from.
    const {
      nodes,
      kind: _kind,
      overlap: _overlap,
      thresholds: _thresholds,
      latency: _latency,
      distance_us: _distance,
      skipped_us: _skipped,
      earlier_operations: _earlier,
      ...settings
    } = this.cluster;
    const operations = data
      .getAll("step")
      .flatMap((action, turn) => (action ? [operationOf(String(action), turn)] : []));
    const space = {
      nodes,
      settings,
      operations,
      old_value: OLD_VALUE,
      guarantee: String(data.get("guarantee")),
      faults: data.getAll("fault").map(String),
    };
    return {
      kind: "break",
      slug: "",
      title: String(data.get("title")),
      story: String(data.get("story")),
      space: /** @type {any} */ (space), // The server checks it.
      best: [],
    };
  }

  /** Show the search's progress and then the link, unless the form changes first. @param {HTMLFormElement} form */
  async create(form) {
    const revision = ++this.revision;
    const isOutdated = () => revision !== this.revision || !this.root.isConnected;
    try {
      for await (const { status, link } of search(this.challengeFrom(new FormData(form)))) {
        if (isOutdated()) return;
        this.draw(status, link);
      }
    } catch (error) {
      if (!isOutdated()) this.draw(/** @type {Error} */ (error).message);
    }
  }

  draw(status = "", link = "") {
    const submit = (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      void this.create(/** @type {HTMLFormElement} */ (event.target));
    };
    const edit = () => {
      this.revision += 1;
      this.draw();
    };
    const step = (
      /** @type {string} */ _,
      /** @type {number} */ turn,
    ) => html`<select name="step" aria-label=${t("challenges.make.step", { step: turn + 1 })} ?required=${turn === 0}>
      <option value="">${t("challenges.make.no_step")}</option>
      ${ACTIONS.map((action) => html`<option value=${action}>${stepText(operationOf(action, turn))}</option>`)}
    </select>`;
    const fault = (/** @type {string} */ kind) =>
      html`<label class="button"><input type="checkbox" name="fault" value=${kind}
        ?checked=${kind === "loss"}> ${t(`challenges.fault.${kind}`)}</label>`;
    const result = link
      ? html`${linkField(t("challenges.make.link"), link)}<p><a class="button" href=${link}>${t("challenges.play")}</a></p>`
      : nothing;
    show(
      html`<form class="reading challenge-maker" @submit=${submit} @input=${edit}>
      <div>${backLink()}<h1 tabindex="-1">${t("challenges.make.title")}</h1></div>
      <fieldset><legend>${t("challenges.make.cluster")}</legend>${clusterSummary(this.cluster)}<p class="soft">${t("challenges.make.about")}</p></fieldset>
      <label>${t("challenges.make.name")} <input name="title" required maxlength="60"></label>
      <label>${t("challenges.make.story")} <input name="story" maxlength="200"></label>
      <label>${t("challenges.make.guarantee")}
        <select name="guarantee" @change=${(/** @type {{ target: HTMLSelectElement }} */ { target }) => this.suggest(target.value)}>
          ${Object.keys(SUGGESTED).map((name) => html`<option value=${name}>${t(`challenges.goal.${name}`)}</option>`)}
        </select>
      </label>
      <fieldset class="row"><legend>${t("challenges.make.steps")}</legend>${VALUES.map(step)}</fieldset>
      <fieldset class="row"><legend>${t("challenges.make.faults")}</legend>
        ${FAULTS.map(fault)}
      </fieldset>
      <p class="row"><button class="button primary"
        type="submit">${t("challenges.make.submit")}</button> <span ${announced}>${status}</span></p>
      ${result}
    </form>`,
      this.root,
    );
  }
}

/**
 * Search for a challenge's best solution. Throws an error with a sentence if the server refuses.
 * @param {BreakChallenge} challenge
 * @returns {AsyncGenerator<{ status: string, link?: string }>} the last one has the link, if there's a solution
 */
async function* search(challenge) {
  yield { status: t("challenges.make.searching", { runs: 0 }) };
  const withoutFaults = await judge(challenge, []);
  if (withoutFaults.won) return yield { status: t("challenges.make.trivial") };

  const body = JSON.stringify({ space: challenge.space, faults_max: FAULTS_MAX, needs_fewest: true });
  for await (const line of lines("search", { method: "POST", body })) {
    if (line.error) throw new Error(line.error.sentence);
    // A solution that may not have the fewest faults can't be the best.
    if (line.faults && !line.has_fewest_faults) return yield { status: t("challenges.make.out_of_runs") };
    // Make sure that the solution's run isn't too long to play.
    const best = line.faults ? (await judge(challenge, line.faults)).score : 0;
    const link = line.faults && best ? challengeLink({ ...challenge, best: line.faults }) : "";
    const facts = { runs: line.runs, depth: line.depth, score: scoreText(challenge, best) };
    yield { status: t(`challenges.make.${line.status ?? "searching"}`, facts), link };
  }
}

/** @param {string} action one of ACTIONS @param {number} turn @returns {PlannedOperation} */
function operationOf(action, turn) {
  const [client = "", type = ""] = action.split(" ");
  const operation = { type, client, key: "x", ...(typeOf(type).takes_value && { value: VALUES[turn] }) };
  return /** @type {PlannedOperation} */ (operation);
}
