/** What things, settings, and commands are called, and which one is selected. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { t } from "../../../static/js/lib/words.js";
import { linkText } from "../../../static/js/model/descriptions.js";
import { changeCommands, furtherIn, typeOf } from "../../../static/js/model/operations.js";
import { Selection } from "../../../static/js/model/selection.js";
import * as settings from "../../../static/js/model/setting_names.js";
import { versionLabel } from "../../../static/js/model/values.js";
import { timelineOf, useDocument } from "../../support/page/runs.js";

useDocument();
const { nameOf } = await import("../../../static/js/rooms/inspector/inspector_things.js");

const clusterOf = async (scenario) => (await timelineOf(scenario)).at("cluster", "cluster", 0);

test("things and the faults of links have names", () => {
  const things = { node: "n1", client: "A", message: "m1", link: "n2>B" };
  assert.deepEqual(
    Object.entries(things).map(([kind, id]) => nameOf({ kind, id })),
    [
      "n1",
      t("clients.name", { client: "Ada" }),
      t("inspector.message", { id: "m1" }),
      t("inspector.link", { source: "n2", target: "Ben" }),
    ],
  );
  const none = { cut: false, loss: 0, duplicate: 0, reorder: 0 };
  assert.deepEqual(
    [null, { ...none, cut: true }, { ...none, loss: 1 / 3, duplicate: 0.5, reorder: 0.07 }].map(linkText),
    [
      t("link_state.whole"),
      t("link_state.cut"),
      [
        t("link_state.loses", { percent: 33.3 }),
        t("link_state.doubles", { percent: 50 }),
        t("link_state.reorders", { percent: 7 }),
      ].join(", "),
    ],
  );
});

test("a setting has a name even without a text, and its times are in milliseconds", () => {
  const short = ["n", "w", "r", "gossip_every_us"];
  assert.deepEqual(
    short.map(settings.nameOf),
    short.map((name) => t(`compare.${name}`)),
  );
  assert.deepEqual(["read_repair", "my_own_wait_us"].map(settings.nameOf), [
    t("setting.read_repair"),
    "My own wait (ms)",
  ]);
  const values = {
    sloppy: true,
    moves_data: false,
    timeout_us: 1500,
    retries: 2,
    read_level: "LOCAL_ONE",
    read_repair: "async",
    mine: "a_b",
  };
  assert.deepEqual(
    Object.entries(values).map(([name, value]) => settings.valueText({ name }, value)),
    [t("settings.on"), t("settings.off"), "1.5", "2", "LOCAL_ONE", t("setting.read_repair.is_async"), "a b"],
  );
});

test("a version is a counter, a time, a time of day, or a date", async () => {
  const cluster = await clusterOf("cassandra");
  const counters = [1234, 123_456, Date.parse("2027-01-01T08:30:05Z") * 1000, Date.parse("2030-05-06") * 1000];
  assert.deepEqual(
    counters.map((counter) => versionLabel({ counter }, cluster)),
    ["t=1.23", "t=123.5", "08:30:05", "2030-05-06"],
  );
  assert.equal(versionLabel({ counter: 3 }, { ...cluster, versions: "counter" }), "v3");
});

test("each data type has its own commands, and only some clusters have a compare-and-set", async () => {
  const commandsFor = (datatype) => changeCommands({ datatype }, "A", "x", "fig");
  assert.deepEqual([undefined, "counter", "set"].flatMap(commandsFor), [
    { type: "write", client: "A", key: "x", value: "fig" },
    { type: "increment", client: "A", key: "x" },
    { type: "add_item", client: "A", key: "x", value: "fig" },
    { type: "remove_item", client: "A", key: "x", value: "fig" },
  ]);
  const clusters = await Promise.all(["cassandra", "one-leader", "siblings"].map(clusterOf));
  assert.deepEqual(clusters.map(furtherIn), [["delete", "cas"], ["delete"], ["delete"]]);
  assert.throws(() => typeOf("toString"), /Unknown operation: toString/);
});

test("a selection only tells its listeners about a change", () => {
  const selection = new Selection();
  const heard = [];
  selection.onChange((thing) => heard.push(thing && `${thing.kind} ${thing.id}`));
  selection.clear();
  for (const thing of ["node a", "node a", "client a", "client b"]) selection.select(...thing.split(" "));
  selection.clear();
  assert.deepEqual(heard, ["node a", "client a", "client b", null]);
});
