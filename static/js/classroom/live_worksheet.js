/**
 * A worksheet in a live class: a lesson's step, or a question. Each student works on their own, and the projector shows
 * the teacher's, who can go through the solution.
 *
 * @import { Classroom } from "../model/classroom.js"
 * @import { TeacherAction } from "./classroom.js"
 */
import { t } from "../lib/words.js";
import { judgeOf, Worksheet } from "../worksheets/worksheet.js";
import { sendSolution } from "./send_solution.js";

/** The latest question's worksheet. @type {Worksheet | undefined} */
let latest;
/** The solution that was sent last. @type {object | null} */
let handedIn = null;

/** Return the worksheet of the class's question, if that's one to work by hand. @param {Classroom} classroom */
export function questionWorksheet(classroom) {
  const item = classroom.classView?.item;
  if (!item?.is_by_hand) return undefined;
  const id = `${item.name}-${item.started}`;
  if (latest?.id === id) return latest;
  const worksheet = new Worksheet(id, judgeOf(item.name, item.started), "by_hand", () => handIn(classroom, worksheet));
  void worksheet.resume();
  latest = worksheet;
  return worksheet;
}

/** Let the server count a student who has solved a worksheet. @param {Classroom} classroom @param {Worksheet} worksheet */
export async function handIn(classroom, worksheet) {
  const { view, isSolved, mode, figure } = worksheet;
  const { classView, ownView } = classroom;
  const isOnScreen = figure.isConnected && !figure.hidden;
  if (!view || !isSolved || mode !== "by_hand" || !isOnScreen || !ownView?.member || ownView.has_solved) return;
  if (view === handedIn) return;
  handedIn = view;
  const step = classView?.step ?? classView?.item?.name ?? "";
  if ((await sendSolution(classroom, { step, taps: view.taps })) === "answered") return;
  handedIn = null;
  await handIn(classroom, worksheet);
}

/** A class that returns to a step counts from zero, so a solution has to be sent again. */
export function forgetHandIn() {
  handedIn = null;
}

/** Return what the teacher's button does in a worksheet, until it's solved. @param {Worksheet} [worksheet] @returns {TeacherAction | undefined} */
export function nextMoveIn(worksheet) {
  if (!worksheet || worksheet.isSolved || worksheet.mode === "picture") return undefined;
  const label = t(worksheet.view?.state === "next" ? "live.next_problem" : "live.show_next_move");
  return { label, go: () => (worksheet.view ? worksheet.showNextTap() : worksheet.open()) };
}
