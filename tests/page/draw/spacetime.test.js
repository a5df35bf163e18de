/** The space-time diagram: where moments and lanes are, what happened before what, and what's drawn. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { beside, courseOf, eventsOn, isMessageIn, pastOf, sent } from "../../../static/js/draw/spacetime/causality.js";
import { Excerpt } from "../../../static/js/draw/spacetime/excerpt.js";
import {
  GAP_IDLE,
  GAP_MAX,
  GAP_MIN,
  layLanes,
  OPERATION_MIN,
  TimeScale,
  ticks,
} from "../../../static/js/draw/spacetime/layout.js";
import { captionText } from "../../../static/js/model/caption.js";
import { pictureOf } from "../../../static/js/model/picture.js";
import { isRefusal } from "../../../static/js/model/scene.js";
import { Timeline } from "../../../static/js/model/timeline.js";
import { textOf } from "../../support/page/elements.js";
import { changesOf, forgetStyles, timelineOf } from "../../support/page/runs.js";
import { showRun, viewOf } from "../../support/page/screen.js";

const { Diagram, drawAll, drawRuler } = await import("../../../static/js/draw/spacetime/diagram.js");
const { violationCaption } = await import("../../../static/js/draw/spacetime/violation.js");
const { CROWD, HAIRS, MessageMarks } = await import("../../../static/js/draw/spacetime/messages.js");

/** Draw a scenario up to a moment. */
async function drawn(scenario, until_us = Infinity) {
  const timeline = await timelineOf(scenario);
  forgetStyles();
  const svg = drawAll(viewOf(timeline, Math.min(until_us, timeline.until_us)), 0);
  const texts = (selector) => [...svg.querySelectorAll(selector)].map(textOf);
  return { timeline, svg, texts };
}

/** Return the name on the lane of a node or client. */
const laneOf = (id) => ({ A: "Ada", B: "Ben" })[id] ?? id;

test("the scale separates events and shortens gaps", () => {
  const moments = [0, 1, 2, 500, 500, 1500, 9_000_000, 9_000_001];
  const scale = new TimeScale(0);
  const busy = { all: () => [], inFlight: () => [["m1", { fate: "in_flight" }]] };
  scale.extend([{ ...busy, moments: moments.slice(0, 4) }]);
  const early = moments.slice(0, 4).map((at_us) => scale.x(at_us));
  scale.extend([{ ...busy, moments }]);
  const places = moments.map((at_us) => scale.x(at_us));
  assert.deepEqual(places.slice(0, 4), early);
  const gaps = places.slice(1).map((x, i) => x - places[i]);
  assert.deepEqual([gaps[0], gaps[1], gaps[6], gaps[3], gaps[5]], [GAP_MIN, GAP_MIN, GAP_MIN, 0, GAP_MAX]);
  assert.ok(GAP_MIN < gaps[2] && gaps[2] < gaps[4] && gaps[4] < GAP_MAX);
  for (const at_us of [3, 250, 1000, 4_000_000]) assert.ok(Math.abs(scale.time(scale.x(at_us)) / at_us - 1) < 1e-6);
  const future = scale.x(9_000_301) - scale.width;
  assert.ok(0 < future && future < GAP_MAX);
  assert.equal(scale.breaks(0, scale.width).length, 1);
  const labels = ticks(scale, 0, scale.width);
  assert.ok(labels.every(({ x }, i) => i === 0 || x - labels[i - 1].x > 40));
});

test("idle time takes little space, and each operation has room for its text", async () => {
  const { timeline, svg } = await drawn("partition");
  const scale = new TimeScale(0);
  scale.extend([timeline]);
  assert.equal(scale.x(timeline.until_us + 25_000), scale.width + GAP_IDLE);
  for (const [id, { invoked_us, responded_us }] of timeline.all("operation", Infinity)) {
    assert.ok(scale.x(responded_us) - scale.x(invoked_us) > OPERATION_MIN.read - 0.1);
    assert.match(textOf(svg.querySelector(`[data-op=${id}]`)), /^(write|read) \w+ v\d( OK| FAIL)?$|^read FAIL$/);
  }
});

test("a short run fills its box, and a long one keeps its distances", async () => {
  const timeline = await timelineOf("new-old-inversion");
  for (const [width, isTight] of [
    [900, false],
    [1400, false],
    [700, true],
  ]) {
    const { end } = TimeScale.fitted([timeline], 0, width, isTight);
    assert.ok(0.85 * width < end && end <= width, `${end} of ${width}`);
  }
  assert.equal(TimeScale.fitted([timeline], 0, 200, false).stretch, 1);
});

test("on a phone, all lanes are in sight, with room for their names", async () => {
  for (const scenario of ["new-old-inversion", "partition", "three-of-eight"]) {
    const { list, bottom } = layLanes(await timelineOf(scenario), new Map(), 0, 246);
    assert.ok(bottom <= 246, `${scenario}: ${bottom}`);
    assert.ok(list.every(({ y }, i) => i === 0 || y - list[i - 1].y >= 13));
  }
});

test("an event's past is everything from which messages lead to it", async () => {
  const timeline = await timelineOf("overlap");
  const delivered = timeline.flights.filter(
    (flight) => courseOf(flight, Infinity).ending === "delivered" && !isRefusal(sent(flight)),
  );
  // Follow one message at a time. It's slow, but simple.
  const reach = (actor, at_us, found) => {
    for (const flight of delivered) {
      const { source, target, sent_us } = sent(flight);
      if (target !== actor || flight.until_us > at_us || found.has(flight.id)) continue;
      found.add(flight.id);
      reach(source, sent_us, found);
    }
    return [...found].sort();
  };
  for (const { until_us, versions } of delivered) {
    const { target } = versions[0].fields;
    const past = pastOf(timeline, target, until_us);
    assert.deepEqual(
      timeline.flights
        .filter((flight) => isMessageIn(flight, past))
        .map(({ id }) => id)
        .sort(),
      reach(target, until_us, new Set()),
    );
  }
});

test("steps along a lane visit all its events, in both directions", async () => {
  const timeline = await timelineOf("overlap");
  for (const lane of layLanes(timeline, new Map(), 0, 0).list) {
    const events = eventsOn(timeline, lane, 0, Infinity);
    assert.ok(events.length > 5);
    for (const [i, event] of events.entries()) {
      assert.deepEqual(beside(timeline, lane, event, 1), events[i + 1] ?? null);
      assert.deepEqual(beside(timeline, lane, event, -1), events[i - 1] ?? null);
    }
  }
});

test("operations, messages, and a partition are drawn", async () => {
  const { timeline, svg, texts } = await drawn("partition");
  assert.equal(texts(".st-op")[0], "write apple v1 OK");
  const colors = (selector) => [...svg.querySelectorAll(selector)].map(({ dataset }) => dataset.color);
  assert.deepEqual(colors("[data-op=op1] .value"), ["0"]);
  assert.ok(colors(".request").includes("0") && colors(".reply").includes("0"));
  assert.deepEqual(texts("[data-op=op3].fail .pill"), ["FAIL"]);
  assert.deepEqual(texts(".st-word.cut"), ["Network cut"]);
  assert.deepEqual(texts(".st-name"), ["Ada", "n1", "n2", "n3", "n4", "n5", "Ben"]);
  assert.equal(texts(".st-stored").filter((text) => text === "apple v1").length, 5);
  assert.ok(["apple v1", "stored", "read"].every((text) => texts(".st-says").includes(text)));
  const scale = new TimeScale(0);
  scale.extend([timeline]);
  const lanes = new Map(
    [...svg.querySelectorAll(".st-name")].map((name) => [name.textContent, Number(name.getAttribute("y"))]),
  );
  const marks = [...svg.querySelectorAll("[data-flight]")];
  assert.equal(marks.length, timeline.flights.length);
  for (const mark of marks) {
    const flight = timeline.flights[timeline.flightOf.get(mark.dataset.flight)];
    const { source, target, sent_us } = sent(flight);
    const isLost = flight.versions.at(-1).fields.fate === "lost";
    const [x1, y1, ...rest] = mark
      .querySelector(".st-line")
      .getAttribute("d")
      .match(/-?[\d.]+/g)
      .map(Number);
    const [x2, y2] = rest.slice(-2);
    // It runs between the edges of two lanes. The cut is between n3 and n4.
    const end = isLost ? (lanes.get("n3") + lanes.get("n4")) / 2 : lanes.get(laneOf(target));
    const errors = [x1 - scale.x(sent_us), x2 - scale.x(flight.until_us), y1 - lanes.get(laneOf(source)), y2 - end];
    const allowed = [0.2, 0.2, 17, isLost ? 0.2 : 17];
    for (const [i, error] of errors.entries()) assert.ok(Math.abs(error) <= allowed[i], mark.outerHTML);
    assert.equal(mark.classList.contains("lost"), isLost);
  }
  assert.ok(marks.filter(({ classList }) => classList.contains("lost")).length >= 5);
});

test("faults, leaders, and a violation are marked", async () => {
  const down = await drawn("read-repair", 12_000);
  assert.ok(down.svg.querySelector(".st-down-stripes"));
  assert.ok(down.texts(".st-outage").some((text) => /^n\d is down$/.test(text)));
  const frozen = await drawn("frozen-node");
  assert.ok(frozen.svg.querySelector(".st-frozen"));
  assert.equal(frozen.texts(".st-word")[0], "leader, term 1");
});

test("in a frame, a crash has a mark, and only the selected one of the colored arrows has a label", async () => {
  const timeline = await timelineOf("read-repair");
  const scale = TimeScale.fitted([timeline], 0, 1400, false);
  const range = { scale, from: 0, to: 1400, visibleFrom: 0, visibleTo: 1400, now_us: timeline.until_us };
  const shown = viewOf(timeline, timeline.until_us);
  const texts = (selector, isFramed) => {
    const diagram = new Diagram(document.createElementNS("http://www.w3.org/2000/svg", "g"), timeline);
    diagram.layOut(0, 400);
    diagram.draw(shown, { ...range, isTight: false, isFramed });
    return [...diagram.layer.querySelectorAll(selector)].map(textOf);
  };
  const hasCrash = (isFramed) => texts(".st-word", isFramed).some((text) => /^n\d crashes$/.test(text));
  assert.deepEqual([hasCrash(true), hasCrash(false)], [true, false]);
  assert.ok(texts(".st-says", false).length > 3);
  assert.deepEqual(texts(".st-says", true), []);
  shown.selection.select("message", "m1");
  assert.deepEqual(texts(".st-says", true), ["apple v1"]);
});

test("many messages become thin lines, and then bars", async () => {
  const timeline = await timelineOf("overlap");
  const layer = document.createElementNS("http://www.w3.org/2000/svg", "g");
  const marks = new MessageMarks(layer, document.createElementNS(layer.namespaceURI, "g"));
  const lanes = layLanes(timeline, new Map(), 0, 0);
  const window = {
    scale: new TimeScale(0),
    lanes,
    from: 0,
    to: 2000,
    now_us: 1e6,
    selected: null,
    timeline,
    picture: pictureOf(viewOf(timeline, 0)),
    key: "",
  };
  const counts = [HAIRS, HAIRS + 1, CROWD + 1].map((count) => {
    marks.draw(
      Array.from({ length: count }, (_, i) => ({ ...timeline.flights[0], id: `m${i}` })),
      window,
      [],
    );
    return [".st-message", ".st-hair", ".st-crowd"].map((name) => layer.querySelectorAll(name).length);
  });
  assert.deepEqual(counts, [
    [HAIRS, 0, 0],
    [0, 1, 0],
    [0, 0, lanes.list.length],
  ]);
});

test("the operations that prove a violation are marked", async () => {
  const { timeline } = await showRun(26, [], { scenario: "new-old-inversion" });
  const caption = captionText(violationCaption(viewOf(timeline, 26_000)));
  assert.match(caption, /^Ben reads pear v2, then apple v1\. Both reads heard from a majority/);
  const svg = drawAll(viewOf(timeline, 26_000), 0);
  const marked = [...svg.querySelectorAll(".st-op.witness")].map(({ dataset }) => dataset.op);
  assert.deepEqual(marked, ["op3", "op4"]);
  assert.ok(marked.every((id) => viewOf(timeline, 26_000).scene.verdict.witness.includes(id)));
  assert.equal(textOf(svg.querySelector(".st-violation")), "Later read, older value");
  const inOrder = [...svg.querySelectorAll(".st-bracket, .st-stored, .st-says, .st-op")];
  assert.ok(inOrder[0].matches(".st-bracket"), "its line passes behind all text");
});

test("a read that misses a delete isn't said to miss a write", async () => {
  const { timeline } = await showRun(30, [
    [0, { type: "configure", w: 1, r: 1, versions: "counter", latency: "EVEN" }],
    [0, { type: "write", client: "A", key: "x", value: "plum" }],
    [5, { type: "crash", node: "n3" }],
    [6, { type: "delete", client: "A", key: "x" }],
    [12, { type: "restart", node: "n3" }],
    ...["n1", "n2", "n4", "n5"].map((node) => [13, { type: "crash", node }]),
    [14, { type: "read", client: "B", key: "x" }],
  ]);
  const svg = drawAll(viewOf(timeline, 30_000), 0);
  assert.equal(textOf(svg.querySelector(".st-violation")), "Misses an earlier delete");
  const { headline } = violationCaption(viewOf(timeline, 30_000));
  assert.deepEqual(headline, ["Ben misses an earlier delete"]);
});

test("the axis marks a shortened wait, also in a frame", async () => {
  const scale = new TimeScale(0);
  scale.extend([await timelineOf("partition")]);
  const layer = document.createElementNS("http://www.w3.org/2000/svg", "g");
  drawRuler(layer, scale, 0, scale.width, true);
  assert.ok(layer.querySelector(".st-break"));
});

test("the silence before an election is marked as a timeout", async () => {
  const leader = { type: "configure", strategy: "leader", failover_us: 12_000, latency: "EVEN" };
  const { timeline } = await showRun(40, [
    [0, leader],
    [5, { type: "freeze", node: "n1" }],
  ]);
  const svg = drawAll(viewOf(timeline, 40_000), 0);
  assert.ok(svg.querySelector(".st-timeout"));
  assert.ok([...svg.querySelectorAll(".st-word")].map(textOf).includes("timeout"));
});

test("two runs share one axis, and a trace can be removed again", async () => {
  const timelines = [await timelineOf("overlap"), await timelineOf("partition")];
  const scale = TimeScale.fitted(timelines, 0, 1400, false);
  assert.deepEqual(
    scale.moments,
    [...new Set(timelines.flatMap(({ moments }) => moments))].sort((a, b) => a - b),
  );

  const [timeline] = timelines;
  const diagram = new Diagram(document.createElementNS("http://www.w3.org/2000/svg", "g"), timeline);
  const [lane] = diagram.layOut(0, 400).list;
  diagram.draw(viewOf(timeline, timeline.until_us), {
    scale,
    from: 0,
    to: 1400,
    visibleFrom: 0,
    visibleTo: 1400,
    now_us: 1e5,
  });
  const traceOf = (event) => {
    diagram.trace(event);
    return [diagram.layer.classList.contains("tracing"), diagram.reach.getAttribute("d").split("M").length - 1];
  };
  const events = eventsOn(timeline, lane, 0, Infinity);
  const last = events.at(-1);
  assert.deepEqual([events[0], last, null].map(traceOf), [
    [true, 1],
    [true, pastOf(timeline, lane.id, last.at_us).size],
    [false, 0],
  ]);
});

test("there's no excerpt until all its goals are met", async () => {
  const timeline = await timelineOf("overlap");
  const goal = (id, done_us) => ({ kind: "goal", id, at_us: timeline.until_us, fields: { done_us, by: null } });
  timeline.append([goal("early", 2000), goal("late", 9000), goal("open", null)]);
  const spanOf = (goals) => {
    const excerpt = Excerpt.of(goals, timeline, [timeline]);
    return excerpt && [excerpt.from_us, excerpt.passages.at(-1).to_us];
  };
  assert.deepEqual([["early"], [["late", "early"]]].map(spanOf), [
    [2000, 2000],
    [2000, 9000],
  ]);
  for (const goals of [[], ["early", "open"], [["early", "open"]], [["unknown", "late"]]])
    assert.equal(spanOf(goals), null);
  timeline.forget(3000);
  assert.equal(spanOf(["early"]), null);
});

test("a message that a node sends to itself is a curve that returns to its lane", async () => {
  const changes = await changesOf("coordinator-dies");
  const isFirst = ({ kind, id }) => kind === "message" && id === "m1";
  const toItself = (change) => ({ ...change, fields: { ...change.fields, source: change.fields.target } });
  const timeline = Timeline.of(changes.map((change) => (isFirst(change) ? toItself(change) : change)));
  const svg = drawAll(viewOf(timeline, timeline.until_us), 0);
  const [loop, line] = ["m1", "m2"].map((id) => svg.querySelector(`[data-flight=${id}] .st-line`).getAttribute("d"));
  assert.deepEqual(
    [loop, line].map((d) => /[CQ]/i.test(d)),
    [true, false],
  );
  const numbers = loop.match(/-?[\d.]+/g);
  assert.equal(numbers[1], numbers.at(-1));
});
