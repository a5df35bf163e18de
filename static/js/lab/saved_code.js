/**
 * A learner's code for one exercise.
 *
 * @import { ExerciseCode } from "../learner/work_records.js"
 */
import { WORK } from "../learner/work.js";
import { newestFirst, timeAfter } from "../learner/work_records.js";

/** Many uploads must not fill the storage, in which nothing else could be saved then. */
const EARLIER_MAX = 50;

export class SavedCode {
  /** @param {string} key the exercise's @param {string} [title] that of a teacher's own */
  constructor(key, title = "") {
    this.key = key;
    this.title = title;
  }

  get record() {
    return WORK.code.get(this.key) ?? { title: this.title, draft: null, passed: null, earlier: [] };
  }

  /** The code in the editor; null: it was never edited. */
  get draft() {
    return this.record.draft?.code ?? null;
  }

  /** The last code that passed all checks, or null. */
  get passed() {
    return this.record.passed?.code ?? null;
  }

  /** Without a draft, take the latest one with this title. A file's key changes whenever its teacher edits it. */
  continueByTitle() {
    if (!this.title || this.draft !== null) return;
    const namesakes = [...WORK.code.all().values()].filter(({ title }) => title === this.title);
    const [draft] = newestFirst(namesakes.flatMap(({ draft }) => draft ?? []));
    if (draft) this.#change(() => ({ draft: { ...draft, saved_ms: timeAfter(draft.saved_ms) } }));
  }

  /** @param {string} code */
  saveDraft(code) {
    this.#change(({ draft }) => ({ draft: { code, saved_ms: timeAfter(draft?.saved_ms) } }));
  }

  /** @param {string} code */
  savePassed(code) {
    this.#change(({ passed }) => ({ passed: { code, saved_ms: timeAfter(passed?.saved_ms) } }));
  }

  /** Keep code that's about to be replaced. @param {string} code */
  saveEarlier(code) {
    this.#change(({ draft, earlier }) => {
      const saved_ms = draft?.code === code ? draft.saved_ms : timeAfter(earlier[0]?.saved_ms);
      // An import may have brought more. Then only the oldest one has to go.
      const kept = earlier
        .filter((version) => version.code !== code)
        .slice(0, Math.max(EARLIER_MAX, earlier.length) - 1);
      return { earlier: newestFirst([{ code, saved_ms }, ...kept]) };
    });
  }

  /** @param {(known: ExerciseCode) => Partial<ExerciseCode>} change */
  #change(change) {
    const known = this.record;
    WORK.code.change(this.key, () => ({ ...known, title: this.title || known.title, ...change(known) }));
  }
}
