/** A student's live screen. */

import { handIn, handInWaiting } from "../learner/hand_in.js";
import { useAssignment } from "../lib/assignment.js";
import { readBoot } from "../lib/boot.js";
import { toast } from "../lib/dom.js";
import { urlOf } from "../lib/urls.js";
import { parts } from "../parts.js";
import { Stages } from "../rooms/views.js";
import { openClass, turnToLessons } from "./classroom.js";
import { FewClients } from "./few_clients.js";
import { itemMode, LiveLesson } from "./lesson.js";
import { studentMode } from "./mode.js";
import { AssignedRoom, followPermissions } from "./student_room.js";
import { StudentScreen } from "./student_screen.js";
import { WithheldWords } from "./withheld_words.js";

/** @type {import("../app.js").Boot} */
const boot = readBoot();
/** @type {LiveLesson | null} */
let lesson = null;
const opened = await openClass(boot, "student", (app) => studentMode(itemMode(boot, lesson), app));
if (opened) {
  const { app, classroom, requests } = opened;
  turnToLessons("class", app, classroom);
  new AssignedRoom(app, classroom);
  followPermissions(app, classroom);
  void handInWaiting();
  useAssignment({
    isAssigned: true,
    async handIn(proof) {
      const view = classroom.classView;
      // Otherwise, it's the teacher's solution.
      if (!view?.item || (view.mode !== "solo" && proof.type !== "taps")) return;
      const { error } = await handIn(`${view.id}//${view.item.key}`, proof, requests.token);
      if (error) toast(error.sentence);
    },
  });
  const roomParts = parts(app).map((part) =>
    part instanceof Stages && !boot.lesson ? new FewClients(app, part) : part,
  );
  const screen = new StudentScreen(app, classroom);
  if (boot.lesson) {
    const words = new WithheldWords(boot.lesson, () => classroom.receive("class", classroom.classView));
    lesson = new LiveLesson(app, classroom, boot.lesson, (place) => words.request(place));
  }
  app.start([...roomParts, screen.following, screen.overlayView, ...(lesson ? [lesson] : [])]);
} else location.replace(urlOf(`class/${boot.class_id}`));
