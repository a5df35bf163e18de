/** “Check my cluster”: from a pasted statement to a link for a colleague. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { toEndOfRun } from "../support/page/counterexample.js";
import { openPage, until } from "../support/page/page.js";

const KEYSPACE =
  "CREATE KEYSPACE shop WITH replication =\n{'class': 'NetworkTopologyStrategy', '🍐': 3, 'eu': 3};\nCREATE TABLE secret";
/** @param {string} fragment */
const open = (fragment) => openPage(`my-cluster${fragment}`, { isReady: (page) => page.all("#costs td").length });

test("a link has the answer, but not the tables, and a mistake is shown at its place", async () => {
  const page = await open(`#${new URLSearchParams({ keyspace: KEYSPACE, read_level: "LOCAL_ONE", datacenter: "eu" })}`);
  await page.shows("#summary", /Writes use QUORUM, and reads use LOCAL_ONE\. ?eu · copies: 3, nodes: \?, racks: \?/);
  await page.shows("#failures", /Data center eu ?→ After failover ?✗ Fail ?Data center 🍐 ?✓ Work ?✗ Fail/);
  await page.shows("#costs", /Reads ?\d\.\d ms.*Writes ?8\d\.\d ms/);
  assert.equal(
    new URLSearchParams(page.window.location.hash.slice(1)).get("keyspace"),
    KEYSPACE.replace("\nCREATE TABLE secret", ""),
  );

  await page.fill("#keyspace", KEYSPACE.replace("'eu': 3", "'eu': '3/1'"));
  await page.shows("#keyspace-problem", "Line 2, column 52: '3/1' asks for transient replicas");
  assert.equal(page.text("#keyspace-problem mark"), "'3/1'");
  await page.gone("#answer");
  await page.press("#keyspace-problem button");
  const { value, selectionStart, selectionEnd } = page.one("#keyspace");
  assert.equal(value.slice(selectionStart, selectionEnd), "'3/1'");

  await page.fill("#keyspace", KEYSPACE.replace("'eu': 3", "'eu': 3 'us': 3"));
  await page.shows("#keyspace-problem", "expected “,” or “}”, but found");
  await page.fill("#keyspace", KEYSPACE.replace("'eu': 3", "'eu': many"));
  await page.shows("#keyspace-problem", "expected a number of copies, but found “many”");
});

test("a status decides what depended on the racks, and Cassandra only gets its own remedies", async () => {
  const keyspace = "CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'us': 3};";
  const page = await open(`#${new URLSearchParams({ keyspace })}`);
  await page.shows("#failures", /Any one zone or rack ?\? Depends ?\? Depends/);
  await page.shows("#advice", /Deleted values can come back\. A tombstone only protects/);

  const nodes = [1, 2, 3, 4].map((number) => `UN  10.0.0.${number}  1 GiB  16  ?  id  rack1`);
  await page.fill("#keyspace", [keyspace, "Datacenter: us", ...nodes].join("\n"));
  await page.shows("#failures", /Any one zone or rack ?✗ Fail ?✗ Fail/);
  assert.match(decodeURIComponent(page.window.location.hash), /rack1/);
  assert.doesNotMatch(page.window.location.hash, /10\.0\.0/);

  await page.press("[data-guarantee=no_lost_writes] button", "Show me");
  await toEndOfRun(page);
  await page.shows(".frame-story", "no setting protects against a wrong clock");
  assert.equal(page.text(".step-next"), "Close");
});

test("a procedure has its effects and commands, and a cluster that fails now says so", async () => {
  const cql = "CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'us': 2};";
  const nodes = [1, 2, 3].map((number) => `UN  10.0.0.${number}  1 GiB  16  ?  id  rack1`);
  const keyspace = [cql, "Datacenter: us", ...nodes].join("\n");
  const page = await open(`#${new URLSearchParams({ keyspace })}`);
  await page.shows(".procedure summary", "Procedure 1: Add copies");
  await page.shows("[data-points=better]", "Any one node down · Reads and writes: Fail → Work");
  await page.shows("[data-points=worse]", "which takes more disk space.");
  await page.shows(".procedure ol", /'us': 3\};.*10\.0\.0\.3.*nodetool repair --full -pr shop/);

  await page.fill("#keyspace", keyspace.replace("UN", "DN"));
  await page.shows("[data-guarantee=availability]", "Requests can already fail");
  await page.shows("#summary-first", /Requests can already fail.*Nodes that aren’t up: 1.*Procedure 1: Bring back/);
  await page.shows("#advice .to-procedure", "See procedure 1.");
  await page.gone("[data-guarantee=availability] button");
  await page.shows(".procedure ol", "Start Cassandra on each node that’s down (10.0.0.1)");
});

test("another system has fewer levels, and opens as a running sandbox (long)", async () => {
  const page = await open(`#${new URLSearchParams({ keyspace: KEYSPACE, write_level: "ANY", datacenter: "gone" })}`);
  await page.shows("#failures", "For a client in 🍐.");
  await page.fill("[name=preset]", "riak");
  await page.shows("#summary", "Riak Writes use w = 2");
  await page.shows("#simplified", "pr and pw are 0.");
  await page.press("[data-guarantee=fresh_reads] button", "Show me");
  await toEndOfRun(page);
  await page.shows(".frame-story", "That read is stale");
  await page.shows(".step-next", "Fix it: pw = 2, pr = 2");

  const room = await openPage(page.one("#summary a").href);
  await room.expand("#more-rows");
  await room.shows("#scenario-name", "Riak");
  await room.command({ type: "write", client: "A", key: "x", value: "plum" });
  await until(() => room.app.timeline.at("operation", "op1", Infinity)?.outcome === "ok");
});
