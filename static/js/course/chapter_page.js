/** A chapter's page, or the page of all rules. */

import { followProgress, markMilestones } from "../learner/milestones.js";
import { Progress } from "../learner/progress.js";
import { byId } from "../lib/dom.js";
import { copy, forOtherDevices, warnBelow } from "../lib/links.js";
import { startReadingPage } from "../lib/theme.js";
import { followAssignments } from "./due.js";

startReadingPage();
const progress = Progress.load();
/** @type {Map<string, boolean>} */
let handedIn = new Map();
const draw = () => markMilestones(progress, handedIn);
followProgress(progress, draw);
if (document.getElementById("due"))
  followAssignments((loaded) => {
    handedIn = loaded;
    draw();
  });

document.getElementById("print")?.addEventListener("click", () => print());
if (document.getElementById("address")) {
  const field = byId("address", HTMLInputElement);
  const button = byId("copy", HTMLButtonElement);
  field.value = forOtherDevices(new URL(field.value, location.href).href);
  warnBelow(field.parentElement);
  button.addEventListener("click", () => void copy(button));
}
