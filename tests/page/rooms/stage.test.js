/** The stage in a room: its selection, its comparison, and its clock. ../draw/stage.test.js has what each mark says. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../../support/page/page.js";

const WRITE = { type: "write", client: "A", key: "x", value: "apple" };

const name = (element) => element.getAttribute("aria-label");
const isPressed = (element) => element.getAttribute("aria-pressed") === "true";

const sandbox = await openPage();

/** Open a run on a stage with room for all texts. @param {Parameters<typeof runAt>} run */
async function openStage(...run) {
  const page = await sandbox.switchTo(await runAt(...run));
  await until(() => page.app.view.timeline.from_us === 0);
  const { first } = page.app.parts.find((part) => part.first);
  Object.assign(first, { size: { width: 900, height: 640 }, roster: "" });
  page.app.redraw();
  await until(() => page.one("#stage > svg").dataset.detail === "full");
  return page;
}

/** Give a page's stage another size, and return it. */
function resized(page, width, height) {
  const { first } = page.app.parts.find((part) => part.first);
  first.size = { width, height };
  first.refresh();
  return first;
}

test("“Why?” shows the cluster of that moment, until the next action", async () => {
  const page = await openStage(900, [
    [0, { type: "configure", latency: "EVEN" }],
    [0, WRITE],
    [10, { type: "crash", node: "n5" }],
    [11, { ...WRITE, value: "plum" }],
    [20, { type: "restart", node: "n5" }],
    ...["n1", "n2", "n3", "n4"].map((node) => [20, { type: "slow", node, factor: 3 }]),
    [21, { type: "read", client: "B", key: "x", r: 1 }],
    [50, { ...WRITE, value: "mango" }],
  ]);
  await until(() => page.app.timeline.from_us === 0);
  const room = page.app.joined.room;
  resized(page, 375, 319);
  assert.deepEqual([page.text("#stage .stale-tag"), name(page.one("#stage .stale-tag"))], ["?", "Why?"]);
  assert.equal(page.text("#stage g[data-client=B] .verdict"), "Stale");
  await page.press("#stage .stale-tag");
  await page.shows("#stage [data-node=n5]", "apple");
  await page.press("#stage [data-switch=n1]");
  await page.shows("#caption", "n1 is down");
  await page.shows("#stage [data-node=n5]", "mango");
  assert.equal(page.app.joined.room, room);
});

test("everything can be selected with the keyboard", async () => {
  const page = await openStage(0.3, [
    [0, WRITE],
    [0.2, { type: "hold", message: "m1" }],
  ]);
  assert.equal(name(page.one("[data-message=m1]")), "m1, write request, A to n2, held: apple v1");
  page.one("[data-node=n2]").focus();
  page.key("Enter");
  await until(() => isPressed(page.one("[data-node=n2]")));
  // A selected node shows all its links.
  assert.equal(page.all("#stage [data-link]").length, 6);
  page.key("ArrowRight");
  assert.equal(page.document.activeElement.dataset.switch, "n2");
  page.key("ArrowRight");
  assert.equal(page.document.activeElement.dataset.node, "n3");

  // While time is paused, the messages come last.
  const left = () => page.all("#stage [data-message]");
  page.one("[data-node=n1]").focus();
  for (const _ of left().slice(1)) page.key("ArrowUp");
  assert.equal(page.document.activeElement.dataset.message, left()[1].dataset.message);
  page.key("Enter");
  await until(() => isPressed(left()[1]));

  // The focus moves from a finished message to another one, and stays in the cluster after the last one.
  page.key("End");
  for (let rest = left().length - 1; rest >= 0; rest--) {
    await page.command({ type: "drop", message: page.document.activeElement.dataset.message });
    await until(() => left().length === rest);
  }
  await until(() => page.document.activeElement.closest("#stage"));
});
