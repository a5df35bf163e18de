/** The teacher's live screen. */

import { readBoot } from "../lib/boot.js";
import { urlOf } from "../lib/urls.js";
import { parts } from "../parts.js";
import { Scenarios } from "../rooms/settings/scenarios.js";
import { openClass, turnToLessons } from "./classroom.js";
import { itemMode, LiveLesson } from "./lesson.js";
import { teacherMode } from "./mode.js";
import { Remote } from "./remote.js";
import { TeacherNotes } from "./teacher_notes.js";
import { TeacherScreen } from "./teacher_screen.js";

/** @type {import("../app.js").Boot} */
const boot = readBoot();
/** @type {LiveLesson | null} */
let lesson = null;
const opened = await openClass(boot, "teacher", (app) => teacherMode(itemMode(boot, lesson), app));
if (opened) {
  const { app, classroom, requests } = opened;
  turnToLessons("teach", app, classroom);
  const screen = new TeacherScreen(app, classroom, requests);
  if (boot.lesson) lesson = new LiveLesson(app, classroom, boot.lesson);
  const remote = new Remote(app, classroom, screen, lesson);
  const notes = new TeacherNotes(screen, remote, lesson);
  app.start([...parts(app), lesson ?? new Scenarios(app), screen, screen.view, screen.gallery, remote, notes]);
} else location.replace(urlOf(`teach/${boot.class_id}`));
