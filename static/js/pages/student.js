/** A student's page in a class. */
import { mountActivity } from "../classroom/activities/mount.js";
import { openClass } from "../classroom/classroom.js";
import { startAttendingLesson } from "../classroom/lesson_attending.js";
import { PhoneStage } from "../classroom/phone_stage.js";
import { OwnAnswer } from "../classroom/own_answer.js";
import { PollAnswering } from "../classroom/poll_answering.js";
import { AssignedRoom } from "../classroom/student_room.js";
import { showNoAccess, startAttending } from "../classroom/student_status.js";
import { byId } from "../lib/dom.js";
import { startThemes } from "../lib/theme.js";
import { useWords } from "../lib/words.js";
import { Stages } from "../panel/views.js";
import { parts } from "../parts.js";

/** @type {import("../app.js").Boot} */
const boot = JSON.parse(byId("boot", HTMLScriptElement).text);
useWords(boot.words);
const opened = openClass(boot, ["student"]);
if (opened) {
  const { app, classroom } = opened;
  mountActivity(classroom, "phone");
  new AssignedRoom(app, classroom);
  const pageParts = [...parts(app).map((part) => (part instanceof Stages ? new PhoneStage(app, part) : part)), ...startAttending(app, classroom)];
  const answer = new OwnAnswer(classroom);
  app.start([...pageParts, new PollAnswering(app, classroom, answer), ...startAttendingLesson(app, classroom, answer)]);
} else {
  startThemes();
  showNoAccess(boot.class_id ?? "");
}
