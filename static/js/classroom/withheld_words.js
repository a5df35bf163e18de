/**
 * A student's live page comes without the words that follow a lesson's first vote, because they give its answer away.
 * They arrive vote by vote. See `render_for_students` in webapp/lessons/rendering.py.
 *
 * @import { LessonPlan } from "../app.js"
 */
import { fetchAnswer } from "../lib/http.js";

/** Delay before words that didn't arrive are requested again. */
const RETRY_MS = 2000;
const PLACEHOLDER = /^words (\d+)$/;

export class WithheldWords {
  /** @param {LessonPlan} lesson @param {() => void} onArrival */
  constructor(lesson, onArrival) {
    this.lesson = lesson;
    this.onArrival = onArrival;
    /** How many steps have their words. */
    this.stepCount = this.afterNextVote(0);
    this.isLoading = false;
  }

  /** Return true if a step has its words. Otherwise, request them. @param {number} place */
  request(place) {
    if (place >= this.stepCount && !this.isLoading) void this.load(place);
    return place < this.stepCount;
  }

  /** @param {number} place */
  async load(place) {
    const { slug, steps } = this.lesson;
    this.isLoading = true;
    const answer = await fetchAnswer(`lessons/${slug}/words/${steps[place].id}`, {});
    if ("error" in answer) await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    else {
      fillIn(answer.pieces);
      this.stepCount = this.afterNextVote(place);
    }
    this.isLoading = false;
    this.onArrival();
  }

  /** Return the place after the first prediction from `place` on, or else after the last step. @param {number} place */
  afterNextVote(place) {
    const { steps } = this.lesson;
    return steps.findIndex(({ kind }, i) => i >= place && kind === "predict") + 1 || steps.length;
  }
}

/** Replace placeholders with their text. Some are in figures that have moved to the stage. @param {readonly string[]} pieces */
function fillIn(pieces) {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_COMMENT);
  // Replacing a comment would end the walk.
  const comments = [];
  while (walker.nextNode()) comments.push(/** @type {Comment} */ (walker.currentNode));
  for (const node of comments) {
    const piece = pieces[Number(node.data.match(PLACEHOLDER)?.[1])];
    if (piece) node.replaceWith(piece);
  }
}
