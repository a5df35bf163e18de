/** The class sees what the teacher looks at: the moment, the selection, and the room. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { does, newClass } from "../../support/page/classes.js";
import { until } from "../../support/page/page.js";

const week = await newClass();
const page = await week.teacher();
const { app } = page;
await until(() => app.classroom.teacherView);

/** What the page has reported. @type {any[]} */
const reported = [];
const send = app.classroom.do.bind(app.classroom);
app.classroom.do = (/** @type {any} */ command) => {
  if (command.type === "share_view") reported.push({ ...command, room: app.classroom.classView.stage });
  return send(command);
};

/** Let the page draw a few frames. @param {number} [frames] */
async function draw(frames = 3) {
  for (let i = 0; i < frames; i++) {
    app.wake();
    await new Promise((done) => page.window.requestAnimationFrame(done));
  }
}

test("however fast the teacher looks around, the class gets ten updates per second, and the last one", async () => {
  let now_ms = app.playhead.clock() + 1000;
  app.playhead.clock = () => now_ms;
  await draw();
  assert.deepEqual(reported, []);
  for (const id of ["n1", "n2", "n3"]) {
    app.selection.select("node", id);
    await draw();
  }
  assert.deepEqual(
    reported.map(({ id }) => id),
    ["n1"],
  );
  now_ms += 100;
  await draw();
  assert.deepEqual(
    reported.map(({ id }) => id),
    ["n1", "n3"],
  );

  // While the past plays, latecomers get the current position.
  reported.length = 0;
  app.playhead.seek(0);
  app.playhead.play(1e-5);
  for (let i = 0; i < 5; i++) {
    now_ms += 1000;
    await draw();
  }
  assert.ok(reported.length >= 2 && reported.every(({ speed }) => speed === 1e-5));
  assert.ok(reported.at(-1).at_us > reported[0].at_us);
  app.playhead.clock = () => performance.now() + 1e7;
  app.playhead.goLive();
  await until(() => reported.at(-1).at_us === null);
});

test("the class follows into another item, and after a lost connection", async () => {
  const before = app.classroom.classView.stage;
  await does(page, "go_to_item", { chapter: "replication", place: 5 });
  await until(() => app.classroom.classView.stage !== before && app.classroom.classView.stage === app.run.room);
  await until(() => reported.at(-1).room === app.run.room && reported.at(-1).id === null);
  app.selection.select("node", "n2");
  await until(() => reported.at(-1).id === "n2");
  reported.length = 0;
  app.connection.socket.io.engine.close();
  await until(() => reported.at(-1)?.id === "n2");
});

test("outside the class cluster, the teacher's view stays private", async () => {
  await does(page, "set_mode", { mode: "solo" });
  await week.student("Anna");
  const copy = await until(() => app.classroom.roster?.rows[0]?.copy);
  await app.connection.go(copy);
  await until(() => app.run.room === copy);
  reported.length = 0;
  app.selection.select("node", "n3");
  await draw(10);
  assert.deepEqual(reported, []);
  await app.connection.go(app.classroom.classView.stage);
  await until(() => reported.at(-1)?.room === app.run.room);
});
