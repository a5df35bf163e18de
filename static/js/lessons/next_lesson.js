/** @import { Progress } from "./progress.js" */
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

/**
 * Return a link to the unfinished lesson that the learner worked on last, or else to the first one that's left, or else
 * to the quiz.
 * @param {Progress} progress
 * @param {{ slug: string, number: number, title: string, minutes: number }[]} lessons
 */
export function nextLesson(progress, lessons) {
  const left = lessons.filter(({ slug }) => !progress.lesson(slug).finished);
  const begun = [...progress.lessons]
    .flatMap(([slug, { step }]) => left.filter((lesson) => step && lesson.slug === slug))
    .at(-1);
  const isNew = !begun && left.length === lessons.length;
  const next = begun ?? left[0];
  if (!next) return { url: urlOf("lessons/quiz"), label: t("contents.all_done"), about: "" };
  const { slug, number, title, minutes } = next;
  return {
    url: urlOf(`lessons/${slug}`),
    label: t(isNew ? "contents.start" : "contents.continue", { number }),
    about: t("contents.go_title", { title, count: minutes }),
  };
}
