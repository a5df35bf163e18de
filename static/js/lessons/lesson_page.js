/** A lesson's page: the sandbox, with an experiment in its panel that introduces the controls one by one. */

import { AssignmentLink } from "../learner/assignment_link.js";
import { openAssignment } from "../learner/hand_in.js";
import { offerReturnLink } from "../learner/milestones.js";
import { Progress } from "../learner/progress.js";
import { startTerms } from "../learner/terms.js";
import { readBoot } from "../lib/boot.js";
import { byId } from "../lib/dom.js";
import { CLASSES, PROGRESS, readStored } from "../lib/storage.js";
import { openPage } from "../page.js";
import { parts } from "../parts.js";
import { loadAttempt } from "./attempt.js";
import { Card } from "./card.js";
import { Course } from "./course.js";
import { PUZZLE_HASH } from "./ending.js";
import { Controls, Results, StepView } from "./experiment.js";
import { courseMode } from "./mode.js";
import { Sizes } from "./sizes.js";

/** @type {import("../app.js").Boot & { lesson: import("../app.js").LessonPlan }} */
const boot = readBoot();
// A first visit begins at the first step, where no assignment matters. So it doesn't wait for the server to look.
const isFirstVisit = !readStored(CLASSES) && !readStored(PROGRESS) && !location.search && !location.hash;
const opening = openAssignment(new AssignmentLink());
if (!isFirstVisit) await opening;
offerReturnLink();

const course = new Course(boot.lesson, Progress.load());
const lastVisit = course.known;
// A friend's link leads straight to the puzzle.
if (location.hash === PUZZLE_HASH) course.goTo(course.steps.length - 1);
else course.goTo(course.placeOf(location.hash.slice(1)) ?? course.place);
// Only the tab's attempt says how many of a puzzle's actions were used.
const continuesStory = course.step.kind !== "puzzle" && course.step.id === lastVisit.step;
const room = loadAttempt(course.slug, course.step.id)?.room ?? (continuesStory ? lastVisit.room : null);
const waits = Boolean(boot.first_frame) && !room && course.place === 0;
const where = { ...boot, room, waits, study: { slug: course.slug, step: course.step.id } };

/** It needs the app, which needs a mode before that. @type {Card | undefined} */
let card;
const modeOf = () => courseMode(boot.lesson, course, card?.coach);
const app = openPage(boot, where, modeOf, (_, { room }) => course.enter(room));
course.onChange(() => (where.study.step = course.step.id));
new Controls(app, course);
const usual = parts(app);
card = new Card(app, course);
startTerms(byId("prose", HTMLElement));
app.start([...usual, new Results(app, course), card.coach, new StepView(app, course), new Sizes(course, boot.lesson)]);
