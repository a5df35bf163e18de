/**
 * The lab's page (templates/lab/lab.html): connects its buttons, its dialogs, and its address to the workbench.
 *
 * @import { Exercise } from "./workbench.js"
 */

import { html } from "lit";
import { openAssignment } from "../assignments/hand_in.js";
import { assignment } from "../lib/assignment.js";
import { closePops, startDialog } from "../lib/dialogs.js";
import { byId, copy, download, onClick, setText, toast } from "../lib/dom.js";
import { show } from "../lib/templates.js";
import { startReadingPage } from "../lib/theme.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { SavedCode } from "./saved_code.js";
import { fileOf, pack, sourceIn, unpack } from "./sharing.js";
import { Workbench } from "./workbench.js";

/**
 * choices: the exercises that this address can stand for; previous: the exercise whose solution this one starts from
 * @type {{ exercise: Exercise, choices: string[], previous: string | null }}
 */
const { exercise, choices, previous } = startReadingPage();
await openAssignment();
const unsolved = choices.find((name) => new SavedCode(name).passed === null) ?? exercise.name;

if (unsolved === exercise.name) {
  const bench = new Workbench(exercise, previous && new SavedCode(previous).passed);
  startButtons(bench);
  startMenu(bench);
  startLinks(bench);
  for (const event of ["storage", "pageshow"]) addEventListener(event, () => bench.catchUp());
  // If the storage is blocked or full, this page has the only copy of the code.
  addEventListener("beforeunload", (event) => bench.isSaved || event.preventDefault());
} else {
  location.replace(urlOf(`lab/${unsolved}`) + location.search);
}

/** @param {Workbench} bench */
function startButtons(bench) {
  // The reference would cover the answer.
  const start = (/** @type {"check" | "run"} */ action) => {
    byId("api").hidePopover();
    bench[action]();
  };
  onClick("break", () => (bench.request ? bench.sandbox.stop() : start("check")));
  onClick("run", () => start("run"));
  byId("hand-in").hidden = !assignment;
  onClick("hand-in", () => bench.handIn());
  onClick("hint", () => bench.toggleHint());
  addEventListener("keydown", (event) => {
    if (event.key === "Escape") byId("api").hidePopover();
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey) || !byId("code").matches(":focus-within")) return;
    event.preventDefault();
    start("check");
  });
}

/** @param {Workbench} bench */
function startMenu(bench) {
  byId("code-menu").addEventListener("click", closePops);
  onClick("start-over", () => bench.replace(exercise.start));
  startDialog("solution-dialog", "solution");
  byId("solution").hidden = Boolean(assignment);
  onClick("use-solution", () => {
    bench.replace(exercise.solution);
  });
  startDialog("earlier-dialog", "earlier", () => {
    const { earlier, passed } = bench.saved;
    const versions = [...new Set(passed === null ? earlier : [passed, ...earlier])].map(
      (code) => html`<li><pre tabindex="0" dir="ltr">${code}</pre><button class="button" type="button" data-close
        @click=${() => bench.replace(code)}>${t(code === passed ? "exercise.restore_passed" : "exercise.restore")}</button></li>`,
    );
    show(versions.length ? versions : html`<li>${t("exercise.no_earlier")}</li>`, byId("versions"));
  });
  onClick("download", () =>
    download(fileOf(exercise.name, bench.editor.code), `${exercise.name.replaceAll("-", "_")}.py`),
  );
  const picker = byId("file", HTMLInputElement);
  onClick("upload", () => picker.click());
  picker.addEventListener("change", async () => {
    const file = picker.files?.[0];
    try {
      if (file) bench.replace(await sourceIn(file));
    } catch {
      toast(t("exercise.bad_file"));
    }
    // Otherwise, choosing the same file again would do nothing.
    picker.value = "";
  });
}

/** @param {Workbench} bench */
function startLinks(bench) {
  const field = byId("share-link", HTMLInputElement);
  startDialog("share-dialog", "share", async () => {
    const { recording, editor } = bench;
    field.value = "";
    setText(byId("share-what"), t(recording ? "exercise.share_run" : "exercise.share_code"));
    try {
      field.value = `${urlOf(`lab/${exercise.name}`)}#${await pack(editor.code, recording)}`;
    } catch {
      setText(byId("share-what"), t("exercise.too_long"));
    }
  });
  onClick("share-copy", () => copy(byId("share-copy", HTMLButtonElement)));
  const follow = async () => {
    const { hash } = location;
    try {
      const link = await unpack(hash.slice(1));
      if (hash === location.hash && (link || bench.isShared)) bench.open(link);
    } catch {
      bench.open(null);
      toast(t("exercise.bad_link"));
    }
  };
  addEventListener("hashchange", follow);
  follow();
}
