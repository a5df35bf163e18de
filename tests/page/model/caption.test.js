/** What the caption says. That it agrees with the stage at every moment is in ../rooms/caption_property.test.js. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { captionOfBoth, captionText } from "../../../static/js/model/caption.js";
import { caption } from "../../../static/js/model/caption_parts.js";
import { lineText } from "../../../static/js/model/descriptions.js";
import { hiding } from "../../../static/js/model/picture_mode.js";
import { showIncident, showRun } from "../../support/page/screen.js";

const write = (value, more = {}) => ({ type: "write", client: "A", key: "x", value, ...more });
const crash = (node, disk = "kept") => ({ type: "crash", node, disk });
const restart = (node) => ({ type: "restart", node });
const cut = (source, target) => ({ type: "link", source, target, cut: true });
/** Every message takes 1 ms. */
const EVEN = [0, { type: "configure", latency: "EVEN" }];

/** Open a run, and return a function that checks the caption at a time in ms. */
async function openRun(until_ms, commands) {
  const screen = await showRun(until_ms, [EVEN, ...commands]);
  const says = (at_ms, headline, detail) => {
    screen.seek(at_ms);
    screen[typeof headline === "string" ? "reads" : "shows"]("#caption .headline", headline);
    assert.match(screen.text("#caption .detail"), detail);
  };
  return { screen, says };
}

test("an overlap gets no credit if the node in both quorums has lost the value", async () => {
  const { says } = await openRun(40, [
    [2, write("apple")],
    [10, crash("n4", "lost")],
    [11, restart("n4")],
    [12, crash("n1")],
    [13, crash("n2")],
    [20, { type: "read", client: "B", key: "x" }],
  ]);
  says(39, /^Ben reads apple v1$/, /highest version/);
});

test("an overlap names its write, since a later one may have failed", async () => {
  const others = ["n1", "n2", "n3", "n4"];
  const { says } = await openRun(40, [
    [2, write("apple")],
    ...others.map((node) => [10, crash(node)]),
    [11, write("plum")],
    ...others.map((node) => [20, restart(node)]),
    [21, crash("n5")],
    [22, { type: "read", client: "B", key: "x" }],
  ]);
  says(39, /^Ben reads apple v1, and the quorums overlap$/, /acknowledged apple v1 and replied to the read/);
});

test("a switch only says that the nodes keep their data if they have some", async () => {
  const { says } = await openRun(40, [
    [1, { type: "configure", strategy: "coordinator" }],
    [10, write("apple")],
    [30, { type: "configure", strategy: "leader" }],
  ]);
  says(1, /^Now a coordinator/, /All disks are empty\.$/);
  says(30, /^Now one leader/, /All nodes keep their data\.$/);
});

test("a node that's down isn't said to miss a write that's still in flight", async () => {
  const { says } = await openRun(20, [
    [1, crash("n5")],
    [2, write("apple")],
    [2.5, restart("n5")],
  ]);
  says(2, "Ada sends apple v1 to all 5 nodes", /^n5 is down\. The write is OK as soon as/);
  says(19, "Ada’s write of apple v1 is OK", /acknowledged it/);
});

test("the caption doesn't suggest Gossip while nodes catch up automatically", async () => {
  for (const settings of [{ gossip_every_us: 20_000 }, { catch_up_on_restart: true }]) {
    const { says } = await openRun(11, [
      [0, { type: "configure", ...settings }],
      [1, crash("n5")],
      [2, write("apple")],
      [10, restart("n5")],
    ]);
    says(10, /n5 is back|gossip/, /^(?!.*Press Gossip)/);
  }
});

test("if links lose messages, a crash doesn't promise that the other nodes are enough", async () => {
  for (const fault of [{ cut: true }, { loss: 1 }, { loss: 0.5 }]) {
    const { says } = await openRun(5, [
      [0, { type: "link", source: "A", target: "n1", ...fault }],
      [0, { type: "link", source: "A", target: "n2", ...fault }],
      [1, crash("n5")],
    ]);
    says(1, "n5 is down", /4 nodes are up\.$/);
  }
});

test("a write says who is down, and a node that restarts says what it missed", async () => {
  const { screen, says } = await openRun(40, [
    [1, crash("n5")],
    [2, write("apple")],
    [10, restart("n5")],
    [20, crash("n1", "lost")],
    [21, restart("n1")],
    [30, crash("n2")],
    [31, { type: "restart_all" }],
  ]);
  says(1, "n5 is down", /4 nodes are up, enough for a write quorum/);
  says(2, "Ada sends apple v1 to all 5 nodes", /^n5 is down\. .* 3 nodes acknowledge it\.$/);
  says(3.5, "Ada can’t connect to n5", /^n5 is down\./);
  says(9, "Ada’s write of apple v1 is OK", /^n1, n2, and n4 acknowledged it, and 3 is enough\.$/);
  says(10, "n5 is back, but it missed apple v1", /^Ada’s write was OK without it\. Press Gossip/);
  says(21, "n1 is back, but it lost its data", /^n1 and n5 are still behind\.$/);
  says(31, "Every node is back", /^n1 and n5 are still behind\.$/);

  // While a question is open, nothing gives its answer away.
  screen.view.mode = hiding(screen.shown.mode, { threshold: true });
  says(1, "n5 is down", /4 nodes are up\.$/);
  says(2, "Ada sends apple v1 to all 5 nodes", /^n5 is down\. Ada’s write is in progress\.$/);
  says(10, "n5 is back, but it missed apple v1", /^$/);
});

test("a failed write has the count of its card, and says where its value stays", async () => {
  const { screen, says } = await openRun(20, [
    ...["n1", "n2", "n3"].map((node) => [1, crash(node)]),
    [2, write("plum")],
  ]);
  says(
    19,
    "Ada’s write fails: 2 acknowledged, 3 needed",
    /^n1, n2, and n3 are down\. FAIL undoes nothing: plum stays on n4 and n5\.$/,
  );
  assert.equal(screen.all("#stage g.client[data-client=A] + .sockets .socket[data-status=counted]").length, 2);
});

test("if an earlier write ends last, the caption stays with the one on the card", async () => {
  const { screen, says } = await openRun(60, [
    [1, { type: "slow", node: "n3", factor: 10 }],
    [1, crash("n1")],
    [1, crash("n2")],
    [2, write("plum")],
    [3.5, crash("n4")],
    [3.5, crash("n5")],
    [4, write("fig")],
  ]);
  says(7, "Ada’s write fails: 0 acknowledged, 3 needed", /Ada’s earlier write of plum is still in progress\.$/);
  says(59, "Ada’s write fails: 1 acknowledged, 3 needed", /Ada’s earlier write of plum is OK\.$/);
  assert.equal(screen.one("#stage g.client[data-client=A]").dataset.outcome, "fail");
});

test("a round states its rule while its messages say what they carry", async () => {
  const { screen, says } = await openRun(20, [
    [1, crash("n5")],
    [2, write("apple")],
    [9, restart("n5")],
    [10, { type: "gossip" }],
  ]);
  says(11.5, "Each node asks another: anything newer?", /^Only the node that asks can learn something\.$/);
  const words = screen.all("#stage .message").map((message) => message.getAttribute("aria-label").split(": ").at(-1));
  assert.deepEqual(words.sort(), ["apple v1", ...Array(4).fill("nothing newer")]);
});

test("a gossip round ends with a sentence, even if it repairs nothing", async () => {
  const { says } = await openRun(50, [
    ...["n1", "n2", "n3", "n4"].map((node) => [1, cut(node, "n5")]),
    [1, cut("A", "n5")],
    [2, write("apple")],
    [10, { type: "gossip" }],
    [20, { type: "heal" }],
    [30, { type: "gossip" }],
    ...["n1", "n2", "n3", "n4", "n5"].map((node) => [40, crash(node)]),
  ]);
  says(10, "Each node asks another: anything newer?", /^Only the node that asks/);
  says(19, "The cut kept n5 behind", /^The cut stopped n\d’s message to n5\.$/);
  says(39, "n5 caught up to apple v1", /^n5 got it from n\d\.$/);
  says(49, "n5 is down", /No node is up\.$/);
});

test("a transaction on another key is no rival", async () => {
  const claim = (client, key, via) => ({ type: "cas", client, key, value: "apple", via });
  const { says } = await openRun(30, [
    [0, { type: "configure", strategy: "cassandra", versions: "clock" }],
    [0, { type: "add_client" }],
    [1, claim("A", "y", "n1")],
    [2, claim("B", "y", "n2")],
    [5, claim("C", "x", "n3")],
  ]);
  // Meanwhile, the nodes have rejected Ada's ballot #1 for y.
  says(10.5, "Propose: n3 asks the nodes to accept ballot #1", /^Key x: A replica accepts the result for Cleo/);
});

test("a read with small quorums is only lucky if some replica is behind", async () => {
  const read = { type: "read", client: "B", key: "x" };
  const { says } = await openRun(40, [
    [0, { type: "configure", w: 2, r: 3 }],
    [2, write("apple")],
    [10, read],
    [20, crash("n5")],
    [21, write("plum")],
    [30, read],
  ]);
  says(19, /Ben reads apple/, /replied to the read\.$/);
  says(39, /Ben reads plum/, /That was luck/);
});

test("each sentence about two clusters has exactly one period", () => {
  const [first, second] = ["Ada reads apple", "Ada reads plum"].map((headline) => caption(headline));
  assert.equal(captionText(captionOfBoth(first, second, ["1", "2"])), "1 · Ada reads apple. 2 · Ada reads plum.");
});

test("if two clusters have the same headline, the detail says what only one of them does", () => {
  const crashed = (count) => caption("n1 is down", ["It keeps its disk.", count]);
  const both = captionOfBoth(crashed("That’s enough."), crashed("No node leads."), ["Leaderless", "One leader"]);
  assert.equal(
    captionText(both),
    "Both clusters · n1 is down. With “Leaderless”: That’s enough. With “One leader”: No node leads.",
  );
});

test("the headline says when a write or gossip has made siblings", async () => {
  const { says } = await openRun(60, [
    [0, { type: "configure", versions: "vector" }],
    [1, write("apple")],
    [10, crash("n5")],
    [11, write("plum", { client: "B" })],
    [20, restart("n5")],
    [21, { type: "gossip" }],
  ]);
  says(9, /write of apple.* is OK$/, /acknowledged/);
  says(19, /write of plum.* is OK, but it’s one of 2 siblings$/, /so n1, n2, n3, and n4 keep them/);
  says(59, "n5 has 2 siblings now", /updated n5/);
});

test("the caption says what a session or a confirmed read bought, and what it cost", async () => {
  const others = (ms, type) => ["n2", "n3", "n4", "n5"].map((node) => [ms, { type, node }]);
  const onlyN1HasPlum = [
    [0, { type: "configure", w: 1, r: 1, session: "version", latency: "EVEN" }],
    [0, { type: "write", client: "A", key: "x", value: "apple" }],
    ...others(4, "crash"),
    [5, { type: "write", client: "A", key: "x", value: "plum" }],
    ...others(9, "restart"),
    [9, { type: "slow", node: "n1", factor: 2 }],
    [10, { type: "read", client: "A", key: "x" }],
  ];
  const withoutN1 = [
    ...onlyN1HasPlum,
    [16, { type: "crash", node: "n1" }],
    [21, { type: "read", client: "A", key: "x" }],
  ];
  for (const [screen, sentence] of [
    [await showRun(15.5, onlyN1HasPlum), /kept Ada from going back, but had to wait/],
    [await showRun(29, withoutN1), /Ada gets no answer instead of an old one/],
    [await showIncident("stale-leader/fix"), /n1 couldn’t confirm that it still leads/],
  ])
    screen.shows("#caption", sentence);
});

test("a card says that an earlier compare-and-set wasn't applied", async () => {
  const screen = await showRun(40, [
    [0, { type: "configure", strategy: "cassandra", versions: "clock", latency: "EVEN" }],
    [0, { type: "write", client: "B", key: "x", value: "pear" }],
    [10, { type: "cas", client: "A", key: "x", value: "apple" }],
    [11, { type: "read", client: "A", key: "x" }],
  ]);
  screen.shows("g.client[data-client=A]", /Ada/);
  assert.match(screen.one("g.client[data-client=A]").getAttribute("aria-label"), /Earlier: apple, not applied/);
  screen.shows("#caption .detail", /Ada’s earlier compare-and-set wasn’t applied/);
});

test("a rejected ballot is the headline, and the loser's cost counts its tries", async () => {
  const commands = [
    [0, { type: "configure", strategy: "cassandra", versions: "clock", latency: "EVEN" }],
    [0, { type: "delete", client: "A", key: "x" }],
    [10, { type: "cas", client: "A", key: "x", value: "Mia", via: "n1" }],
    [10, { type: "cas", client: "B", key: "x", value: "Lou", via: "n2" }],
  ];
  const screen = await showRun(60, commands);
  screen.shows("#caption .detail", /It took 2 tries, with \d rounds in all/);
  screen.seek(screen.timeline.notes.find(({ note }) => note.facts.step === "back_off").at_us / 1000);
  screen.reads("#caption .headline", "n1’s ballot #1 is rejected");
  assert.doesNotMatch(screen.text("#stage"), /tombstone/);
});

test("a transaction whose commit is Unavailable says that it may still happen", async () => {
  const commands = [
    [40, { type: "crash", node: "n3" }],
    [41, { type: "cas", client: "A", key: "x", value: "fig", expected: "Lou", via: "n1", level: "ALL" }],
  ];
  const screen = await showRun(50, commands, { scenario: "last-seat-with-paxos" });
  screen.reads("g.client[data-client=A] .verdict", "Unavailable");
  screen.shows("#caption .headline", "fails: Unavailable");
  screen.shows("#caption .detail", /^Too few replicas were up to commit.*may still finish it/);

  screen.seek(48.5);
  screen.shows("#caption .headline", "answers Ada with Unavailable");
  screen.shows("#caption .detail", /^Too few replicas were up to commit/);
});

test("the log doesn't call a write lost if the new leader has its retry", async () => {
  const followers = ["n2", "n3", "n4", "n5", "B"];
  const lastLine = async (retries) => {
    const { screen } = await openRun(140, [
      [0, { type: "configure", strategy: "leader", w: 3, retries, timeout_us: 40_000 }],
      [1, { type: "partition", groups: [["n1", "A"], followers] }],
      [2, write("apple")],
      [4, { type: "promote", node: "n2" }],
      [5, { type: "partition", groups: [["n1"], ["A", ...followers]] }],
      [110, write("fig", { client: "B", key: "y", via: "n2" })],
      [120, { type: "heal" }],
      [125, { type: "gossip" }],
    ]);
    const line = screen.timeline.notesBy(Infinity, 100).findLast(({ note }) => note.code === "write_lost");
    return lineText(screen.timeline, line);
  };
  assert.match(await lastLine(0), /so the write is lost/);
  assert.equal(await lastLine(3), "n1 replaces op1 with its retry, which the leader has.");
});

test("a caption names each hint that has arrived", async () => {
  const { says } = await openRun(110, [
    [0, { type: "configure", n: 3, w: 3, r: 1, sloppy: true }],
    [1, crash("n1")],
    [1, crash("n2")],
    [2, write("apple")],
    [30, { type: "restart_all" }],
  ]);
  says(109, "n3 delivered its hint to n1", /^n5 delivered its hint for x to n2\. No node is behind\.$/);
});
