/**
 * A learner's standing in the course: what's done, what's next, and what's due. Pure.
 *
 * @import { AssignmentSheet } from "../wire.js"
 * @import { assignedItems } from "./hand_in.js"
 * @import { Progress } from "./progress.js"
 * @typedef {{ id: string, isOwn: boolean, isQuestions: boolean }} Milestone a lesson, or a chapter's questions.
 *   isOwn: the site has added it, so it isn't part of the course
 */
import { kindsOfVersion2 } from "./numbered_questions.js";

/**
 * Return the state of each milestone. The next is the unfinished one that the learner worked on last, or else the first
 * unfinished one after their latest success. Lessons that they've skipped by passing the chapter's questions don't come
 * up again.
 * @param {Milestone[]} milestones @param {Progress} progress
 * @param {Map<string, boolean>} handedIn for what's assigned, the class decides. It knows all of a student's devices
 * @returns {("done" | "next" | "")[]}
 */
export function statesOf(milestones, progress, handedIn) {
  const isDone = (/** @type {Milestone} */ { id }) => handedIn.get(id) ?? progress.lesson(id).finished;
  const course = milestones.filter(({ isOwn }) => !isOwn);
  // The progress lists lessons in the order in which the learner last worked on them.
  const visited = [...progress.lessons.keys()].flatMap((slug) => course.filter(({ id }) => id === slug));
  const latest = visited.at(-1);
  const fromLatest = latest ? course.slice(course.indexOf(latest)) : [];
  const isSkipped = (/** @type {Milestone} */ milestone) => {
    const questions = course.slice(course.indexOf(milestone)).find(({ isQuestions }) => isQuestions);
    return questions && isDone(questions);
  };
  const candidates = [...fromLatest, ...course.filter((milestone) => !isSkipped(milestone))];
  const next = candidates.find((milestone) => !isDone(milestone));
  return milestones.map((milestone) => {
    if (isDone(milestone)) return "done";
    return milestone === next ? "next" : "";
  });
}

/**
 * Return whether a milestone is handed in, or else its deadline. Without `isDone`, the browser's own progress decides.
 * @param {string} id @param {ReturnType<typeof assignedItems>} items
 * @returns {{ isDone?: boolean, due_ms?: number, isUpcoming?: boolean }}
 */
export function dueOf(id, items) {
  const assigned = items.filter(({ kind, key, chapter, is_graded }) =>
    ["question", "tickets"].includes(kind) ? id === `questions-${chapter}` : is_graded && key === `lesson-${id}`,
  );
  const unfinished = assigned.filter(({ result }) => !result).sort((a, b) => a.due_ms - b.due_ms);
  const upcoming = unfinished.find(({ due_ms, joined }) => due_ms >= (joined.sheet?.now_ms ?? 0));
  const next = upcoming ?? unfinished.at(-1);
  if (next) return { isDone: false, due_ms: next.due_ms, isUpcoming: next === upcoming };

  // After a wrong answer, the course has new questions. An assignment of version 2.0 keeps the check mark that it had
  // for any answers.
  const isOfVersion2 = assigned.every(({ key }) => kindsOfVersion2(id).some((kind) => key === `question-${kind}`));
  const needsRetry = !isOfVersion2 && assigned.some(({ result }) => result?.word === "wrong");
  return assigned.length && !needsRetry ? { isDone: true } : {};
}

/** Return the chapters whose deadline is ahead, and how many items each has left. @param {AssignmentSheet} sheet */
export function openChapters({ assignments, now_ms }) {
  const open = assignments.filter(({ due_ms }) => due_ms >= now_ms).sort((a, b) => a.due_ms - b.due_ms);
  return open.map(({ title, due_ms, items, results }) => {
    const left = items.filter(({ key, kind, is_graded }) => (is_graded || kind === "exercise") && !results[key]);
    return { title, due_ms, left: left.length };
  });
}
