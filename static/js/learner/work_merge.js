/**
 * How two records of the same thing become one, when a learner has worked on it on two devices. Pure.
 *
 * It never matters which of the two is the imported one, and merging either of them again changes nothing. What's
 * solved stays solved. Only if both are equally far does the time decide, because clocks differ, and because opening a
 * page on a new device isn't newer work.
 *
 * @import { ExerciseCode, IncidentProgress, LessonProgress, ListedSandbox, TicketDraft } from "./work_records.js"
 * @typedef {LessonProgress["answers"]} Answers
 */
import { isObject, newestFirst } from "./work_records.js";

/** Return JSON that doesn't depend on the order of an object's fields. @param {unknown} value */
export function canonical(value) {
  const sorted = (/** @type {object} */ object) => Object.entries(object).sort(([a], [b]) => (a < b ? -1 : 1));
  return JSON.stringify(value, (_, part) => (isObject(part) ? Object.fromEntries(sorted(part)) : part));
}

/**
 * Return the one that ranks higher. The first number that differs decides. If none does, their content decides, so that
 * both devices choose the same one.
 * @template T @param {T} a @param {T} b @param {(value: T) => (number | boolean)[]} rankOf
 */
function higher(a, b, rankOf) {
  const rankOfB = rankOf(b);
  const difference = rankOf(a)
    .map((part, i) => Number(part) - Number(rankOfB[i]))
    .find((part) => part !== 0);
  const isAHigher = difference === undefined ? canonical(a) > canonical(b) : difference > 0;
  return isAHigher ? a : b;
}

/**
 * Return the entries of both tables, and let `choose` decide where both have one.
 * @template T @param {Record<string, T>} a @param {Record<string, T>} b @param {(a: T, b: T) => T} choose
 */
function mergeTables(a, b, choose) {
  const merged = { ...a, ...b };
  for (const name of Object.keys(a)) if (Object.hasOwn(b, name)) merged[name] = choose(a[name], b[name]);
  return merged;
}

/** A file may have any text in a number's place. @param {string | undefined} text */
const numberIn = (text) => Number(text) || 0;

/** @param {LessonProgress} a @param {LessonProgress} b @returns {LessonProgress} */
export function mergeLessons(a, b) {
  /** Of two values, return that of the record that's further. @template T @param {T} ofA @param {T} ofB */
  function ofFurther(ofA, ofB) {
    const sideOf = (/** @type {LessonProgress} */ record, /** @type {T} */ value) => ({
      value,
      rank: [record.finished, record.reached, new Set(record.done).size, record.saved_ms],
    });
    return higher(sideOf(a, ofA), sideOf(b, ofB), ({ rank }) => rank).value;
  }
  const hasSeed = [a, b].some(({ answers }) => /^\d+$/.test(answers.seed ?? ""));
  return {
    // A room only fits its own step.
    ...ofFurther({ step: a.step, room: a.room }, { step: b.step, room: b.room }),
    reached: Math.max(a.reached, b.reached),
    answers: hasSeed ? mergeRounds(a.answers, b.answers) : mergeTables(a.answers, b.answers, ofFurther),
    hints: mergeTables(a.hints, b.hints, Math.max),
    done: [...new Set([...a.done, ...b.done])].sort(),
    finished: a.finished || b.finished,
    watched: a.watched || b.watched,
    saved_ms: Math.max(a.saved_ms, b.saved_ms),
  };
}

/**
 * Merge the answers in a check or a shift. A learner who starts one over has left its earlier rounds behind.
 * @param {Answers} a @param {Answers} b
 */
function mergeRounds(a, b) {
  const roundOf = (/** @type {Answers} */ answers) => ("seed" in answers ? numberIn(answers.round) : -1);
  if (roundOf(a) !== roundOf(b)) return roundOf(a) > roundOf(b) ? a : b;
  return "drills" in a || "drills" in b ? mergeShifts(a, b) : mergeChecks(a, b);
}

/**
 * With the same tickets, the later one counts, even if it has ended a streak: the learner has seen its cause.
 * @param {Answers} a @param {Answers} b see course/shifts.js
 */
function mergeShifts(a, b) {
  const hasSameTickets = a.seed === b.seed;
  return higher(a, b, ({ drills, streak }) => (hasSameTickets ? [drills, streak] : [streak, drills]).map(numberIn));
}

/** What a check stores for a kind of question, as in `needs-2`. Its outcome has no prefix. See course/check.js. */
const QUESTION_FIELD = /^(?:(choice|lesson|retries|needs|seed)-)?(.+)$/;
const CHECK_FIELDS = ["seed", "tries", "round"];

/** Keep the better side of each kind of question. @param {Answers} a @param {Answers} b @returns {Answers} */
function mergeChecks(a, b) {
  const questions = mergeTables(questionsIn(a), questionsIn(b), mergeQuestions);
  const complete = [a, b].filter((side) => canonical(questionsIn(side)) === canonical(questions));
  if (complete.length) return higher(complete[0], complete.at(-1) ?? a, ({ tries }) => [numberIn(tries)]);

  // Both sides may have counted the same tries, so their number is no longer known.
  const { seed, round } = higher(a, b, (side) => [numberIn(side.seed)]);
  /** @type {Answers} */
  const merged = { seed, ...(round && { round }) };
  for (const [name, question] of Object.entries(questions))
    for (const [field, value] of Object.entries(question))
      merged[field === "outcome" ? name : `${field}-${name}`] = value;
  return merged;
}

/** Return a check's answers by kind of question, each with the seed that it was asked with. @param {Answers} answers */
function questionsIn(answers) {
  /** @type {Map<string, Answers>} */
  const questions = new Map();
  for (const [key, value] of Object.entries(answers)) {
    if (CHECK_FIELDS.includes(key)) continue;
    const [, field = "outcome", name = ""] = key.match(QUESTION_FIELD) ?? [];
    questions.set(name, { seed: answers.seed, ...questions.get(name), [field]: value });
  }
  return Object.fromEntries(questions);
}

/** As with tickets, the later one of the same questions counts. @param {Answers} a @param {Answers} b */
function mergeQuestions(a, b) {
  const hasSameQuestions = a.seed === b.seed;
  return higher(a, b, ({ outcome, retries, needs }) => {
    // Version 3.0 only stored the outcome.
    const needed = Number(needs ?? (outcome === "right" ? 0 : 99)) || 0;
    const asked = [numberIn(retries), outcome !== undefined];
    return hasSameQuestions ? [needed === 0, ...asked, -needed] : [-needed, ...asked];
  });
}

/** @param {IncidentProgress} a @param {IncidentProgress} b @returns {IncidentProgress} */
export function mergeIncidents(a, b) {
  const further = higher(a, b, ({ round, choices, saved_ms }) => [round, choices.length, saved_ms]);
  return { ...further, finished: a.finished || b.finished };
}

/** @param {TicketDraft} a @param {TicketDraft} b */
export function mergeTicketDrafts(a, b) {
  return higher(a, b, ({ number, saved_ms }) => [number, saved_ms]);
}

/**
 * The newer code goes into the editor, and the other one among the earlier versions.
 * @param {ExerciseCode} a @param {ExerciseCode} b @returns {ExerciseCode}
 */
export function mergeCode(a, b) {
  const [draft = null, ...olderDraft] = newestFirst([a.draft ?? [], b.draft ?? []].flat());
  const [passed = null, ...olderPassed] = newestFirst([a.passed ?? [], b.passed ?? []].flat());
  const earlier = newestFirst([...olderDraft, ...olderPassed, ...a.earlier, ...b.earlier]);
  return { title: higher(a.title, b.title, ({ length }) => [length]), draft, passed, earlier };
}

/** @param {ListedSandbox} a @param {ListedSandbox} b */
export function mergeSandboxes(a, b) {
  return higher(a, b, ({ opened_ms }) => [opened_ms]);
}
