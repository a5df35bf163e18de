/** A student's page in a class. */

import { readBoot } from "../lib/boot.js";
import { startHeader } from "../lib/theme.js";
import { parts } from "../parts.js";
import { Stages } from "../rooms/views.js";
import { mountActivity } from "./activities/mount.js";
import { openClass } from "./classroom.js";
import { startAttendingLesson } from "./lesson_attending.js";
import { OwnAnswer } from "./own_answer.js";
import { PhoneStage } from "./phone_stage.js";
import { PollAnswering } from "./poll_answering.js";
import { AssignedRoom } from "./student_room.js";
import { showNoAccess, startAttending } from "./student_status.js";

/** @type {import("../app.js").Boot} */
const boot = readBoot();
const opened = openClass(boot, ["student"]);
if (opened) {
  const { app, classroom } = opened;
  mountActivity(classroom, "phone");
  new AssignedRoom(app, classroom);
  const pageParts = [
    ...parts(app).map((part) => (part instanceof Stages ? new PhoneStage(app, part) : part)),
    ...startAttending(app, classroom),
  ];
  const answer = new OwnAnswer(classroom);
  app.start([...pageParts, new PollAnswering(app, classroom, answer), ...startAttendingLesson(app, classroom, answer)]);
} else {
  startHeader();
  showNoAccess(boot.class_id ?? "");
}
