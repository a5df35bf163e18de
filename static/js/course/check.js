/**
 * The rule for a chapter's check mark: one right answer to each kind of question, or three in a row after a miss. Pure.
 *
 * The progress has the learner's `seed`, and counts their `tries`. For the kind whose `storedName` is 2, it has "right"
 * or "wrong" under `2`, the place of the choice under `choice-2`, and maybe a slug under `lesson-2`. `retries-2` counts
 * how often the question was replaced, and `needs-2` how many right answers its kind still needs. `round` counts
 * how often the learner has started over. After an import, a kind may have the seed of another device, as `seed-2`.
 * learner/work_merge.js relies on these names.
 *
 * @import { Progress } from "../learner/progress.js"
 * @import { QuestionCard } from "../wire.js"
 */
import { storedName } from "../learner/numbered_questions.js";

/** Two would be too easy to guess. tests/webapp/course/test_guessing.py measures that. */
const STREAK = 3;

/** Imported progress may have any text in a number's place. @param {string | undefined} text */
const numberIn = (text) => (/^\d{1,9}$/.test(text ?? "") ? Number(text) : undefined);

/** Return the first answers of a check or a shift that begins, or begins again. @param {Record<string, string>} answers @param {number} seed */
export function nextRound(answers, seed) {
  const round = "seed" in answers ? (numberIn(answers.round) ?? 0) + 1 : 0;
  return { seed: String(seed), round: String(round) };
}

/** What a learner would recognize a question by. @param {QuestionCard} card */
export const gistOf = ({ quorums, rules, situation, choices }) => JSON.stringify([quorums, rules, situation, choices]);

export class ChapterCheck {
  /**
   * @param {Progress} progress @param {string} id @param {string[]} kinds
   * @param {(string | undefined)[]} [handedIn] for each kind of question, its result in an assignment
   */
  constructor(progress, id, kinds, handedIn = []) {
    this.progress = progress;
    this.id = id;
    this.handedIn = handedIn;
    this.names = kinds.map((kind) => storedName(id, kind));
    this.places = [...kinds.keys()];
  }

  get answers() {
    return this.progress.lesson(this.id).answers;
  }

  get hasBegun() {
    return numberIn(this.answers.seed) !== undefined;
  }

  /** The places of the kinds that still need right answers. */
  get missing() {
    return this.places.filter((place) => this.needs(place) > 0);
  }

  /** The place of the next question; -1: there's none. A missed one waits until the learner has it replaced. */
  get upcoming() {
    return this.missing.find((place) => this.outcome(place) !== "wrong") ?? -1;
  }

  /** How many answers the learner has given, here and in a class; undefined: version 3.0 didn't count them. */
  get tries() {
    const own = numberIn(this.answers.tries);
    const inClass = this.handedIn.filter((word) => word === "solved" || word === "wrong");
    return own === undefined ? undefined : own + inClass.length;
  }

  /** A check mark stays. @param {number} seed */
  begin(seed) {
    this.progress.change(this.id, ({ answers }) => ({
      step: "questions",
      answers: { ...nextRound(answers, seed), tries: "0" },
    }));
  }

  /** @param {"choice" | "lesson" | "retries" | "needs" | "seed"} name @param {number} place */
  stored(name, place) {
    return this.answers[`${name}-${this.names[place]}`];
  }

  /** @param {number} place @returns {string | undefined} */
  outcome(place) {
    return this.answers[this.names[place]];
  }

  /** @param {number} place */
  retries(place) {
    return numberIn(this.stored("retries", place)) ?? 0;
  }

  /** The next seed has another variant. @param {number} place */
  seed(place) {
    return (numberIn(this.stored("seed", place)) ?? Number(this.answers.seed)) + this.retries(place);
  }

  /** Return how many right answers in a row a kind still needs. @param {number} place */
  needs(place) {
    if (this.handedIn[place] === "solved") return 0;
    const counted = numberIn(this.stored("needs", place));
    if (counted !== undefined) return counted;
    // Version 3.0 only stored the outcome.
    if (this.outcome(place) === "right") return 0;
    const wasMissed = this.outcome(place) || this.retries(place) > 0 || this.handedIn[place] === "wrong";
    return wasMissed ? STREAK : 1;
  }

  /** @param {number} place @param {{ isRight: boolean, choice: number, lesson?: string | null }} answer */
  record(place, { isRight, choice, lesson }) {
    const name = this.names[place];
    const tries = numberIn(this.answers.tries);
    const result = {
      [name]: isRight ? "right" : "wrong",
      [`choice-${name}`]: String(choice),
      [`needs-${name}`]: String(isRight ? Math.max(0, this.needs(place) - 1) : STREAK),
      ...(lesson && { [`lesson-${name}`]: lesson }),
      ...(tries !== undefined && { tries: String(tries + 1) }),
    };
    this.progress.change(this.id, (known) => ({
      reached: Math.max(known.reached, place + 1),
      answers: { ...known.answers, ...result },
    }));
    this.markIfPassed();
  }

  /** It can also pass without an answer, if the only kind that was missing has left the check. */
  markIfPassed() {
    const isNewlyPassed = this.missing.length === 0 && !this.progress.lesson(this.id).finished;
    if (isNewlyPassed) this.progress.change(this.id, () => ({ finished: true }));
  }

  /** Replace a question with a new one of its kind. @param {number} place */
  replace(place) {
    const name = this.names[place];
    const outdated = [name, `choice-${name}`, `lesson-${name}`];
    this.progress.change(this.id, (known) => {
      const kept = Object.entries(known.answers).filter(([key]) => !outdated.includes(key));
      return { answers: { ...Object.fromEntries(kept), [`retries-${name}`]: String(this.retries(place) + 1) } };
    });
  }
}
