/**
 * The clusters in a lecture's summary: each as the class saw it when it voted, with a link that replays it. They're
 * loaded when they come into view, because a whole class opens its summary at the same time.
 *
 * @import { ClassRequests } from "../lib/class_requests.js"
 * @import { ClusterStill, LectureQuestion, QuestionCluster } from "../wire.js"
 */

import { html, nothing } from "lit";
import { Thumbnail } from "../draw/thumbnail.js";
import { mayRetry } from "../lib/class_requests.js";
import { createElement } from "../lib/dom.js";
import { recordingUrl } from "../lib/recording_url.js";
import { show } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { hiding, WHOLE_PICTURE } from "../model/picture_mode.js";
import { keyOfResult, timelineOf } from "../model/saved_run.js";
import { titlesOf } from "../rooms/analysis/comparison_titles.js";

const RETRY_MS = 3000;

export class QuestionClusters {
  /** @param {ClassRequests} requests */
  constructor(requests) {
    this.requests = requests;
    /** A summary is redrawn often, and its pictures stay. @type {Map<string, HTMLElement>} */
    this.figures = new Map();
  }

  /** @param {LectureQuestion} question */
  figureOf({ number, has_cluster, has_replay }) {
    if (!has_cluster) return nothing;
    const name = `${number} ${has_replay}`;
    const figure = this.figures.get(name) ?? this.lazyFigure(number);
    this.figures.set(name, figure);
    return figure;
  }

  /** @param {number} number */
  lazyFigure(number) {
    const figure = createElement("div", "question-cluster");
    const viewport = new IntersectionObserver((entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      viewport.unobserve(figure);
      void this.load(figure, number);
    });
    viewport.observe(figure);
    return figure;
  }

  /** @param {HTMLElement} figure @param {number} number */
  async load(figure, number, failures = 0) {
    const answer = await this.requests.ask(`polls/${number}/cluster`);
    if ("error" in answer && mayRetry(answer, failures)) {
      setTimeout(() => this.load(figure, number, failures + 1), RETRY_MS);
    } else if ("error" in answer || !answer.still) {
      show(html`<small>${t("lecture.lost_cluster")}</small>`, figure);
    } else draw(figure, answer, answer.still);
  }
}

/** @param {HTMLElement} figure @param {QuestionCluster} cluster @param {ClusterStill} still */
function draw(figure, { key, replay }, { at_us, changes, comparison }) {
  const sides = comparison ? [changes, comparison] : [changes];
  const timelines = sides.map((keyframe) => timelineOf({ keyframe, changes: [], from_us: at_us }));
  const shownKey = key ?? keyOfResult(timelines[0], null);
  const [first, second] = timelines.map((timeline) => timeline.at("cluster", "cluster", at_us));
  const titles = first && second ? titlesOf(first, second) : [];
  const pictures = sides.map(() => new Thumbnail({ key: shownKey }, { isSmall: false }));
  const titled = pictures.map(({ box }, side) => html`${titles[side] ? html`<b>${titles[side]}</b>` : nothing}${box}`);
  const query = new URLSearchParams({ replay: String(at_us), key: shownKey });
  const link =
    replay && html`<a href=${recordingUrl(replay, String(query))} target="_blank">${t("lecture.replay")}</a>`;
  show(html`${titled}${link ?? nothing}`, figure);
  // As during the vote, because how many answers an operation needs can be the question.
  for (const [side, picture] of pictures.entries())
    picture.show({ now_us: at_us, changes: sides[side] }, hiding(WHOLE_PICTURE, { threshold: true }));
}
