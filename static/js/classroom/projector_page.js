/** The projector's page of a class. */

import { readBoot } from "../lib/boot.js";
import { startPops } from "../lib/dialogs.js";
import { startHeader } from "../lib/theme.js";
import { t } from "../lib/words.js";
import { PLAIN } from "../mode.js";
import { CONSOLE, onFirstView, STRIPS } from "../rooms/on_demand.js";
import { UnusedKey } from "../rooms/unused_key.js";
import { Stages } from "../rooms/views.js";
import { openClass } from "./classroom.js";
import { projectorMode } from "./mode.js";
import { passKeysToTeacher } from "./presenter_keys.js";
import { ProjectorStage, showWhyEmpty, startScreen } from "./projector.js";
import { ProjectorText } from "./projector_text.js";

/** @type {import("../app.js").Boot} */
const boot = readBoot();
startPops();
/** It knows the class's lesson. @type {ProjectorText | undefined} */
let text;
const opened = await openClass(boot, "viewer", (app) =>
  projectorMode(text?.itemMode ?? PLAIN, app, text?.prose ?? null),
);
if (opened) {
  const { app, classroom } = opened;
  const stage = new ProjectorStage(app, classroom);
  text = new ProjectorText(app, classroom);
  app.start([new Stages(app), new UnusedKey(app), stage, stage.overlayView, text]);
  for (const part of [CONSOLE, STRIPS]) app.add(onFirstView(app, part));
  startScreen();
  passKeysToTeacher(classroom.id);
} else {
  startHeader();
  showWhyEmpty(t("projector.no_token"));
}
