/** A cluster that's left running: a forgotten page, a projector, a silent server, and a reload. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { does, newClass } from "../../support/page/classes.js";
import { openPage, runAt, until } from "../../support/page/page.js";

const traffic = { type: "traffic", pace: "steady" };

async function runningPage() {
  const page = await openPage();
  await page.command(traffic);
  await until(() => page.scene.traffic);
  return page;
}

/** Move a page's wall clock on, and let it look at it. @param {any} page @param {number} seconds */
async function pass(page, seconds) {
  // That part loads after the first picture.
  const findAway = () => page.app.parts.find((/** @type {any} */ part) => part.screenLock);
  await until(findAway);
  const { playhead } = page.app;
  const { clock } = playhead;
  playhead.clock = () => clock() + 1000 * seconds;
  findAway().check();
}

/** @param {any} page @param {boolean} hidden */
function setHidden(page, hidden) {
  Object.defineProperty(page.document, "hidden", { value: hidden, configurable: true });
  page.document.dispatchEvent(new page.window.Event("visibilitychange"));
}

const isAway = (/** @type {any} */ page) => page.document.getElementById("away").open;

test("a forgotten page pauses, but not for someone who still watches, and it can continue", async () => {
  const page = await runningPage();
  const other = await openPage(`r/${page.app.joined.room}`);
  await pass(page, 590);
  page.key("Shift");
  await pass(page, 590);
  assert.equal(isAway(page), false);
  await pass(page, 20);
  await page.shows("#away", "Paused while you were away");
  await page.reads("#where", "Paused");

  const left_us = page.app.run.now_us;
  await until(() => other.app.run.now_us > left_us + 500);
  assert.equal(page.app.run.now_us, left_us);
  setHidden(other, true);
  await pass(other, 50);
  assert.equal(isAway(other), false);
  await pass(other, 20);
  assert.equal(isAway(other), true);

  await page.press("#away-resume");
  await page.reads("#where", "Live");
  await until(() => page.app.run.now_us > other.app.run.now_us);
});

test("a presented cluster runs on, and keeps the screen on until it stops", async () => {
  const page = await runningPage();
  let locks = 0;
  const request = async () => {
    locks += 1;
    return { release: () => (locks -= 1) };
  };
  Object.defineProperty(page.window.navigator, "wakeLock", { value: { request } });
  await page.press("#present");
  await until(() => locks === 1);
  await pass(page, 700);
  assert.equal(isAway(page), false);
  await page.command({ type: "pause" });
  await until(() => locks === 0);
});

test("a page doesn’t say Live while its room is paused or stalled, or the server is silent", async () => {
  const page = await runningPage();
  await page.command({ type: "pause" });
  await page.reads("#where", "Paused");
  await page.command({ type: "run" });
  await page.reads("#where", "Live");
  const { listeners } = page.app.connection;
  const { onFrame } = listeners;
  listeners.onFrame = (/** @type {object} */ frame) => onFrame({ ...frame, awaits: "memory" });
  await page.reads("#where", "Waiting");
  await page.announces("low on memory");
  listeners.onFrame = onFrame;
  await page.reads("#where", "Live");
  listeners.onFrame = () => {};
  await page.reads("#link", "Waiting for the cluster…");
  await page.reads("#where", "Waiting");
});

test("the projector says why a cluster had to stop, and a student can start their copy over", async () => {
  const taught = await newClass();
  const teacher = await taught.teacher();
  const projector = await taught.open(`class/${taught.id}/projector#viewer=${await taught.projector()}`);
  const student = await taught.student("Ann");
  const stop = { ...traffic, pace: "off", reason: "memory" };
  const packed = (
    await runAt(20, [
      [0, traffic],
      [15, stop],
    ])
  ).split("#")[1];
  await teacher.app.connection.join("unpack", { packed });
  await projector.shows("#caption", "The server is short of memory");

  await does(teacher, "set_mode", { mode: "solo" });
  await until(() => student.app.run.room !== teacher.app.run.room);
  await student.shows("#traffic-stopped", "short of memory");
  await student.press("#traffic-again");
  await student.gone("#traffic-stopped");
  await until(() => student.app.classroom.ownView.room === student.app.run.room);
  await until(() => student.one("#let-it-run[aria-checked=true]"));
});

test("a page opens with the key of the traffic", async () => {
  const page = await openPage(await runAt(20, [[0, { ...traffic, key: "y" }]]));
  await until(() => page.scene.key === "y" && page.app.key === "y");
});

test("the recording of a long run says that it only plays the latest part", async () => {
  const page = await openPage((await runAt(1200, [[0, traffic]])).replace("run#", "run?replay#"));
  await page.announces("This run is long");
  await page.press("#share");
  await page.shows("#share-run-hint", "only plays its latest part");
});

test("a long run loads its recent past first, and older parts when they’re needed", async () => {
  const page = await openPage(await runAt(1200, [[0, traffic]]));
  const { run, playhead } = page.app;
  await until(() => !run.waiting);
  const oldestMark_us = Math.min(...run.timeline.all("mark", Infinity).map(([, mark]) => mark.from_us));
  assert.ok(run.timeline.from_us > 800_000 && run.timeline.from_us < oldestMark_us);

  playhead.seek(400_000);
  await until(() => page.scene.at_us === 400_000);
  assert.ok(run.earlier.from_us > 0);
  assert.ok(400_000 - page.scene.operations[0][1].invoked_us < 7500);
});

test("students follow a fast-forward and a look at its stale reads without loading a history (long)", async () => {
  const taught = await newClass();
  const teacher = await taught.teacher();
  const student = await taught.student("Ann");
  await until(() => !student.app.run.waiting);
  const { timeline } = student.app.run;
  await teacher.command({ type: "configure", w: 1, r: 1, distance_us: 2500 });
  await teacher.command({ type: "traffic", pace: "fast" });
  await until(() => student.scene.hasBars && student.scene.operations.length > 0);
  const latecomer = await taught.student("Bob");
  await until(() => !student.scene.hasBars && !latecomer.scene.hasBars);
  await teacher.command({ type: "pause" });
  await until(() => student.app.run.seq === teacher.app.run.seq && latecomer.app.run.seq === teacher.app.run.seq);
  const counts = (/** @type {any} */ page) => JSON.stringify(page.app.run.timeline.all("bar", Infinity));
  assert.equal(counts(student), counts(latecomer));
  assert.equal(timeline.all("bar", Infinity)[0][1].writes.ok, 100);

  const [[read]] = teacher.app.run.timeline.all("stale_read", Infinity);
  teacher.app.revisit(read, false);
  await until(() => !student.app.playhead.isLive && student.app.selection.is("operation", read));
  await until(() => student.scene.at_us === teacher.scene.at_us);
  assert.equal(student.scene.operations[0][0], read);
  assert.equal(student.text("#caption"), teacher.text("#caption"));
  assert.match(student.text("#caption"), /Ben/);
  assert.deepEqual([student.app.run.timeline === timeline, latecomer.app.run.earlier], [true, null]);
});
