/**
 * What a lesson changes about the time control: where its slider starts, and when Play replays the past instead of
 * running the room's clock.
 *
 * @import { App } from "../app.js"
 * @import { CoachEvent } from "./coach.js"
 * @import { Course } from "./course.js"
 * @import { CoachFacts } from "./facts.js"
 * @import { Turns } from "./turns.js"
 * @typedef {{ app: App, course: Course, turns: Turns, facts: CoachFacts, dispatch: (event: CoachEvent) => unknown }} Coach
 */
import { movesOf } from "../model/moves.js";

export class LessonClock {
  /** @param {Coach} coach */
  constructor(coach) {
    this.coach = coach;
  }

  /** When the cluster was ready. What came before has only set the scene. */
  get from_us() {
    return this.coach.course.step.prepared_us;
  }

  /** Whether the lesson has stopped time, and the learner can't continue it. */
  get isHeld() {
    const { leads, isHeld } = this.coach.facts;
    return leads && isHeld;
  }

  /** Whether nothing more will happen until the next move or step. */
  get isAtEnd() {
    const { app, turns } = this.coach;
    return app.playhead.pace.running ? turns.isOver : this.isHeld;
  }

  /** Where a replay starts: before the moves of the latest step that had any. */
  get replay_us() {
    const { app, course } = this.coach;
    const { timeline } = app.run;
    const lastMove_us = movesOf(timeline).at(-1) ?? 0;
    const stepEnds_us = course.steps
      .slice(0, course.place)
      .map(({ tasks }) => timeline.at("goal", tasks.at(-1) ?? "", Infinity)?.done_us ?? Infinity);
    return Math.max(app.range.from_us, ...stepEnds_us.filter((end_us) => end_us < lastMove_us));
  }

  /** The learner has used the time control. @param {string} type the command that it has sent to the room's clock */
  onCommand(type) {
    if (type === "pause" || type === "step") void this.coach.dispatch({ type: "paused" });
    if (type === "run") void this.coach.dispatch({ type: "ran" });
  }
}
