/** A slow or busy server only makes the page slow. The socket is Socket.IO's own, but the test plays the server. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { io, WebSocket as Transport } from "socket.io-client";
import { Connection } from "../../../static/js/connection.js";
import { useEngine } from "../../../static/js/lib/http.js";
import { Classroom } from "../../../static/js/model/classroom.js";

const PING_MS = 10_000;
const settle = () => new Promise(setImmediate);
const tryLater = (code) => ({ accepted: false, error: { code, retry_s: 2 } });

/** There's no document to take a route from. */
class Unrouted extends Connection {
  route() {
    return {};
  }
}

/** Connect a page. `requests` has the events that it has sent, and `shown` what it has told the user. */
async function connect(context, where) {
  const { timers } = context.mock;
  timers.enable({ apis: ["setTimeout", "Date"] });
  const requests = [];
  const shown = [];
  let lastId = "";
  const wire = {
    close() {},
    send(packet) {
      const [, id, event] = packet.match(/^42(\d+)\["(\w+)"/) ?? [];
      if (!event) return;
      lastId = id;
      requests.push(event);
    },
  };
  class Wired extends Transport {
    createSocket() {
      return wire;
    }
  }
  const socket = io("http://server", { transports: [Wired], reconnection: false, forceNew: true });
  useEngine({ socket: () => socket });
  const connection = new Unrouted(where, {
    onJoined: ({ room }) => shown.push(room),
    onRefused: ({ code }) => shown.push(code),
    onUnanswered: () => shown.push("unanswered"),
    onLost: () => shown.push("lost"),
  });
  useEngine(null);

  const send = async (data) => {
    await settle();
    wire.onmessage({ data });
    await settle();
  };
  const accept = async () => {
    socket.connect();
    wire.onopen();
    await send(`0${JSON.stringify({ sid: "a", upgrades: [], pingInterval: PING_MS, pingTimeout: PING_MS })}`);
    await send('40{"sid":"b"}');
  };
  const answer = (value) => send(`43${lastId}${JSON.stringify([value])}`);
  const pass = async (ms) => {
    timers.tick(ms);
    await settle();
  };
  await accept();
  return { connection, requests, shown, accept, answer, pass, ping: () => send("2") };
}

const inClass = () => ({ room: "stage", classroom: new Classroom("class", "token") });

test("an answer may take minutes while the server still pings", async (context) => {
  const { requests, answer, pass, ping } = await connect(context, inClass());
  for (let pings = 0; pings < 30; pings++) {
    await pass(PING_MS);
    await ping();
  }
  await answer({ accepted: true });
  assert.deepEqual(requests, ["enter", "join"]);
});

test("without pings, the connection is lost, and its requests end", async (context) => {
  const { connection, shown, pass } = await connect(context, { room: "stage" });
  const outcome = connection.call("class", {});
  await pass(2 * PING_MS);
  assert.deepEqual(shown, ["lost"]);
  assert.equal(await outcome, null);
});

test("a request that reveals a lost connection isn't sent on the next one", async (context) => {
  const { connection, requests, accept } = await connect(context, inClass());
  // While a phone sleeps, its timers don't run.
  context.mock.timers.setTime(10 * PING_MS);
  const outcome = connection.call("class", {});
  await settle();
  await accept();
  assert.deepEqual(requests, ["enter", "enter"]);
  assert.equal(await outcome, null);
});

for (const code of ["busy", "memory_full"]) {
  test(`after ${code}, the page tries its class and its room again`, async (context) => {
    const { requests, shown, answer, pass } = await connect(context, inClass());
    await answer(tryLater(code));
    await pass(1999);
    assert.deepEqual(requests, ["enter"]);
    await pass(1);
    await answer(tryLater(code));
    await pass(2000);
    await answer({ accepted: true });
    assert.deepEqual(shown, [code], "the reason is shown once");

    await answer(tryLater(code));
    await pass(2000);
    await answer({ accepted: true, room: "stage" });
    assert.deepEqual(requests, ["enter", "enter", "enter", "join", "join"]);
    assert.equal(shown.at(-1), "stage");
  });
}

test("a retry doesn't lead back from a room that was chosen later", async (context) => {
  const { connection, requests, answer, pass } = await connect(context, { room: "first" });
  await answer(tryLater("busy"));
  void connection.go("second");
  await pass(2000);
  assert.deepEqual(requests, ["join", "join"]);
});

test("retries end with their connection, because the next one enters anyway", async (context) => {
  const { connection, requests, accept, answer, pass } = await connect(context, inClass());
  await answer(tryLater("busy"));
  connection.socket.disconnect();
  await settle();
  await accept();
  await pass(2000);
  assert.deepEqual(requests, ["enter", "enter"]);
});
