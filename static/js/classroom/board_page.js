/** The projector's page of a class. */

import { startPops } from "../lib/dialogs.js";
import { byId } from "../lib/dom.js";
import { startThemes } from "../lib/theme.js";
import { t, useWords } from "../lib/words.js";
import { Stages } from "../rooms/views.js";
import { mountActivity } from "./activities/mount.js";
import { openClass } from "./classroom.js";
import { showOut, startBoard, startScreen } from "./projector.js";

/** @type {import("../app.js").Boot} */
const boot = JSON.parse(byId("boot", HTMLScriptElement).text);
useWords(boot.words);
startPops();
const opened = openClass(boot, ["viewer"]);
if (opened) {
  const { app, classroom } = opened;
  mountActivity(classroom, "projector");
  app.start([new Stages(app), ...startBoard(app, classroom)]);
  startScreen();
} else {
  startThemes();
  showOut(t("board.no_token"));
}
