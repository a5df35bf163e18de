/**
 * The dialog that exports, imports, and resets a learner's work.
 *
 * @import { ImportedRecord, KindName } from "../learner/work_file.js"
 */
import { isStorageKept, isStorageUsable, keepStorage } from "../learner/persistence.js";
import { forgetSolutions } from "../learner/stored_work.js";
import { resetWork } from "../learner/work.js";
import { exportWork, importWork, readWorkFile } from "../learner/work_file.js";
import { startDialog } from "../lib/dialogs.js";
import { byId, download, onClick, setText, showProblem } from "../lib/dom.js";
import { FileError } from "../lib/files.js";
import { engine } from "../lib/http.js";
import { joinSentences, listed, t } from "../lib/words.js";

const FILE = "quorumscope-progress.json";
/** More than a browser's storage holds. Without a server, the file also has all rooms. */
const BYTES_MAX = engine ? 200_000_000 : 20_000_000;
const backup = () => import("./stored_rooms.js");

/** @param {() => void} onChange */
export function startProgressDialog(onChange) {
  /** Do what a button says, and show what was done, or why not. @param {() => Promise<string> | string} act */
  async function report(act) {
    const status = byId("progress-status");
    const problem = byId("progress-problem");
    setText(status, "");
    showProblem(problem, "");
    try {
      setText(status, await act());
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      showProblem(problem, error.message);
    }
    onChange();
  }

  const picker = byId("progress-file", HTMLInputElement);
  picker.addEventListener("change", async () => {
    const [file] = picker.files ?? [];
    if (file) await report(() => importFile(file));
    // Allow choosing the same file again.
    picker.value = "";
  });
  const resetting = startDialog("forget", "progress-forget");
  onClick("forget-yes", () => {
    resetting.close();
    void report(reset);
  });
  onClick("progress-export", () => report(exportFile));
  onClick("progress-import", () => picker.click());
  // The learner is here to protect their work, so Firefox's question makes sense now.
  startDialog("progress", "progress-open", () => void keepStorage().then(showRisk));
  void isStorageKept().then(showRisk);
  if (!isStorageUsable()) setText(byId("saved-where"), t("course.unsaved"));
  byId("saved").hidden = false;
}

/** Say next to Export whether the browser may delete the work. @param {boolean} isKept */
function showRisk(isKept) {
  const isUsable = isStorageUsable();
  byId("progress-risk").hidden = isKept && isUsable;
  setText(byId("progress-risk"), t(isUsable ? "course.may_delete" : "course.unsaved"));
}

async function exportFile() {
  const rooms = engine ? await (await backup()).exportRooms().catch(() => null) : undefined;
  // Without their rooms, the sandboxes would be links to nowhere.
  const content = rooms === null ? { ...exportWork(), sandboxes: {} } : { ...exportWork(), rooms };
  download(new Blob([`${JSON.stringify(content, null, 2)}\n`], { type: "application/json" }), FILE);
  if (rooms === null) throw new FileError(t("local.no_database"));
  return t("course.exported", { file: FILE });
}

/** @param {File} file */
async function importFile(file) {
  if (file.size > BYTES_MAX) throw new FileError(t("course.too_large"));
  const { sections, rooms } = await readWorkFile(file);
  // A server's sandboxes are on that server, and those of a site without one are in the file.
  const fitsSandboxes = Boolean(engine) === Boolean(rooms);
  const sandboxes = sections.get("sandboxes") ?? new Map();
  const isLeavingOut = !fitsSandboxes && (sandboxes.size > 0 || Boolean(rooms?.length));
  if (!fitsSandboxes || rooms) sections.delete("sandboxes");
  const local = engine && rooms ? await backup() : undefined;
  const checkedRooms = local?.checkRooms(rooms ?? []) ?? [];

  const changes = importWork(sections);
  const runs = await local?.importRooms(checkedRooms, sandboxes).catch(() => null);
  const sentences = [
    describe(changes),
    runs && t("local.imported", {}, runs),
    runs === null && t("local.no_database"),
    isLeavingOut && t("course.other_sandboxes"),
  ];
  return joinSentences(sentences) || t("course.up_to_date");
}

/** Say what an import has changed; "": nothing. @param {ImportedRecord[]} changes */
function describe(changes) {
  if (!changes.length) return "";
  const topics = changes.map(topicOf);
  const counted = [...new Set(topics)].map((topic) => {
    const count = topics.filter((other) => other === topic).length;
    return t(`progress.topic.${topic}`, {}, count);
  });
  const hasTwoDrafts = changes.some(
    ({ kind, known, imported }) =>
      kind === "code" && known?.draft && imported.draft && known.draft.code !== imported.draft.code,
  );
  const summary = t("course.imported", { things: listed(counted, String) });
  return joinSentences([summary, hasTwoDrafts && t("course.kept_both")]);
}

/** @param {ImportedRecord} change @returns {KindName | "checks"} */
const topicOf = ({ kind, id }) => (kind === "lessons" && id.startsWith("questions-") ? "checks" : kind);

function reset() {
  resetWork();
  forgetSolutions();
  return t("course.was_reset");
}
