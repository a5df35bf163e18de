/** What the stage and the caption say about tombstones. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkCaption, readStage } from "../../support/page/claims.js";
import { showIncident, showRun } from "../../support/page/screen.js";

test("the story shows the time left, the purge, and the value that comes back", async () => {
  const screen = await showRun(26, [], { scenario: "deleted-value-returns" });
  const says = (headline) => {
    screen.reads("#caption .headline", headline);
    assert.deepEqual(checkCaption(screen.caption, readStage(screen.box)).wrong, []);
  };
  screen.seek(8);
  screen.shows("[data-node=n1]", /10 days left/);
  screen.seek(10);
  says("n1 and n2 purge their tombstones");
  assert.match(screen.text("#caption .detail"), /n3 still has a value/);
  screen.shows("[data-node=n1]", /purged/);
  screen.seek(14);
  says("n3 is back");
  assert.equal(screen.text("#caption .detail"), "n1 and n2 have purged their tombstones.");
  screen.shows("[data-node=n3]", /was deleted/);
  screen.seek(21);
  says("plum v1 is back on n1 and n2");
  screen.shows("[data-node=n2]", /was deleted/);
});

test("a read that an old tombstone wins doesn't claim that no node had the new value", async () => {
  const screen = await showIncident("old-tombstone");
  screen.shows("#caption .headline", /which is stale/);
  assert.match(screen.text("#caption .detail"), /The later write, pear, has a lower version/);
});

test("a read of a value that came back names the purge as its cause", async () => {
  const screen = await showIncident("deleted-row-returns");
  screen.shows("#caption .detail", /^n1 and n2 had already purged the tombstone t=6/);
});

test("a value expires earlier on a node whose clock is ahead", async () => {
  const skew = { type: "skew", actor: "n2", skew_us: 200_000 };
  const write = { type: "write", client: "A", key: "x", value: "pear", via: "n1", ttl_us: 500_000 };
  const commands = [{ type: "configure", strategy: "cassandra" }, skew, write].map((command) => [0, command]);
  const screen = await showRun(50, commands);
  const expiry_ms = (node) => Number(screen.text(`[data-node=${node}]`).match(/([\d.]+)\sms/)[1]);
  assert.equal(Math.round(expiry_ms("n1") - expiry_ms("n2")), 200);
});
