/** Protocols from files: chain replication, primary_backup.py, and one without words (tests/support/rumor_mill.py). */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, until } from "../../support/page/page.js";

const chain = await sandbox("chain");

test("the page only offers what a protocol has", async () => {
  await chain.shows("#guarantees", "This protocol states no guarantees.");
  await chain.inspect("client", "A", "More actions");
  await chain.shows("#strategy-means", "Writes pass from the head");
  assert.equal(chain.one("#strategy :checked").value, "chain");
  await chain.shows("#nodes-note", "nodes can’t join or leave");
  await chain.gone("#set-n, #set-w, #set-r, #how-w, #how-r, #gossip, #add-node, #remove-node");
  await chain.expand("#settings-requests");
  await chain.gone("#settings-repair, #settings-conflicts");
  const fields = () => chain.all(".setting-group :is(input, select)").map(({ id, type }) => id || type);
  assert.deepEqual(fields(), ["setting-timeout_us", "setting-retries", "setting-resend_us", "range"]);
  await chain.expand("#settings-network");
  assert.deepEqual(fields(), ["setting-distance_us", "range", "setting-latency"]);
  await chain.inspect("node", "n5", "Details");
  await chain.shows("#inspector", /\btail\b/);
  await chain.gone("[data-action=gossip], [data-action=promote]");
  assert.doesNotMatch(chain.text("#inspector"), /Merkle/);
  chain.app.selection.clear();
  await chain.expand("#measure");
  await chain.shows("#lab", "can only be predicted for quorums");
  await chain.gone("#staleness, #staleness-map");
});

test("explanations name the node that answered, and no quorums", async () => {
  await operate(chain, { type: "write", value: "apple" });
  await chain.shows("#caption", /^Ada’s write of apple.* is OK n5 acknowledged it/);
  await operate(chain, { type: "read" });
  chain.app.explain("op1");
  await chain.shows("#why", /The write is OK because n5 confirmed it\..*It got apple from n5\./);
  assert.doesNotMatch(chain.text("#why"), /quorum|w \+ r|leader/);
  await chain.gone("#stage .area[data-kind=read]");
  await chain.expand("#history");
  await chain.shows("#log-lines", "n1 passes the write of x on to n2.");
  await chain.shows("[data-operation=op1]", /n5 ✓.*through n1.*10 messages · [\d.]+ ms/);
  assert.deepEqual(chain.texts("#stage .node .role"), ["head", "middle", "middle", "middle", "tail"]);
});

test("a comparison offers every other protocol, and names both", async () => {
  await chain.press("#more > summary");
  await chain.press("#open-compare");
  await chain.shows("#compare-presets", "Strategy: rumor mill");
  await chain.gone("[data-preset=w]");
  await chain.press("#compare-presets button", "Strategy: single leader");
  await chain.shows("#sides h2", "One leader");
  await chain.shows("#sides h2", "Chain replication");
});

test("a protocol without words gets names from its code, and a bug gets a notice", async () => {
  const page = await sandbox("rumor_mill");
  await page.shows("#stage .node .role", "eager peer");
  await operate(page, { type: "write", value: "apple", via: "n2" });
  await page.expand("#history");
  await page.shows("#log-lines", "Rumor starts: node n2, key x, after 1.5 ms.");
  const [id] = page.app.view.timeline
    .flightsBetween(0, Infinity)
    .flatMap(({ id, versions }) => (versions[0].fields.type === "spread_rumor" ? id : []));
  page.app.selection.select("message", id);
  await page.shows("#inspector", "spread rumor, n2 →");
  await page.command({ type: "write", client: "A", key: "x", value: "raise" });
  for (const where of ["#toasts", "#caption"])
    await page.shows(where, /has stopped.*KeyError \(rumor_mill\.py, line \d+/);
});

/** @param {string} strategy */
async function sandbox(strategy) {
  // With some seeds, a slow message is sent again after the OK, and the caption moves on to that.
  const page = await openPage(`sandbox?strategy=${strategy}&seed=1`);
  await page.command({ type: "set_speed", speed: 0.1 });
  await until(() => page.scene.cluster.strategy === strategy);
  return page;
}

/** Run an operation of client A to its end. @param {Awaited<ReturnType<typeof openPage>>} page @param {object} command */
async function operate(page, command, outcome = "ok") {
  const before = page.scene.operations.length;
  await page.command({ client: "A", key: "x", ...command });
  await until(() => page.scene.operations.length > before && page.scene.operations[0][1].outcome === outcome);
}
