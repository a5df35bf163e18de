/**
 * A worksheet in a live class: a lesson's step, or a question. Each student works on their own, and the projector shows
 * the teacher's, who can go through the solution.
 *
 * @import { Classroom } from "../model/classroom.js"
 * @import { TeacherAction } from "./classroom.js"
 */
import { TEMPORARY } from "../lib/class_requests.js";
import { t } from "../lib/words.js";
import { judgeOf, Worksheet } from "../worksheets/worksheet.js";

/** Delay before a solution that the class hasn't counted is sent again. */
const RETRY_MS = 2000;
/** After a reconnect, the page first has to enter the class again. */
const NOT_YET = new Set([...TEMPORARY, "not_in_class"]);

/** That of the latest question. @type {Worksheet | undefined} */
let latest;
/** Those that were handed in, or are on their way. @type {WeakSet<object>} */
const handedIn = new WeakSet();

/** Return the worksheet of the class's question, if that's one to work by hand. @param {Classroom} classroom */
export function questionWorksheet(classroom) {
  const item = classroom.classView?.item;
  if (!item?.is_by_hand) return undefined;
  const id = `${item.name}-${item.started}`;
  if (latest?.id === id) return latest;
  const worksheet = new Worksheet(id, judgeOf(item.name, item.started), "by_hand", () => handIn(classroom, worksheet));
  void worksheet.open();
  latest = worksheet;
  return worksheet;
}

/** Let the server count a student who has solved a worksheet. @param {Classroom} classroom @param {Worksheet} worksheet */
export async function handIn(classroom, worksheet) {
  const { view, isSolved, mode, figure } = worksheet;
  const { classView, ownView } = classroom;
  const isOnScreen = figure.isConnected && !figure.hidden;
  if (!view || !isSolved || mode !== "by_hand" || !isOnScreen || !ownView?.member || ownView.has_solved) return;
  if (handedIn.has(view)) return;
  handedIn.add(view);
  const step = classView?.step ?? classView?.item?.name ?? "";
  const answer = await classroom.do({ type: "hand_in_goal", step, taps: view.taps }, new Set([...NOT_YET, "not_now"]));
  if (answer && !answer.error?.retry_s && !NOT_YET.has(answer.error?.code)) return;
  await new Promise((done) => setTimeout(done, RETRY_MS));
  handedIn.delete(view);
  await handIn(classroom, worksheet);
}

/** Return what the teacher's button does in a worksheet, until it's solved. @param {Worksheet} [worksheet] @returns {TeacherAction | undefined} */
export function nextMoveIn(worksheet) {
  if (!worksheet || worksheet.isSolved || worksheet.mode === "picture") return undefined;
  const label = t(worksheet.view?.state === "next" ? "live.next_problem" : "live.show_next_move");
  return { label, go: () => (worksheet.view ? worksheet.showNextTap() : worksheet.open()) };
}
