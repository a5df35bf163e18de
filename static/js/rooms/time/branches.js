/**
 * The number of branches, and the button for their tree. The tree's code is loaded when it's opened.
 *
 * @import { App, Part } from "../../app.js"
 * @import { Branch } from "../../wire.js"
 */
import { startDialog } from "../../lib/dialogs.js";
import { byId, setText } from "../../lib/dom.js";
import { loadStyles } from "../../lib/styles.js";
import { milliseconds, t } from "../../lib/words.js";

/** In a class, this refusal means that the class has moved on to another room. */
const ELSEWHERE = new Set(["not_your_room"]);

/** @implements {Part} */
export class BranchesButton {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {Branch[]} */
    this.branches = [];
    this.room = "";
    /** @type {import("./branch_tree.js").BranchTree | null} */
    this.tree = null;
    byId("branch-off", HTMLButtonElement).addEventListener("click", async () => {
      const answer = await app.actions.fork();
      if (answer && "room" in answer) this.dialog.close();
    });
    this.dialog = startDialog("branches-dialog", "branches", () => void this.open());
    document.addEventListener("branches", () => void this.refresh());
  }

  async open() {
    setText(byId("branch-off", HTMLElement), t("branches.off", { ms: milliseconds(this.app.playhead.now()) }));
    const [{ BranchTree }] = await Promise.all([import("./branch_tree.js"), loadStyles("branch_tree")]);
    this.tree ??= new BranchTree(this.app, this.dialog);
    this.tree.show(this.branches);
    await this.refresh();
  }

  async refresh() {
    if (!this.app.can("arrange")) return;
    const answer = await this.app.connection.call("branches", {}, ELSEWHERE);
    if (!answer || "error" in answer) return;
    this.branches = answer.branches;
    setText(byId("branch-count", HTMLElement), String(this.branches.length));
    byId("branches", HTMLElement).setAttribute("aria-label", t("branches.count", {}, this.branches.length));
    if (this.dialog.open) this.tree?.show(this.branches);
  }

  draw() {
    const room = this.app.joined?.room ?? "";
    if (room === this.room || !this.app.can("arrange")) return;
    this.room = room;
    void this.refresh();
  }
}
