/**
 * The pictures of a lesson's steps: the cluster at one moment of the scripted run, or a solved worksheet.
 *
 * @import { LessonPlan, LessonStep } from "../app.js"
 * @import { Clusters } from "../lessons/figures.js"
 * @import { Shown } from "../model/picture_types.js"
 * @import { Timeline } from "../model/timeline.js"
 */

import { Stage } from "../draw/stage.js";
import { endOf, thingOf } from "../lessons/experiment.js";
import { planMode } from "../lessons/mode.js";
import { createElement } from "../lib/dom.js";
import { hiding, withStory } from "../model/picture_mode.js";
import { FIRST_KEY, sceneAt } from "../model/scene.js";
import { Selection } from "../model/selection.js";
import { titlesOf } from "../rooms/analysis/comparison_titles.js";
import { judgeOf, Worksheet } from "../worksheets/worksheet.js";

/**
 * Return a picture of each cluster that a step shows.
 * @param {LessonPlan} lesson @param {LessonStep} step @param {Clusters} run @param {number} still_us
 */
export function clusterStills(lesson, step, { timeline, comparison }, still_us) {
  const at_us = subjectsEnd(step, timeline) ?? still_us;
  const { bystanders, prepared_us, hides_threshold } = step;
  const mode = withStory(hiding(planMode(lesson), { threshold: hides_threshold }), { bystanders, prepared_us });
  const shownIn = (/** @type {Timeline} */ cluster) => {
    const scene = sceneAt(cluster, at_us, FIRST_KEY);
    if (!scene) throw new Error("nothing to draw");
    return { mode, scene, timeline: cluster, at_us, isMoving: false, selection: new Selection() };
  };
  const first = shownIn(timeline);
  if (!comparison) return [stillOf(first)];

  const second = shownIn(comparison);
  const [firstTitle, secondTitle] = titlesOf(first.scene.cluster, second.scene.cluster);
  if (step.cluster === "first") return [stillOf(first)];
  if (step.cluster === "comparison") return [stillOf(second, secondTitle)];
  return [stillOf(first, firstTitle), stillOf(second, secondTitle)];
}

/** A step can look back at an earlier operation. Return when that ended. @param {LessonStep} step @param {Timeline} timeline */
function subjectsEnd({ select }, timeline) {
  const entity = timeline.at("goal", select ?? "", Infinity)?.by;
  const thing = entity ? thingOf(timeline, entity) : null;
  return thing && endOf(timeline, thing);
}

/** @param {Shown} shown @param {string} [title] */
function stillOf(shown, title) {
  const figure = createElement("figure", "still");
  if (title) figure.append(createElement("figcaption", "soft", title));
  const box = figure.appendChild(createElement("div", "stage"));
  const draw = () => {
    stage.draw(shown);
    stage.move(shown);
  };
  const stage = new Stage(box, { onResize: draw }, { isPicture: true });
  draw();
  return figure;
}

/** Return a worksheet after its last tap. @param {string} name @param {string} taps */
export async function worksheetStill(name, taps) {
  const worksheet = new Worksheet(name, judgeOf(name), "picture");
  await worksheet.open(taps);
  const still = createElement("div", "still solved-worksheet");
  still.append(worksheet.figure);
  return still;
}
