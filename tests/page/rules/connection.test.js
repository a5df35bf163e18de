/** How a page finds its room, and gets its frames. socket.test.js has what depends on Socket.IO's own behavior. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Connection } from "../../../static/js/connection.js";
import { useEngine } from "../../../static/js/lib/http.js";
import { Classroom } from "../../../static/js/model/classroom.js";
import { inBrowser, refusal, settle } from "../../support/page/fake_browser.js";

const STUDY = { slug: "quorums", step: "guess" };
const OPEN = ["open", { scenario: "five" }];
const RUN = ["command", { command: { type: "run" } }];
const join = (room) => ["join", { room }];
const inClass = (room = "stage") => ({ room, classroom: new Classroom("math", "secret") });

/** A socket whose other end is the test. */
class Socket {
  connected = false;
  io = { opts: {} };
  handlers = {};
  sent = [];
  unanswered = [];
  /** The query of each try to reconnect. */
  dialed = [];

  on(event, handler) {
    this.handlers[event] = handler;
  }

  emit(...request) {
    this.sent.push(request);
  }

  emitWithAck(...request) {
    this.emit(...request);
    return new Promise((resolve, reject) => this.unanswered.push({ resolve, reject }));
  }

  connect() {
    if (!this.connected) this.dialed.push(this.io.opts.query);
  }

  disconnect(reason = "io client disconnect") {
    if (!this.connected) return;
    this.connected = false;
    this.handlers.disconnect(reason);
    for (const { reject } of this.unanswered.splice(0)) reject(new Error(reason));
  }

  async accept() {
    this.connected = true;
    this.handlers.connect();
    await settle();
  }

  /** Answer the oldest request. */
  async answer(value) {
    await settle();
    this.unanswered.shift().resolve(value);
    await settle();
  }
}

/** `shown` has what the connection has told the page. */
function openPage(where) {
  const socket = new Socket();
  const shown = [];
  useEngine({ socket: () => socket });
  const listeners = {
    onFrame: ({ epoch, number }) => shown.push(`${epoch}${number}`),
    onJoined: ({ room }) => shown.push(`in ${room}`),
    onBranches: (branches) => shown.push(branches),
    onRefused: ({ code }) => shown.push(code),
    onUnanswered: () => shown.push("unanswered"),
    onReady: () => shown.push("ready"),
    onLost: () => shown.push("lost"),
  };
  const connection = new Connection({ room: null, scenario: "five", seed: null, run: null, ...where }, listeners);
  const frame = (epoch, number, is_keyframe = false) => socket.handlers.frame({ epoch, number, is_keyframe });
  return { connection, socket, shown, frame };
}

async function connect(where) {
  const page = openPage(where);
  await page.socket.accept();
  return page;
}

async function inRoom(where) {
  const page = await connect(where);
  while (page.socket.unanswered.length) await page.socket.answer({ room: "stage" });
  page.socket.sent.length = 0;
  page.shown.length = 0;
  return page;
}

// Frames

inBrowser("each frame is passed on once, and a keyframe always", async () => {
  const { socket, shown, frame } = await inRoom();
  frame("a", 4, true);
  for (const number of [5, 5, 3, 6]) frame("a", number);
  frame("a", 6, true);
  frame("b", 1, true);
  frame("b", 2);
  assert.deepEqual(shown, ["a4", "a5", "a6", "a6", "b1", "b2"]);
  assert.deepEqual(socket.sent, []);
});

for (const [gap, epoch, number] of [
  ["a missing frame", "a", 6],
  ["a new epoch", "b", 5],
]) {
  inBrowser(`after ${gap}, the page asks once for a keyframe, and shows nothing until then`, async () => {
    const { socket, shown, frame } = await inRoom();
    frame("a", 4, true);
    frame(epoch, number);
    frame(epoch, number + 1);
    assert.deepEqual(socket.sent, [["resync", {}]]);
    frame(epoch, 8, true);
    await socket.answer({});
    assert.deepEqual(shown, ["a4", `${epoch}8`]);
    frame(epoch, 10);
    assert.equal(socket.sent.length, 2, "the next gap");
  });
}

inBrowser("after a refused keyframe, the page waits as long as the server says", async (browser) => {
  const { socket, frame } = await inRoom();
  frame("a", 1);
  await socket.answer(refusal("busy", { retry_s: 2 }));
  await browser.pass(1999);
  frame("a", 2);
  assert.equal(socket.sent.length, 1);
  await browser.pass(1);
  frame("a", 3);
  assert.equal(socket.sent.length, 2);
});

inBrowser("a lost request for a keyframe doesn't hold up the next one", async () => {
  const { socket, frame } = await inRoom();
  frame("a", 1);
  socket.disconnect();
  await socket.accept();
  frame("a", 2);
  assert.deepEqual(socket.sent.at(-1), ["resync", {}]);
});

for (const code of ["not_your_room", "unknown_room"]) {
  inBrowser(`${code} is no news in a class, which may have moved`, async () => {
    for (const [where, expected] of [
      [inClass(), []],
      [{}, [code]],
    ]) {
      const { socket, shown, frame } = await inRoom(where);
      frame("a", 1);
      await socket.answer(refusal(code));
      assert.deepEqual(shown, expected);
    }
    const { socket, shown } = await connect(inClass());
    await socket.answer({});
    await socket.answer(refusal(code));
    assert.deepEqual(shown, []);
  });
}

inBrowser("the page says which frame it has seen", async () => {
  const { socket, frame } = await inRoom();
  socket.handlers.request_seen();
  frame("a", 4, true);
  socket.handlers.request_seen();
  assert.deepEqual(socket.sent, [
    ["seen", { epoch: "", number: 0 }],
    ["seen", { epoch: "a", number: 4 }],
  ]);
});

inBrowser("branches and errors reach the page", async () => {
  const { socket, shown } = await inRoom();
  socket.handlers.branches("tree");
  socket.handlers.error({ code: "too_large" });
  assert.deepEqual(shown, ["tree", "too_large"]);
});

// Rooms

for (const [name, where, request, hash = ""] of [
  ["a scenario", {}, OPEN],
  ["a seed", { seed: 0 }, ["open", { scenario: "five", seed: 0 }]],
  ["a room", { room: "old", run: "saved" }, join("old")],
  ["a stored run", { run: "saved" }, ["copy", { room: "saved" }]],
  ["a run in the address", { run: "packed" }, ["unpack", { packed: "abc" }], "#run=abc"],
  ["an older link to a run", { run: "packed" }, ["unpack", { packed: "abc" }], "#abc"],
  ["a lesson", { study: STUDY }, ["lesson", { ...STUDY, show: false }]],
]) {
  inBrowser(`${name} leads to a room, which the page joins again after a loss`, async (browser) => {
    browser.goTo(hash);
    const { socket, shown } = await connect(where);
    await socket.answer({ room: "new" });
    assert.deepEqual(socket.io.opts.query, { lang: "en", version: "7", at: "new" });
    socket.disconnect();
    await socket.accept();
    assert.deepEqual(socket.sent, [request, join("new")]);
    assert.deepEqual(shown, ["in new", "lost"]);
  });
}

inBrowser("a command gets its answer, and may lead to a branch", async () => {
  const { connection, socket, shown } = await inRoom();
  for (const answer of [{ seq: 3 }, refusal("busy", { retry_s: 1 }), refusal("not_in_a_room"), { room: "branch" }]) {
    const outcome = connection.command({ type: "run" });
    await socket.answer(answer);
    assert.equal(await outcome, answer);
  }
  assert.deepEqual(socket.sent, [RUN, RUN, RUN, RUN]);
  assert.deepEqual(shown, ["busy", "not_in_a_room", "in branch"]);
});

inBrowser("a command doesn't end the tries to join", async (browser) => {
  const { connection, socket } = await connect({ room: "stage" });
  await socket.answer(refusal("busy", { retry_s: 1 }));
  void connection.command({ type: "run" });
  await browser.pass(1000);
  assert.deepEqual(socket.sent, [join("stage"), RUN, join("stage")]);
});

inBrowser("without a connection, a command is dropped, but a change of rooms is made later", async () => {
  const { connection, socket } = await inRoom();
  void connection.go("second");
  socket.disconnect();
  assert.equal(await connection.command({ type: "run" }), null);
  await connection.go("third");
  await socket.accept();
  assert.deepEqual(socket.sent, [join("second"), join("third")]);
});

for (const [name, act, end, isReported] of [
  ["a command", (page) => page.command({ type: "run" }), (page) => page.socket.disconnect(), true],
  ["a new branch", (page) => page.join("fork", {}), (page) => page.socket.disconnect(), true],
  ["a change of rooms", (page) => page.go("second"), (page) => page.socket.disconnect(), false],
  ["a command of a page that leaves", (page) => page.command({ type: "run" }), (page) => page.suspend(), false],
]) {
  inBrowser(`if ${name} gets no answer, the user ${isReported ? "sees" : "needn't see"} that`, async () => {
    const { connection, shown } = await inRoom();
    const answer = act(connection);
    end(connection);
    assert.equal(await answer, null);
    assert.equal(shown.includes("unanswered"), isReported);
  });
}

// Lessons

const GONE = ["unknown_room", "log_outdated", "unknown_scenario", "is_recording", "invalid"];
for (const [name, answer] of [
  ...GONE.map((code) => [code, refusal(code)]),
  ["another lesson's", { room: "old", scenario: "lesson-other" }],
  ["from another engine", { room: "old", scenario: "lesson-quorums", notes: ["outdated"] }],
]) {
  inBrowser(`a lesson quietly replaces its saved room: ${name}`, async () => {
    const { socket, shown } = await connect({ room: "old", study: STUDY });
    await socket.answer(answer);
    assert.deepEqual(socket.sent, [join("old"), ["lesson", { ...STUDY, show: false }]]);
    assert.deepEqual(shown, answer.error ? [] : ["in old"]);
  });
}

inBrowser("a lesson keeps a room that still fits, or that it can't reach for now", async () => {
  const fits = { room: "old", scenario: "lesson-quorums", notes: [] };
  for (const answer of [fits, refusal("room_full"), refusal("wrong_worker")]) {
    const { socket } = await connect({ room: "old", study: STUDY });
    await socket.answer(answer);
    assert.deepEqual(socket.sent, [join("old")]);
  }
});

inBrowser("only a step that begins without a connection gives up its room", async () => {
  const { connection, socket } = await inRoom({ study: STUDY });
  for (const code of ["too_many_rooms", "wrong_worker"]) {
    void connection.begin(STUDY);
    await socket.answer(refusal(code));
    assert.equal(connection.room, "stage");
  }
  socket.disconnect();
  assert.equal(await connection.begin(STUDY), null);
  await socket.accept();
  assert.deepEqual(socket.sent.slice(1), [
    ["lesson", STUDY],
    ["lesson", { ...STUDY, show: false }],
  ]);
});

// A page that waits for its visitor

inBrowser("a visit alone creates no room, and the first action creates one", async () => {
  const { connection, socket, shown } = await connect({ waits: true });
  assert.deepEqual([shown, socket.sent], [["ready"], []]);
  void connection.command({ type: "run" });
  connection.want();
  await socket.answer({ room: "new" });
  void connection.command({ type: "run" });
  assert.deepEqual(socket.sent, [OPEN, RUN, RUN]);
});

inBrowser("an action from before the connection follows the request for the room", async () => {
  const { connection, socket } = openPage({ waits: true });
  void connection.command({ type: "run" });
  await settle();
  await socket.accept();
  assert.deepEqual(socket.sent, [OPEN, RUN]);
});

inBrowser("actions from before an outage are dropped", async () => {
  const { connection, socket } = openPage({ waits: true });
  const outcome = connection.command({ type: "run" });
  socket.handlers.connect_error({});
  assert.equal(await outcome, null);
  await socket.accept();
  assert.deepEqual(socket.sent, [OPEN]);
});

inBrowser("if the first room is refused, the page says only that, and the next action tries again", async () => {
  const { connection, socket, shown } = await connect({ waits: true });
  void connection.command({ type: "run" });
  await socket.answer(refusal("too_many_rooms"));
  await socket.answer(refusal("not_in_a_room"));
  void connection.command({ type: "run" });
  await settle();
  assert.deepEqual(shown, ["ready", "too_many_rooms"]);
  assert.deepEqual(socket.sent, [OPEN, RUN, OPEN, RUN]);
});

inBrowser("after any other refusal, the next connection tries again without an action", async () => {
  for (const where of [{}, { waits: true, room: "stage" }]) {
    const { connection, socket } = await connect(where);
    connection.want();
    await socket.answer(refusal("room_full"));
    socket.disconnect();
    await socket.accept();
    assert.equal(socket.sent.length, 2);
  }
});

inBrowser("a chosen scenario replaces the room that the page was waiting to create", async () => {
  const { connection, socket } = await connect({ waits: true });
  void connection.join("open", { scenario: "ring" });
  await socket.answer({ room: "ring" });
  socket.disconnect();
  await socket.accept();
  assert.deepEqual(socket.sent, [["open", { scenario: "ring" }], join("ring")]);
});

inBrowser("a scenario that's chosen before the connection isn't lost", async () => {
  const { connection, socket } = openPage({ waits: true });
  void connection.join("open", { scenario: "ring" });
  await socket.accept();
  assert.deepEqual(socket.sent.at(-1), ["open", { scenario: "ring" }]);
});

// Reconnecting

const refuse = (socket, data) => {
  socket.connected = false;
  socket.handlers.connect_error({ data });
};

for (const [name, happen, wait_ms, at, news] of [
  ["closes the connection", (socket) => socket.disconnect("io server disconnect"), 1000, "stage", ["lost"]],
  ["refuses the connection", (socket) => refuse(socket, { code: "full" }), 1000, "stage", ["lost", "full"]],
  ["says when to come back", (socket) => refuse(socket, { code: "full", retry_s: 5 }), 5000, "stage", ["lost", "full"]],
  ["hands the page over", (socket) => socket.handlers.reconnect({ in_ms: 300, at: "other" }), 300, "other", ["lost"]],
]) {
  inBrowser(`the page reconnects if the server ${name}`, async (browser) => {
    const { socket, shown } = await inRoom();
    happen(socket);
    await browser.pass(wait_ms - 1);
    assert.deepEqual(socket.dialed, []);
    await browser.pass(1);
    assert.deepEqual(socket.dialed, [{ lang: "en", version: "7", at }]);
    assert.deepEqual(shown, news);
  });
}

inBrowser("after a network error, reconnecting is up to Socket.IO", async (browser) => {
  const { socket, shown } = await inRoom();
  socket.disconnect("transport close");
  refuse(socket, undefined);
  socket.active = true;
  refuse(socket, { code: "full" });
  await browser.pass(60_000);
  assert.deepEqual([socket.dialed, shown], [[], ["lost", "lost", "lost"]]);
});

for (const [name, where, request, at, room] of [
  ["the requested room", inClass(), { room: "far" }, "far", "far"],
  ["its class", inClass(), {}, "math", "stage"],
  ["its room", {}, {}, "stage", "stage"],
]) {
  inBrowser(`at the wrong worker, the page goes to the one with ${name}`, async (browser) => {
    const { connection, socket, shown } = await inRoom(where);
    const outcome = connection.call("join", request);
    await socket.answer(refusal("wrong_worker"));
    assert.deepEqual([await outcome, shown], [null, []]);
    await browser.pass(1);
    assert.deepEqual([socket.dialed[0].at, connection.room], [at, room]);
  });
}

inBrowser("a class has one route for all of its rooms, and a page without a room has none", () => {
  assert.equal(openPage(inClass()).connection.route().at, "math");
  delete document.documentElement.dataset.version;
  assert.deepEqual(openPage().connection.route(), { lang: "en", version: "", at: "" });
});

// Classes

inBrowser("a page enters its class, and then returns to its room if it has one", async () => {
  for (const [room, joins] of [
    ["stage", [join("stage")]],
    [null, []],
  ]) {
    const where = inClass(room);
    const { socket } = await connect(where);
    await socket.answer({});
    assert.deepEqual(socket.sent, [["enter", { token: "secret" }], ...joins]);
    assert.equal(where.classroom.accessError, null);
  }
});

inBrowser("a room that the class has just chosen isn't joined twice", async () => {
  const { connection, socket } = await connect(inClass());
  void connection.go("solo");
  await socket.answer({});
  assert.deepEqual(socket.sent.slice(1), [join("solo")]);
});

inBrowser("a token that no longer works ends the access, but another refusal is only shown", async () => {
  for (const code of ["invalid", "bad_token", "unknown_class", "revoked", "removed", "class_outdated", "full"]) {
    const where = inClass();
    const { socket, shown } = await connect(where);
    where.classroom.on(["access_ended"], () => shown.push(`ended: ${where.classroom.accessError.code}`));
    await socket.answer(refusal(code));
    assert.deepEqual(shown, [code === "full" ? code : `ended: ${code}`]);
    assert.equal(socket.sent.length, 1);
  }
});

inBrowser("a class stores each update, and notifies the parts that want it", async () => {
  const { classroom } = inClass();
  const { socket } = await inRoom({ classroom });
  const noticed = [];
  classroom.on(["roster", "item"], (kind) => noticed.push(kind));
  const events = ["class", "own_view", "teacher_view", "roster", "access_ended"];
  for (const event of events) socket.handlers[event](event);
  classroom.receive("item", "item");
  const { classView, ownView, teacherView, roster, accessError, item } = classroom;
  assert.deepEqual([classView, ownView, teacherView, roster, accessError, item], [...events, "item"]);
  assert.deepEqual(noticed, ["roster", "item"]);
});

inBrowser("a class sends its commands through the connection, once it has one", async () => {
  const { classroom } = inClass();
  assert.equal(await classroom.do({ type: "vote" }), null);
  const { socket, shown } = await inRoom({ classroom });
  void classroom.do({ type: "vote" }, new Set(["closed"]));
  await socket.answer(refusal("closed"));
  assert.deepEqual([socket.sent, shown], [[["class", { command: { type: "vote" } }]], []]);
});

test("a class knows its lesson, and whether its cluster waits for a vote", () => {
  const { classroom } = inClass();
  for (const [view, expected] of [
    [null, [null, false, false]],
    [{ item: { kind: "lesson", name: "quorums" }, poll: { phase: "open" } }, ["quorums", false, false]],
    [{ item: { kind: "question", name: "why" }, poll: { card: {}, phase: "open" } }, [null, true, true]],
    [{ poll: { card: {}, phase: "running" } }, [null, true, false]],
    [{ poll: { card: {}, phase: "answered" } }, [null, false, false]],
  ]) {
    classroom.receive("class", view);
    assert.deepEqual([classroom.lesson, classroom.isAsking, classroom.isPausedForVote], expected);
  }
});
