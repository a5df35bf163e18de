/** A learner on a lesson's page: hints and help, coming back later, and whatever else they try. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inMenu, openPage, SERVER, until } from "../../support/page/page.js";
import { pass } from "../../support/page/virtual_time.js";

/** @typedef {import("../../support/page/page.js").Page} Page */

const LESSON = "lessons/five-masters";
const KEY = "quorumscope.progress";
const AT_WRITE = {
  step: "write",
  reached: 1,
  room: null,
  answers: { guess: "no" },
  hints: {},
  done: [],
  finished: false,
};

/** The saved progress in the lesson. @param {Page} page @returns {any} */
const saved = (page) => JSON.parse(page.localStorage.getItem(KEY) ?? "{}").lessons["five-masters"];

/** Progress from an earlier visit. @param {object} progress @param {string} [slug] @returns {Record<string, string>} */
const earlier = (progress, slug = "five-masters") => ({
  [KEY]: JSON.stringify({ version: 1, lessons: { [slug]: { ...AT_WRITE, ...progress } } }),
});

/** @param {Page} page */
const step = (page) => page.one(".step").dataset.step;

/** What the picture says about a node. @param {Page} page @param {string} node @returns {string} */
const seen = (page, node) => page.one(`#stage g.node[data-node=${node}]`).getAttribute("aria-label");

/** Answer the question, if there is one, and continue. @param {Page} page @param {string} [choice] */
function next(page, choice) {
  if (choice) page.one(`.step input[value=${choice}]`).click();
  page.one("#lesson-next").click();
}

/** Send a command, and wait for its results. @param {Page} page @param {object} command */
async function act(page, command) {
  assert((await page.app.actions.send(command)).accepted);
  await pass(page.app, 20);
}

/** Another room than before, once the page shows it. @param {Page} page @param {string} before */
const anotherRoom = (page, before) =>
  until(() => page.app.run.room === page.app.joined.room && page.app.run.room !== before);

test("a lesson introduces its steps and controls one by one, and continues where the learner left off", async () => {
  const page = await openPage(LESSON);
  assert.equal(page.document.title, "Five nodes, no leader · Quorumscope");
  assert.equal(page.all(".stage-actions, [data-switch]").length, 0);
  assert.equal(page.document.querySelectorAll(".frame-steps button:not([disabled])").length, 1);
  next(page);
  assert.equal(page.window.location.hash, "#write");
  assert.equal(page.document.activeElement, page.one("#step-write"));
  await until(() => page.all(".stage-actions, [data-switch]").length === 1 + 5);
  // Ben has no part in this story.
  assert.deepEqual(page.texts("#stage .client .name"), ["Ada"]);
  page.one("#lesson-hint").click();
  await act(page, { type: "write", client: "A", key: "x", value: "apple" });
  await page.announces("Done: On Ada’s card, press Write apple.");
  const { room } = saved(page);
  await page.goto(LESSON);
  assert.deepEqual([step(page), page.app.joined.room, page.all(".hint").length], ["write", room, 1]);
  await page.shows("[data-task=first] [data-state]", "(done)");
  next(page);
  page.one("#lesson-unsure").click();
  assert.deepEqual([saved(page).step, saved(page).answers], ["count", { guess: "unsure" }]);
  page.one("#lesson-back").click();
  assert(page.all(".step input").every((choice) => choice.disabled && !choice.checked));
  await page.gone("#lesson-unsure");
});

test("a button that changes a setting says what it will do, not what's set", async () => {
  for (const [lesson, guess, label] of /** @type {const} */ ([
    ["sloppy-quorums", "fail", "Turn on Sloppy quorum"],
    ["new-old-inversion", "old", "Set Read repair to “blocking”"],
  ])) {
    const progress = earlier({ step: "change", reached: 5, answers: { guess } }, lesson);
    const page = await openPage(`lessons/${lesson}`, { saved: progress });
    const labels = () => page.all("#lesson-do, .options button").map((button) => button.title || button.textContent);
    await until(() => labels().includes(label));
  }
});

test("an answer that the lesson no longer has can be given again", async () => {
  const page = await openPage(LESSON, { saved: earlier({ step: "guess", reached: 5, answers: { guess: "gone" } }) });
  next(page, "yes");
  assert.deepEqual([saved(page).step, saved(page).answers], ["count", { guess: "yes" }]);
});

test("a step starts again if its room is gone, and the address can't open steps that the learner hasn't reached", async () => {
  const page = await openPage(`${LESSON}#puzzle`, {
    saved: earlier({ room: "there-is-none", step: "change", reached: 4 }),
  });
  assert.deepEqual([step(page), page.window.location.hash], ["change", "#change"]);
  await until(() => seen(page, "n1").includes("down"));
  await page.gone(".toast");
});

test("a learner can always continue, whatever they did to the cluster", async () => {
  const page = await openPage(LESSON);
  next(page);
  for (const node of ["n1", "n2", "n3", "n4"]) await page.command({ type: "crash", node });
  let { room } = page.app.joined;
  inMenu(page, "#lesson-again").click();
  await anotherRoom(page, room);
  await until(() => seen(page, "n1").includes("no value"));
  ({ room } = page.app.joined);
  // Only a puzzle has a solution to watch.
  assert(page.document.querySelector("#lesson-show").hidden);
  await page.shows("#lesson-next", "Skip");
  next(page);
  await anotherRoom(page, room);
  next(page, "reads");
  await page.shows("[data-number=acks]", "3");
  next(page);
  // They skip tasks that the next step needs, so the page does them.
  inMenu(page, "#lesson-skip").click();
  next(page, "any");
  await page.shows(".step", "No node is special");
  assert.notEqual(page.app.run.timeline.at("goal", "any", Infinity).done_us, null);

  // Without a connection, that happens later.
  const { socket } = page.app.connection;
  inMenu(page, ".frame-steps li:nth-child(2) button").click();
  inMenu(page, "#lesson-again").click();
  await anotherRoom(page, page.app.joined.room);
  await page.shows("#lesson-next:not(.primary)", "Next");
  ({ room } = page.app.joined);
  socket.disconnect();
  next(page);
  socket.connect();
  await anotherRoom(page, room);
  await until(() => seen(page, "n1").includes("down"));
});

test("a double click counts once", async () => {
  const page = await openPage(LESSON);
  /** @type {object[]} */
  const requests = [];
  const { connection } = page.app;
  const call = connection.call.bind(connection);
  connection.call = (/** @type {string} */ event, /** @type {any[]} */ ...more) => {
    if (event === "lesson") requests.push(more[0]);
    return call(event, ...more);
  };
  const doubleClick = (/** @type {any} */ button) => {
    for (const detail of [1, 2]) button.dispatchEvent(new page.window.MouseEvent("click", { bubbles: true, detail }));
  };
  doubleClick(page.one("#lesson-next"));
  assert.equal(step(page), "write");
  doubleClick(inMenu(page, "#lesson-again"));
  assert.equal(requests.length, 1);
  // In a step that the learner has already reached, nothing can be skipped by mistake.
  next(page);
  page.one("#lesson-back").click();
  page.one("#lesson-back").click();
  doubleClick(page.one("#lesson-next"));
  assert.equal(step(page), "guess");
});

test("saved rooms of other lessons are ignored, and tabs of one lesson keep all progress", async () => {
  const other = await openPage("lessons/one-leader");
  const page = await openPage(LESSON, {
    saved: earlier({ room: other.app.joined.room }),
    isReady: ({ app }) => app?.connection.want() || app?.joined?.scenario === "lesson-five-masters",
  });
  assert.equal(step(page), "write");
  assert.equal(saved(page).room, page.app.joined.room);
  const tab = await openPage(LESSON, { profile: page });
  next(page);
  tab.one("#lesson-hint").click();
  assert.deepEqual([saved(page).reached, saved(page).hints, saved(page).answers], [2, { write: 1 }, { guess: "no" }]);
  // After a reset in another tab, the lesson starts at the current step.
  page.localStorage.removeItem(KEY);
  tab.one("#lesson-hint").click();
  assert.equal(saved(page).step, "write");
});

test("a lesson works without storage", async () => {
  const page = await openPage("course", { isReady: (page) => page.all("#saved").length });
  page.localStorage.getItem = page.localStorage.setItem = () => {
    throw new Error("storage is blocked");
  };
  await page.goto(LESSON);
  next(page);
  assert.equal(step(page), "write");
});

test("a lesson embedded in another page links only to its full page", async () => {
  const page = await openPage(`embed/${LESSON}`);
  assert.deepEqual(
    page.all("a[href]:not(.skip)").map((link) => [link.textContent, link.href]),
    [["Open full page", `${SERVER}lessons/five-masters`]],
  );
});

test("a term's definition opens in place", async () => {
  const page = await openPage(LESSON);
  const term = page.one(".step [data-term=leaderless]");
  term.click();
  await page.shows(".term-note", "There’s no leader, so every replica takes writes.");
  assert.equal(term.getAttribute("aria-expanded"), "true");
  page.one(".term-note a").focus();
  page.key("Escape");
  await page.gone(".term-note");
  assert.equal(page.document.activeElement, term);
  term.click();
  next(page);
  page.all(".step [data-term=acknowledgement]")[0].click();
  await page.shows(".term-note", "acknowledgment");
  assert.equal(page.one(".term-note a").href, `${SERVER}glossary#acknowledgement`);
});

test("the picture shows all values that a read returned", async () => {
  const page = await openPage("lessons/leader-or-leaderless", {
    saved: earlier({ step: "answers", reached: 3 }, "leader-or-leaderless"),
  });
  await until(() => page.texts("g.client[data-client=A]").length === 2);
  await page.shows("#stage g.client[data-client=A]", /^(?!.*plum).*pear/);
  await page.shows("#stage-other g.client[data-client=A]", /plum.*pear/);
});

test("nodes that a write doesn't reach are still replicas", async () => {
  const page = await openPage("lessons/gossip-at-scale", {
    saved: earlier({ step: "first-write", reached: 1 }, "gossip-at-scale"),
  });
  await act(page, { type: "write", client: "A", key: "x", value: "apple" });
  await until(() => page.all("#stage g.node").every((node) => /newest|no value/.test(node.getAttribute("aria-label"))));
});

test("a slider makes a move just like its button, and goes back when the step starts over", async () => {
  const page = await openPage("lessons/version-numbers", {
    saved: earlier({ step: "change", reached: 6 }, "version-numbers"),
  });
  await page.reads("#show-r", "3");
  await page.fill("#set-r", "1");
  await until(() => page.app.run.timeline.at("cluster", "cluster", Infinity).r === 1);
  await pass(page.app, 0);
  // After a detour, the room wouldn't be saved.
  assert.equal(JSON.parse(page.localStorage.getItem(KEY) ?? "").lessons["version-numbers"].room, page.app.joined.room);
  inMenu(page, "#lesson-again").click();
  await page.reads("#show-r", "3");
});

test("a lesson that promotes leaders by hand has no guarantees, because they don't cover that", async () => {
  const progress = earlier({ step: "change", reached: 6, answers: { guess: "old" } }, "one-leader");
  const page = await openPage("lessons/one-leader", { saved: progress });
  await until(() => page.all("#quorum[data-in]").length === 1);
  assert.equal(page.all("[data-in] > #guarantees").length, 0);
});
