/** The challenges page: a challenge or the teacher's form, as the link says. The course has the list. */
import { html } from "lit";
import { AssignmentLink } from "../learner/assignment_link.js";
import { openAssignment } from "../learner/hand_in.js";
import { byId, createElement } from "../lib/dom.js";
import { announced, show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { t } from "../lib/words.js";
import { Game } from "./game.js";
import { backLink } from "./labels.js";
import { listLink, readLink } from "./links.js";
import { ChallengeMaker } from "./maker.js";

const { challenges } = startReadingPage();
await openAssignment(new AssignmentLink());

/** Each view gets a new element, so that a late answer or frame of the previous view changes nothing on screen. */
function newRoot() {
  const root = createElement("main");
  byId("challenges").replaceWith(root);
  root.id = "challenges";
  return root;
}

async function open() {
  let root = newRoot();
  try {
    const { challenge, solution, cluster } = readLink(challenges);
    if (challenge) await new Game(root, challenge).open(solution);
    else if (cluster) new ChallengeMaker(root, cluster);
    else location.replace(listLink());
  } catch {
    if (!root.isConnected) return;
    root = newRoot();
    show(
      html`<div class="reading">${backLink()}<h1 tabindex="-1">${t("challenges.title")}</h1>
        <p class="problem" ${announced}>${t("challenges.bad_link")}</p></div>`,
      root,
    );
  }
  const heading = root.querySelector("h1");
  if (!heading?.isConnected) return;
  document.title = `${heading.textContent} · ${t("app.name")}`;
  heading.focus();
}

addEventListener("hashchange", open);
void open();
