/**
 * The questions of an assignment, starting with the one in the fragment. The first answer to each counts.
 *
 * @import { Assignment } from "./hand_in.js"
 */
import { reasonOf } from "../classroom/requests.js";
import { startQuestions } from "../course/questions.js";
import { toast } from "../lib/dom.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { handIn, studentRequests } from "./hand_in.js";

const { class_id: id, chapter } = startReadingPage();
const requests = studentRequests(id);
/** @type {Assignment | undefined} */
const assignment = (await requests.ask("assignments")).assignments?.find(
  (/** @type {Assignment} */ one) => one.chapter === chapter,
);
const keys = assignment?.items.flatMap(({ kind, key }) => (kind === "question" ? key : [])) ?? [];
const open = new Set(keys.filter((key) => !assignment?.results[key]));
let first = keys.indexOf(location.hash.slice(1));

/** @param {number} place */
async function load(place) {
  const found = await requests.ask(`assignments/${chapter}/${keys[place]}`);
  if ("error" in found) return reasonOf(found);
  first = -1;
  if (found.choice !== null) open.delete(keys[place] ?? "");
  return found;
}

startQuestions({
  count: keys.length,
  upcoming: () => (first >= 0 ? first : keys.findIndex((key) => open.has(key))),
  load,
  async check(place, _, choice) {
    const delayed = () => toast(t("hand_in.delayed"));
    const { error } = await handIn(
      `${id}/${chapter}/${keys[place]}`,
      { type: "choice", choice },
      requests.token,
      delayed,
    );
    if (error) toast(error.sentence);
    return load(place);
  },
  onDraw: (isOver) => isOver && location.replace(urlOf(`class/${id}`)),
});
