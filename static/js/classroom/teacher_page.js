/** A teacher's page of a class. */

import { readBoot } from "../lib/boot.js";
import { withCurrentLanguage } from "../lib/http.js";
import { parts } from "../parts.js";
import { Scenarios } from "../rooms/settings/scenarios.js";
import { startActivities } from "./activities/launcher.js";
import { startControls } from "./class_controls.js";
import { openClass } from "./classroom.js";
import { Gallery } from "./gallery.js";
import { startInvitations } from "./invitations.js";
import { Lecture } from "./lecture.js";
import { startTeachingLesson } from "./lesson_teaching.js";
import { Members } from "./members.js";
import { Prompt } from "./prompt.js";
import { TeacherView } from "./shared_view.js";
import { Visiting } from "./student_clusters.js";

/** @type {import("../app.js").Boot} */
const boot = readBoot();
const opened = openClass(boot, ["owner", "assistant"]);
if (opened) {
  const { app, classroom } = opened;
  const prompt = new Prompt(app, classroom);
  const view = new TeacherView(app, classroom);
  const visiting = new Visiting(app, classroom, view, prompt);
  startControls(app, classroom, prompt);
  new Members(app, classroom, prompt, (member) => visiting.visitMember(member));
  startInvitations(classroom, prompt);
  startActivities(classroom);
  const lesson = startTeachingLesson(app, classroom);
  app.start([
    ...parts(app),
    ...(boot.lesson ? [] : [new Scenarios(app)]),
    view,
    new Gallery(app, classroom, visiting),
    visiting,
    ...(lesson ? [lesson] : []),
    new Lecture(app, classroom, lesson),
  ]);
} else location.replace(withCurrentLanguage("teach"));
