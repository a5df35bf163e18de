/**
 * A lesson's maps: for each situation that a step's moves can reach, the best moves from there. They're computed ahead
 * of time (webapp/lessons/maps.py), and loaded after the first step.
 *
 * @import { App, LessonStep } from "../app.js"
 * @import { LessonCommand } from "./moves.js"
 * @import { Features } from "./situation.js"
 * @typedef {{ features: Features, commands: LessonCommand[], situations: Record<string, number[]> }} StepMap
 * @typedef {{ distance: number, moves: LessonCommand[] }} GoalPath how many moves it takes, and the best first ones.
 *   0: no more moves are needed; Infinity: a dead end
 */
import { situationOf } from "./situation.js";

export class Maps {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** By the ID of their step. @type {Record<string, StepMap>} */
    this.steps = {};
    /** Their address. It's null if the lesson has none, or once they're loaded. */
    this.url = app.boot.lesson?.hints ?? null;
    this.isLoading = false;
  }

  /** Load them, unless that's done. After a failure, the next call tries again. */
  async load() {
    if (!this.url || this.isLoading) return;
    this.isLoading = true;
    try {
      const answer = await fetch(this.url);
      if (!answer.ok) return;
      this.steps = await answer.json();
      this.url = null;
    } catch {
      // Until then, hints follow the script.
    } finally {
      this.isLoading = false;
      this.app.wake();
    }
  }

  /** @param {LessonStep} step */
  has(step) {
    return Object.hasOwn(this.steps, step.id);
  }

  /** Return the path from a moment's situation; null: it isn't on the map. @param {LessonStep} step @returns {GoalPath | null} */
  pathFrom(step, at_us = Infinity) {
    if (!this.has(step)) return null;
    const { features, commands, situations } = this.steps[step.id];
    const { timeline, comparison } = this.app.run;
    const entry = situations[situationOf(comparison ? [timeline, comparison] : [timeline], features, at_us)];
    if (!entry) return null;
    const [distance = Infinity, ...indexes] = entry;
    return { distance, moves: indexes.map((index) => commands[index]) };
  }
}
