/** What a repair, a hint, and a move leave on the stage, and what the caption says about them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { changesOf } from "../../support/page/runs.js";
import { showRun } from "../../support/page/screen.js";
import { checkClaims, checkStage } from "../../support/page/stage_checks.js";

const write = (value, key = "x") => ({ type: "write", client: "A", key, value });
const READ = { type: "read", client: "B", key: "x" };
const crash = (node) => ({ type: "crash", node });
const MISSED = [
  [0, write("apple")],
  [3, crash("n4")],
  [3, crash("n5")],
  [4, write("berry")],
  [7, { type: "restart_all" }],
];

/** Check every moment of a run, show its end, and return that with all of its captions. */
async function play(until_ms, commands, settings = {}) {
  const own = {
    name: "t",
    title: "",
    claim: "",
    nodes: 5,
    settings: { latency: "EVEN", versions: "counter", ...settings },
  };
  const scenario = JSON.stringify(own);
  const screen = await showRun(until_ms, commands, { scenario });
  const changes = await changesOf({ until_ms, commands, scenario });
  screen.setSize(1800, 800);
  const captions = [];
  for (const at_us of new Set(screen.timeline.moments)) {
    checkStage(screen.seek(at_us / 1000), changes);
    checkClaims(screen);
    captions.push(screen.text("#caption"));
    const links = screen.all(".trail").map(({ dataset }) => dataset.trail ?? linkOf(screen, dataset.path));
    const opposed = links.filter((link) => links.includes(link.split(">").reverse().join(">")));
    if (!settings.catch_up_on_restart && at_us > 8000)
      assert.deepEqual(opposed, [], `lines with two heads at ${at_us}`);
  }
  return { screen, captions };
}

function linkOf({ timeline, at_us }, message) {
  const { source, target } = timeline.at("message", message, at_us);
  return `${source}>${target}`;
}

const arrows = (screen) =>
  screen
    .all("[data-cause]")
    .map(({ dataset }) => `${dataset.cause} ${dataset.trail}`)
    .sort();

test("a read repair takes the path of its reply, and leaves an arrow until the next move", async () => {
  const commands = [...MISSED, [8, READ], [20, crash("n1")]];
  const { screen } = await play(21, commands, { read_repair: "async" });
  assert.deepEqual(arrows(screen), []);
  screen.seek(10.5).shows("#caption", "Ben sends it to n4 and n5 as a repair.");
  screen.seek(19).shows("#caption", "Ben’s read repair has updated n4 and n5.");
  assert.deepEqual(arrows(screen), ["read_repair B>n4", "read_repair B>n5"]);
  screen.shows(".trail-tag", "read repair: v2");
  screen.shows("[data-node=n4]", "repaired by Ben");
  screen.seek(21).select("operation", "op3");
  assert.equal(arrows(screen).length, 2);
  assert.deepEqual(arrows(screen.select("operation", "op2")), []);
});

test("a blocking read repair and a full repair leave arrows, too", async () => {
  const blocking = await play(20, [...MISSED, [7, crash("n1")], [7, crash("n2")], [8, READ]], {
    read_repair: "blocking",
  });
  assert.deepEqual(arrows(blocking.screen), ["read_repair B>n4", "read_repair B>n5"]);
  const { screen } = await play(20, [...MISSED, [8, { type: "repair", node: "n4" }]]);
  assert.deepEqual(arrows(screen), ["full_repair n2>n4", "full_repair n4>n5"]);
  screen.shows("[data-node=n5]", "repair from n4");
});

test("a delivered hint leaves an arrow from its fallback", async () => {
  const commands = [
    [0, crash("n1")],
    [1, write("apple")],
    [30, { type: "restart_all" }],
  ];
  const { screen } = await play(300, commands, { n: 3, w: 3, r: 1, sloppy: true });
  const [, fallback] = screen.text("#caption").match(/^(n\d) delivered its hint to n1/);
  assert.deepEqual(arrows(screen), [`hint ${fallback}>n1`]);
  screen.shows("[data-node=n1]", `got ${fallback}’s hint`);
});

test("a new replica's data has moved, and the old one says that it has dropped its copy", async () => {
  const { screen } = await play(20, [
    [0, write("apple")],
    [3, { type: "add_node" }],
  ]);
  screen.reads("#caption .headline", "apple v1 has moved to n6");
  screen.shows("#caption", "n6 got it from n2. n3 is no longer a replica, so it has dropped its copy.");
  assert.deepEqual(arrows(screen), ["move n2>n6"]);
  screen.shows("[data-node=n3]", "dropped its copy");
});

test("no caption of a move is about gossip, also if a crash holds it up", async () => {
  const commands = [
    [0, write("apple")],
    [3, crash("n3")],
    [4, { type: "add_node" }],
    [90, { type: "restart_all" }],
  ];
  const { captions } = await play(300, commands);
  assert.deepEqual(
    captions.filter((text) => /gossip/i.test(text)),
    [],
  );
  assert.ok(
    captions.some((text) => /has moved to n6/.test(text)),
    captions.join("\n"),
  );
  assert.match(captions.at(-1), /n3.* dropped its copy/);
});

test("other keys move and are dropped, too", async () => {
  const writes = [..."abcdefx"].map((key) => [0, write("apple", key)]);
  const { screen } = await play(30, [...writes, [4, { type: "add_node" }]], { n: 2, w: 2, r: 1 });
  screen.key = [..."abcdef"].find((key) => !screen.timeline.at("record", `n6/${key}`, Infinity));
  screen.draw().shows("#caption", /^Data has moved to n6 .* dropped the keys that belong to other replicas now\.$/);
  screen.shows(".trail-tag", /^moved: (another key|\d other keys)$/);
});

test("copies that a smaller n makes unnecessary are dropped with a sentence", async () => {
  const { screen } = await play(20, [
    [0, write("apple")],
    [3, { type: "configure", n: 3, w: 2, r: 2 }],
  ]);
  screen.reads("#caption", "n3 and n5 have dropped their copies They’re no longer replicas of x.");
});

test("a catch-up after a restart isn't called gossip", async () => {
  const { captions } = await play(
    20,
    [
      [0, write("apple")],
      [2, crash("n4")],
      [2, write("apple", "y")],
      [5, { type: "restart_all" }],
    ],
    { catch_up_on_restart: true },
  );
  assert.match(captions.at(-1), /^n4 is back, and has pulled newer records/);
});

test("a selected node's links reach the cards, also where these have no socket", async () => {
  const screen = (await showRun(9, [[0, { type: "gossip" }]])).select("node", "n2");
  const end = screen.one('[data-link="n2>A"] .wire').getAttribute("d").split(" ").at(-1);
  assert.equal(Number(end), screen.stage.drawing.layout.places.get("A").y);
});

test("Paxos's messages get more room than the clients' paths, and each direction its own arch", async () => {
  const claim = (client, via) => [0, { type: "cas", client, key: "x", value: client, via }];
  const own = {
    name: "t",
    title: "",
    claim: "",
    nodes: 3,
    settings: { latency: "EVEN", strategy: "cassandra", versions: "clock" },
  };
  const screen = await showRun(2.5, [claim("A", "n2"), claim("B", "n3")], { scenario: JSON.stringify(own) });
  const { top, bottom, cards } = screen.resize(846, 410).stage.drawing.layout;
  assert.ok(top >= 85 && top > cards[0].y - bottom, `the arches have ${top} px`);
  const ends = screen
    .all(".paths .ahead")
    .flatMap((path) => path.getAttribute("d").match(/^M[\d.]+|L[\d.]+(?= [\d.]+$)/g));
  assert.equal(new Set(ends.map((end) => end.slice(1))).size, 8);
});
