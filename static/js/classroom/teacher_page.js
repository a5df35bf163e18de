/** The teacher's live screen. */

import { readBoot } from "../lib/boot.js";
import { urlOf } from "../lib/urls.js";
import { parts } from "../parts.js";
import { Scenarios } from "../rooms/settings/scenarios.js";
import { openClass, turnToLessons } from "./classroom.js";
import { LiveLesson } from "./lesson.js";
import { Remote } from "./remote.js";
import { TeacherNotes } from "./teacher_notes.js";
import { TeacherScreen } from "./teacher_screen.js";

/** @type {import("../app.js").Boot} */
const boot = readBoot();
const opened = await openClass(boot, "teacher");
if (opened) {
  const { app, classroom, requests } = opened;
  turnToLessons("teach", app, classroom);
  const screen = new TeacherScreen(app, classroom, requests);
  const lesson = boot.lesson ? new LiveLesson(app, classroom, boot.lesson) : null;
  const remote = new Remote(app, classroom, screen, lesson);
  const notes = new TeacherNotes(screen, remote, lesson);
  app.start([...parts(app), lesson ?? new Scenarios(app), screen, screen.view, screen.gallery, remote, notes]);
} else location.replace(urlOf(`teach/${boot.class_id}`));
