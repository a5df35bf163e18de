/** Challenges: playing both kinds, sharing a solution, and making one from a sandbox. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openPage, SERVER, until } from "../../support/page/page.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const RESULT = ".challenge-result";
const OPTION = ".challenge-options button";
const USED = ".frame-text h2";
const UNDO = ".challenge-undo";

/** Return the address of a teacher's challenge. */
function custom(/** @type {object} */ space, /** @type {{ kind: string }[]} */ best) {
  const challenge = { title: "Ours", best, space: { guarantee: "linearizability", faults: [best[0].kind], ...space } };
  return `challenges#custom=${encodeURIComponent(btoa(JSON.stringify(challenge)))}`;
}
const write = (client = "A", value = "pear") => ({ type: "write", client, key: "x", value });
const read = (client = "B") => ({ type: "read", client, key: "x" });
const HALVES = custom(
  { nodes: 4, settings: { versions: "counter", w: 2, r: 2 }, operations: [write(), read()], old_value: "apple" },
  ["n1", "n2"].map((target) => ({ kind: "crash", target, turn: 0 })),
);
const TWO_LEADERS = custom(
  {
    nodes: 3,
    settings: { strategy: "leader", failover_us: 20_000 },
    operations: [write(), write("B", "plum"), read("A")],
  },
  [{ kind: "partition", target: "n1", turn: 1 }],
);

/** @param {string} path @param {Page} [profile] */
async function open(path, profile) {
  const page = await openPage(path, { profile, isReady: (opening) => opening.all(".problem, .stage .node").length });
  page.browser.settings.device.prefersReducedMotion = "reduce";
  return page;
}

/** Click a node's switch or tool, and wait for the number of faults. @param {Page} page @param {string} node @param {number} used */
async function pick(page, node, used) {
  await page.press(`[data-switch=${node}], [data-tool=${node}]`);
  await page.shows(USED, `${used} of`);
}

/** Press a client's button, and wait until the run has paused again. @param {Page} page @param {string} client */
async function operate(page, client) {
  const from_us = rangeOf(page).to_us;
  await page.press(`.stage-actions[data-client=${client}] button:not([aria-disabled])`);
  await until(() => shownAt(page) > from_us && shownAt(page) === rangeOf(page).to_us);
}

const finish = (/** @type {Page} */ page) => page.press("button", "Run to the end");
const rangeOf = (/** @type {Page} */ page) => page.one(".frame").quorumscope.range;
const shownAt = (/** @type {Page} */ page) => page.one(".frame").quorumscope.view.at_us;
const dotCount = (/** @type {Page} */ page) => page.one(".marks .moves.holes").getAttribute("d").split("M").length - 1;
const movesOf = (/** @type {Page} */ page) => page.texts(".frame-story .challenge-moves li");

test("a learner fails, learns why, wins, compares, and shares", async () => {
  const page = await open(HALVES);
  await pick(page, "n1", 1);
  await finish(page);
  await page.shows(RESULT, "The cluster held Ben got pear from n2.");
  await page.press("button", "Try again");
  await page.shows(USED, "0 of 4");
  for (const [node, used] of Object.entries({ n1: 1, n2: 2 })) await pick(page, node, used);
  await operate(page, "A");
  await pick(page, "n4", 3);
  await operate(page, "B");
  await page.shows(RESULT, "Solved with 3 faults, but 2 faults would do");
  await page.press("button", "Compare with the best");
  await page.shows(".challenge-solutions", /Your solution 3 faults.*Crash n4 during step 2.*Best solution 2 faults/);
  await page.shows(".caption", "Ben reads apple");

  const friend = await open(page.one("#challenge-link").value);
  await friend.shows(".challenge-solutions", "Shared solution 3 faults");
});

test("a learner's score is saved, but not that of a shared solution", async () => {
  const page = await open("challenges/slow_mail");
  await page.press(OPTION, "Ada → n2");
  await page.press(".play");
  await page.shows(RESULT, "Solved with 1 fault, the best possible");
  assert.equal(page.localStorage.getItem("quorumscope.challenge.slow_mail"), "1");
  assert.ok(page.one("#challenge-link").value.startsWith(`${SERVER}challenges/slow_mail#solution=`));
  const friend = await open(page.one("#challenge-link").value);
  await friend.shows(".challenge-solutions", "Shared solution 1 fault");
  await friend.fill(".track input", "0");
  await friend.shows(".stage-actions[data-client=A]", "No more steps");
  await friend.press(".stage-actions[data-client=B] button:not([aria-disabled])");
  await until(() => shownAt(friend) === rangeOf(friend).to_us);
  assert.deepEqual(Object.entries(friend.localStorage), [["quorumscope.classes", "[]"]]);
});

test("Undo takes back a miss, which then doesn't count", async () => {
  const page = await open("challenges/amnesia");
  await page.shows(`${UNDO}[aria-disabled=true]`, "Undo");
  // No view can show what Ben is going to read.
  assert.ok(page.one(".frame").quorumscope.timeline.until_us <= rangeOf(page).to_us);
  await pick(page, "n1", 1);
  await until(() => dotCount(page) === 1);
  await operate(page, "B");
  await page.shows(RESULT, "The cluster held");
  await page.press(`${UNDO}.primary`);
  await page.gone(RESULT);
  await page.shows(USED, "1 of");
  await page.press(UNDO);
  await until(() => dotCount(page) === 0);
  await pick(page, "n4", 1);
  await operate(page, "B");
  await page.shows(RESULT, "Solved with 1 fault");
  assert.equal(page.localStorage.getItem("quorumscope.challenge.amnesia"), "1");
  assert.ok(page.one(".challenge-onward:not([hidden])").href.endsWith("course/quorums"));
});

for (const slug of ["beyond_repair", "undead", "coup"]) {
  test(`Undo retraces ${slug} move by move, from its result to its start`, async () => {
    const page = await open(`challenges/${slug}`);
    const state = () => `${page.text(USED)} until ${rangeOf(page).to_us}`;
    /** @type {string[]} */
    const earlier = [];
    const move = async (/** @type {string} */ selector) => {
      earlier.push(state());
      page.all(selector)[0].click();
      await until(() => state() !== earlier.at(-1) && shownAt(page) === rangeOf(page).to_us);
    };
    await move(`${OPTION}, [data-switch], [data-tool]`);
    while (!page.all(RESULT).length) await move(".play");
    for (const expected of earlier.toReversed()) {
      await page.press(UNDO);
      await until(() => state() === expected);
      await page.gone(RESULT);
    }
    await page.shows(`${UNDO}[aria-disabled=true]`, "Undo");
  });
}

test("faults run out, and Undo returns to where the last one was picked", async () => {
  const page = await open(HALVES);
  const first_us = rangeOf(page).to_us;
  for (const [node, used] of Object.entries({ n1: 1, n2: 2, n3: 3 })) await pick(page, node, used);
  await operate(page, "A");
  await pick(page, "n1", 4);
  await page.press("[data-switch=n2]");
  await page.shows(".toast", "used all your faults");
  for (let i = 0; i < 3; i++) await page.press(UNDO);
  await page.shows(USED, "2 of 4");
  assert.deepEqual(movesOf(page), ["Crash n1 during step 1", "Crash n2 during step 1"]);
  assert.equal(rangeOf(page).to_us, first_us);
});

test("a move in the past drops the later ones", async () => {
  const page = await open(HALVES);
  await pick(page, "n1", 1);
  await operate(page, "A");
  await pick(page, "n3", 2);
  await pick(page, "n4", 3);
  await page.fill(".track input", "0");
  await page.shows(".challenge-steps [aria-current]", "Ada writes");
  await pick(page, "n2", 2);
  assert.deepEqual(movesOf(page), ["Crash n1 during step 1", "Crash n2 during step 1"]);
});

test("a node's power switch picks a crash, and takes it back", async () => {
  const page = await open(HALVES);
  await pick(page, "n1", 1);
  await pick(page, "n3", 2);
  await page.press("[data-switch=n3][aria-checked=false]");
  await page.shows(USED, "1 of");
  await pick(page, "n2", 2);
  await finish(page);
  await page.shows(RESULT, "Solved with 2 faults");
  await page.gone("[data-switch]");
});

test("with several kinds of faults, the learner chooses the kind first", async () => {
  const operations = [write(), read()];
  const space = {
    nodes: 3,
    settings: { w: 1, r: 1, versions: "clock" },
    operations,
    old_value: "apple",
    faults: ["crash", "skew"],
  };
  const page = await open(custom(space, [{ kind: "crash", target: "n2", turn: 0 }]));
  await pick(page, "n2", 1);
  await page.fill(".frame-controls select", "Set the clock 10 s ahead");
  await page.gone("[data-switch]");
  await page.press(OPTION, "Ada");
  await page.shows(USED, "2 of");
  assert.deepEqual(movesOf(page), ["Crash n2 during step 1", "Set Ada’s clock ahead"]);
});

test("if only the nodes are cut apart, the line ends before it reaches the clients", async () => {
  const page = await open(TWO_LEADERS);
  await operate(page, "A");
  assert.equal(page.all("[data-switch]").length, 0);
  await pick(page, "n1", 1);
  await finish(page);
  await page.shows(RESULT, "Solved with 1 fault");
  const numbers = (/** @type {string} */ path) => (path.match(/-?[\d.]+/g) ?? []).map(Number);
  const lowest = Math.max(...numbers(page.one(".cut-line").getAttribute("d")).filter((_, i) => i % 2));
  const cards = page.all("g[data-client] > .body").map((card) => Number(card.getAttribute("y")));
  assert.equal(cards.filter((top) => top > lowest).length, 2);
});

test("a design shows its nodes as they're bought", async () => {
  const page = await open("challenges/succession");
  await page.shows("g[data-node=n1]", "leader");
  assert.equal(page.all("g[data-node]").length, 3);
  await page.fill("[name=nodes]", "5");
  await until(() => page.all("g[data-node]").length === 5);
  await page.press(UNDO);
  await until(() => page.all("g[data-node]").length === 3);
  assert.equal(page.one("[name=nodes]").value, "3");
});

test("a design is attacked until it holds", async () => {
  const page = await open("challenges/front_page");
  await page.fill("[name=w]", "4");
  await page.press("button", "Test ·");
  await page.shows("[data-state=failed]", "A read never misses");
  await page.shows(".caption", "stale");
  await page.fill("[name=r]", "2");
  await page.shows(USED, "10 coins");
  await page.press("button", "Test ·");
  await page.shows(RESULT, "Solved with 10 coins, the best possible");
});

test("a failed design names the replicas that differ", async () => {
  const page = await open("challenges/night_shift");
  await page.press("button", "Test ·");
  await page.shows(RESULT, /have no data: n\d\. The highest version is on n\d/);
});

test("a teacher makes a challenge from a sandbox, and a student solves it", async () => {
  const page = await openPage();
  await page.command({ type: "configure", w: 2, r: 1 });
  await until(() => page.scene.cluster.r === 1);
  // Without a browser, leaving a page breaks the scripts that it's still loading.
  await page.shows("#guarantees", "Reads can be stale");
  page.document.getElementById("make-challenge").click();
  await page.shows(".cluster-summary", "w = 2");
  await page.fill("[name=title]", "<b>Größe</b>");
  await page.press("[value=loss]");
  await page.press("button", "Create link");
  await page.announces("There’s no solution");
  await page.press("[value=crash]");
  await page.press("button", "Create link");
  await page.announces("solved with 1 fault");

  const student = await open(page.one("#challenge-link").value);
  assert.equal(student.text("h1"), "<b>Größe</b>");
  const made = JSON.parse(
    Buffer.from(new URLSearchParams(new URL(page.one("#challenge-link").value).hash.slice(1)).get("custom"), "base64"),
  );
  for (const best of [{ length: 20000 }, Array(7).fill(made.best[0]), []]) {
    const forged = await open(
      `challenges#custom=${encodeURIComponent(Buffer.from(JSON.stringify({ ...made, best })).toString("base64"))}`,
    );
    await forged.shows(".problem", "Couldn’t open");
  }
  await pick(student, "n2", 1);
  await finish(student);
  await student.shows(RESULT, "the best possible Ben read apple");
});

test("a damaged link leads back to the course", async () => {
  for (const [path, back] of [
    ["challenges#custom=e30", "course?q=challenges"],
    ["challenges/slow_mail#solution=WzFd", "lessons/read-by-majority"],
  ]) {
    const page = await open(path);
    await page.shows(".problem", "Couldn’t open");
    assert.equal(page.one(".challenge-back").href, SERVER + back);
  }
});

test("the second click of a double click keeps the result on the screen", async () => {
  const page = await open(HALVES);
  await pick(page, "n1", 1);
  await page.press(".challenge-forward");
  await until(() => page.all(RESULT).length);
  page.one(".challenge-forward").dispatchEvent(new page.window.MouseEvent("click", { detail: 2, bubbles: true }));
  // Input is handled in order, so a new attempt would have begun before the hint's button changes.
  page.document.querySelector(".challenge-hint").click();
  await until(() => page.document.querySelector(".challenge-hint[aria-pressed=true]"));
  assert.equal(page.all(RESULT).length, 1);
});
