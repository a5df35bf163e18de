/** The challenges page: the list, a challenge, or the teacher's form, as the link says. */

import { openAssignment } from "../homework/hand_in.js";
import { byId, createElement } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { t } from "../lib/words.js";
import { Game } from "./game.js";
import { readLink } from "./links.js";
import { challengeList } from "./list.js";
import { ChallengeMaker } from "./maker.js";

const { challenges } = startReadingPage();
await openAssignment();

async function open() {
  // Each view gets a new element, so that a late answer for the previous view changes nothing on screen.
  const root = createElement("div");
  byId("challenges").replaceChildren(root);
  try {
    const { challenge, solution, cluster } = readLink(challenges);
    if (challenge) await new Game(root, challenge, challenges).open(solution);
    else if (cluster) new ChallengeMaker(root, cluster);
    else show(challengeList(challenges), root);
  } catch {
    show(challengeList(challenges, t("challenges.bad_link")), root);
  }
  const heading = root.querySelector("h1");
  if (!heading?.isConnected) return;
  document.title = `${heading.textContent} · ${t("app.name")}`;
  heading.focus();
}

addEventListener("hashchange", open);
// After “Back”, the browser may show the list as it was, without the new score.
addEventListener("pageshow", ({ persisted }) => persisted && open());
void open();
