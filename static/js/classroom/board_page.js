/** The projector's page of a class. */

import { readBoot } from "../lib/boot.js";
import { startPops } from "../lib/dialogs.js";
import { startHeader } from "../lib/theme.js";
import { t } from "../lib/words.js";
import { Stages } from "../rooms/views.js";
import { mountActivity } from "./activities/mount.js";
import { openClass } from "./classroom.js";
import { showOut, startBoard, startScreen } from "./projector.js";

/** @type {import("../app.js").Boot} */
const boot = readBoot();
startPops();
const opened = openClass(boot, ["viewer"]);
if (opened) {
  const { app, classroom } = opened;
  mountActivity(classroom, "projector");
  app.start([new Stages(app), ...startBoard(app, classroom)]);
  startScreen();
} else {
  startHeader();
  showOut(t("board.no_token"));
}
