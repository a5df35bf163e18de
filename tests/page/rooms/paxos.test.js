/** Compare-and-set on the page: its controls, its result, and its cost. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, runAt, until } from "../../support/page/page.js";

const CLAIM = ".stage-actions[data-client=B] [data-do=cas]";

test("the cards offer a compare-and-set after the first one, and say what it found and what it cost", async () => {
  const page = await openPage();
  await page.command({ type: "configure", strategy: "cassandra", versions: "clock", timeout_us: 200_000 });
  await page.command({ type: "set_speed", speed: 0.1 });
  await page.expand("#how");
  assert.deepEqual(page.texts(`${CLAIM}, [data-guarantee=one_winner]`), []);
  await page.press("#further-operations [data-do=cas]", "as Ada");
  await page.shows("[data-guarantee=one_winner]", "Only one compare-and-set wins");
  await page.reads(
    "#caption .detail",
    "It found the key empty, as expected. Paxos took 4 rounds, and a plain write takes one.",
  );
  await page.press(CLAIM);
  await page.reads("g.client[data-client=B] .verdict", "Not applied");
  assert.match(page.one("#caption .headline").textContent, /Ben finds\s+apple/);
  await page.fill("#how-expected", "apple");
  await page.press(CLAIM);
  await until(() => page.scene.operations[0]?.[1].applied === true);
  assert.equal(page.scene.operations[0][1].expected, "apple");
});

test("a card says that an earlier compare-and-set wasn't applied", async () => {
  const page = await openPage(
    await runAt(40, [
      [0, { type: "configure", strategy: "cassandra", versions: "clock", latency: "EVEN" }],
      [0, { type: "write", client: "B", key: "x", value: "pear" }],
      [10, { type: "cas", client: "A", key: "x", value: "apple" }],
      [11, { type: "read", client: "A", key: "x" }],
    ]),
  );
  await page.shows("g.client[data-client=A]", /Ada/);
  assert.match(page.one("g.client[data-client=A]").getAttribute("aria-label"), /Earlier: apple, not applied/);
  await page.shows("#caption .detail", /Ada’s earlier compare-and-set wasn’t applied/);
});

test("with reduced motion, the comparison cluster goes on after the first one is done", async () => {
  const page = await openPage(
    await runAt(1, [
      [0, { type: "configure", strategy: "coordinator", versions: "clock", latency: "EVEN" }],
      [0, { type: "compare", settings: { type: "configure", strategy: "cassandra" } }],
    ]),
  );
  page.browser.settings.device.prefersReducedMotion = "reduce";
  await page.command({ type: "set_speed", speed: 0.1 });
  await page.command({ type: "cas", client: "A", key: "x", value: "apple" });
  await page.command({ type: "run" });
  await page.shows("#stage-other g.client[data-client=A]", /claimed apple OK/);
});

test("a rejected ballot is the headline, and the loser's cost counts its tries", async () => {
  const commands = [
    [0, { type: "configure", strategy: "cassandra", versions: "clock", latency: "EVEN" }],
    [0, { type: "delete", client: "A", key: "x" }],
    [10, { type: "cas", client: "A", key: "x", value: "Mia", via: "n1" }],
    [10, { type: "cas", client: "B", key: "x", value: "Lou", via: "n2" }],
  ];
  const page = await openPage(await runAt(60, commands));
  await page.shows("#caption .detail", /It took 2 tries, with \d rounds in all/);
  await until(() => page.app.timeline.from_us === 0);
  page.app.playhead.seek(page.app.timeline.notes.find(({ note }) => note.facts.step === "back_off").at_us);
  await page.reads("#caption .headline", "n1’s ballot #1 is rejected");
  assert.doesNotMatch(page.text("#stage"), /tombstone/);
});

test("a cluster with a leader has no compare-and-set", async () => {
  const page = await openPage();
  await page.expand("#how");
  await page.shows("#further-operations [data-do=cas]", "as Ada");
  await page.command({ type: "configure", strategy: "leader" });
  await page.gone("#further-operations [data-do=cas]");
});

test("a transaction whose commit is Unavailable says that it may still happen", async () => {
  const commands = [
    [40, { type: "crash", node: "n3" }],
    [41, { type: "cas", client: "A", key: "x", value: "fig", expected: "Lou", via: "n1", level: "ALL" }],
  ];
  const page = await openPage(await runAt(50, commands, { scenario: "last-seat-with-paxos" }));
  await page.reads("g.client[data-client=A] .verdict", "Unavailable");
  await page.shows("#caption .headline", "fails: Unavailable");
  await page.shows("#caption .detail", /^Too few replicas were up to commit.*may still finish it/);

  await until(() => page.app.view.timeline.from_us === 0);
  page.app.playhead.seek(48_500);
  page.app.redraw();
  await page.shows("#caption .headline", "answers Ada with Unavailable");
  await page.shows("#caption .detail", /^Too few replicas were up to commit/);
});
