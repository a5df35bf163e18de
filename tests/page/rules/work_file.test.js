/** The progress file: what it takes to another browser, how that merges it, and which files it refuses. */
import assert from "node:assert/strict";
import { mock } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { ChapterCheck } from "../../../static/js/course/check.js";
import { beginShift, leaveTicket, ownShift, saveDraft, savedDraft } from "../../../static/js/course/shifts.js";
import { SavedCode } from "../../../static/js/lab/saved_code.js";
import { Progress } from "../../../static/js/learner/progress.js";
import { saveScore } from "../../../static/js/learner/scores.js";
import { resetWork, WORK } from "../../../static/js/learner/work.js";
import { exportWork, importWork, readWorkFile } from "../../../static/js/learner/work_file.js";
import { addRecentRoom } from "../../../static/js/lib/storage.js";
import { inBrowser } from "../../support/page/fake_browser.js";

const NEW = { step: "", reached: 0, room: null, answers: {}, hints: {}, done: [], finished: false, watched: false };
const fileOf = (lessons, more) => JSON.stringify({ version: 1, lessons, ...more });
const fileWith = (fields) => fileOf({ quorums: { ...NEW, ...fields } });
const ids = (length) => Array.from({ length }, (_, i) => `id-${i}`);
const table = (length, value) => Object.fromEntries(ids(length).map((id) => [id, value]));

const exported = () => JSON.stringify(exportWork());
const importFile = async (content) => importWork((await readWorkFile(new File([content], "mine.json"))).sections);

/** Go to a browser that has these entries. */
function switchTo(entries = {}) {
  localStorage.clear();
  Object.assign(localStorage, entries);
}

const CHECK = "questions-quorums";
const KINDS = ["slow_nodes", "crashes", "one_node"];
const SHIFT = "questions-cassandra";
const openCheck = () => new ChapterCheck(Progress.load(), CHECK, KINDS);

function answer(place, isRight, seed = 1) {
  const check = openCheck();
  if (!check.hasBegun) check.begin(seed);
  if (check.outcome(place)) check.replace(place);
  check.record(place, { isRight, choice: 0 });
}

/** Open the next ticket of the learner's own shift. With a verdict, also run its drill. */
async function workOnTicket(browser, verdict) {
  browser.routes["POST ticket"] = ({ body }) => ({ done: true, verdict: body.runs_drill ? verdict : undefined });
  const shift = ownShift(Progress.load(), SHIFT);
  const ticket = await shift({ lines: [] });
  return verdict ? shift({ number: ticket.number, lines: [], runs_drill: true }) : ticket;
}

inBrowser("the later ticket of a shift counts, and a shift that was only opened never does", async (browser) => {
  const standing = async () => {
    const { number, streak } = await workOnTicket(browser);
    return [number, streak];
  };
  const files = [];
  for (const verdict of ["closed", "closed", "missed"]) {
    await workOnTicket(browser, verdict);
    files.push(exported());
  }
  switchTo();
  assert.deepEqual(await standing(), [1, 0]);
  for (const [place, ...expected] of [
    [0, 2, 1],
    [1, 3, 2],
    [0, 3, 2],
    [2, 4, 0],
  ]) {
    await importFile(files[place]);
    assert.deepEqual(await standing(), expected);
  }
  beginShift(Progress.load(), SHIFT);
  assert.deepEqual([await importFile(files[1]), await standing()], [[], [1, 0]], "starting over stays");
});

inBrowser("neither a file nor another tab brings back a ticket that the learner has left", async (browser) => {
  const first = await workOnTicket(browser, "closed");
  saveDraft(first, { lines: ["first"], runs_drill: true });
  const file = exported();
  leaveTicket(first);
  await importFile(file);
  const second = await workOnTicket(browser);
  assert.equal(savedDraft(second), null);
  saveDraft(second, { lines: ["second"] });
  saveDraft(first, { lines: ["late"] });
  leaveTicket(first);
  assert.deepEqual(savedDraft(second).lines, ["second"]);
});

inBrowser("a check keeps the answers of both devices, each with its own question", async () => {
  answer(0, true, 100);
  answer(1, false);
  const file = exported();
  switchTo();
  answer(2, true, 200);
  await importFile(file);
  const check = openCheck();
  assert.deepEqual(
    check.places.map((place) => `${check.needs(place)} ${check.seed(place)}`),
    ["0 100", "3 100", "0 200"],
  );
});

inBrowser("a lesson continues where it's further, and then where it's newer", async () => {
  const behind = { step: "a", reached: 1, answers: { a: "no", b: "no" }, hints: { a: 1, b: 3 }, done: ["a", "b"] };
  const ahead = { step: "c", reached: 2, answers: { b: "yes" }, hints: { b: 2 }, done: ["b", "c"], saved_ms: 1 };
  await importFile(fileWith(ahead));
  await importFile(fileWith({ ...behind, saved_ms: 2, unknown: 1 }));
  const both = { ...NEW, ...ahead, answers: { a: "no", b: "yes" }, hints: { a: 1, b: 3 }, done: ["a", "b", "c"] };
  assert.deepEqual(WORK.lessons.get("quorums"), { ...both, saved_ms: 2 });
  await importFile(fileWith({ ...both, step: "b", saved_ms: 3 }));
  assert.equal(WORK.lessons.get("quorums").step, "b");
});

/** Ways to work, by the kind that each saves. `pick` chooses at random. */
const ACTIVITIES = {
  lessons: [
    (pick) =>
      Progress.load().change(pick("quorums", "deletes"), (known) => {
        const place = pick(0, 1, 2);
        return {
          step: `step-${place}`,
          reached: Math.max(known.reached, place),
          room: pick(null, "one", "two"),
          answers: { ...known.answers, [`step-${place}`]: pick("yes", "no") },
          hints: { [`step-${place}`]: pick(1, 2) },
          done: [...new Set([...known.done, pick("write", "read", "crash")])],
          finished: known.finished || pick(false, false, true),
        };
      }),
    (pick) => answer(pick(0, 1, 2), pick(true, true, false), pick(100, 200)),
    (pick) => answer(pick(0, 1, 2), true, pick(100, 200)),
    (pick) => Progress.load().lesson(CHECK).finished && openCheck().begin(pick(300, 400)),
  ],
  challenges: [(pick) => saveScore(pick("mail", "undead"), pick(1, 2, 3))],
  incidents: [
    (pick) =>
      WORK.incidents.change("two-copies", ({ choices = [], round = 0, finished = false } = {}) => {
        if (choices.length === 2) return { choices: [], round: round + 1, finished, saved_ms: Date.now() };
        const more = [...choices, pick("cause", "fix")];
        return { choices: more, round, finished: finished || more.length === 2, saved_ms: Date.now() };
      }),
  ],
  code: ["saveDraft", "savePassed", "saveEarlier"].map(
    (save) => (pick) => pick(new SavedCode("vote"), new SavedCode("file.abc", "Mango"))[save](pick(..."abcdefg")),
  ),
  tickets: [
    async (pick, browser) => {
      const verdict = pick(undefined, "closed", "closed", "missed");
      const ticket = await workOnTicket(browser, verdict);
      saveDraft(ticket, { lines: [pick("status", "repair")], runs_drill: Boolean(verdict) });
      if (verdict && pick(true, false)) leaveTicket(ticket);
    },
  ],
  assigned_tickets: [
    () => saveDraft({ draftPlace: { drafts: WORK.assigned_tickets, id: "token/c1/x" }, number: 1 }, { lines: ["own"] }),
  ],
  sandboxes: [(pick) => addRecentRoom({ id: pick("one", "two"), title: pick("Ring", "Five"), opened_ms: Date.now() })],
};

/** Return what no import may take away. */
function achievements() {
  const solved = Object.entries(WORK).flatMap(([name, kind]) =>
    [...kind.all().keys()].filter((id) => kind.hasSolved(id)).map((id) => `solved ${name} ${id}`),
  );
  const code = [...WORK.code.all()].flatMap(([id, { draft, passed, earlier }]) =>
    [draft, passed, ...earlier].flatMap((version) => (version ? `code ${id} ${version.code}` : [])),
  );
  const upTo = (count, text) => Array.from({ length: count }, (_, i) => `${text} ${i}`);
  const scores = [...WORK.challenges.all()].flatMap(([id, score]) => upTo(9 - score, `score ${id}`));
  const steps = [...WORK.lessons.all()].flatMap(([id, { reached, done }]) => [
    ...upTo(reached, `step ${id}`),
    ...done.map((task) => `task ${id} ${task}`),
  ]);
  const check = openCheck();
  const isPassed = WORK.lessons.hasSolved(CHECK);
  const questions = check.places.filter((place) => isPassed || !check.needs(place)).map((place) => `question ${place}`);
  return [...solved, ...code, ...scores, ...steps, ...questions, ...WORK.sandboxes.all().keys()];
}

const withoutTimes = (work) => JSON.parse(JSON.stringify(work).replace(/_ms":-?\d+/g, '_ms":0'));

/** The order of a list of tasks means nothing. */
function workNow() {
  const work = exportWork();
  for (const lesson of Object.values(work.lessons)) lesson.done.sort();
  return work;
}

inBrowser("two devices agree after any work, an import is only needed once, and nothing is lost", async (browser) => {
  assert.deepEqual(Object.keys(ACTIVITIES).sort(), Object.keys(WORK).sort());
  let state = 0;
  const random = () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state >>> 8;
  };
  const pick = (...options) => options[Math.floor((random() / 2 ** 24) * options.length)];
  // The devices' clocks differ, and sometimes show the same time.
  const clock = mock.method(Date, "now", () => 1000 + pick(0, 0, 5, 50, 500));
  const seeds = mock.method(crypto, "getRandomValues", () => [random()]);
  const activities = Object.values(ACTIVITIES).flat();

  async function workOn(entries) {
    switchTo(entries);
    for (let left = pick(0, 3, 12); left > 0; left--) await pick(...activities)(pick, browser);
    return { entries: { ...localStorage }, file: exported(), had: achievements() };
  }

  async function importOn(device, other, seed) {
    switchTo(device.entries);
    const before = workNow();
    const changes = await importFile(other.file);
    const work = workNow();
    const isSame = isDeepStrictEqual(withoutTimes(work), withoutTimes(before));
    assert.equal(changes.length === 0, isSame, `seed ${seed}: its report`);
    const has = achievements();
    const lost = [...device.had, ...other.had].filter((achievement) => !has.includes(achievement));
    assert.deepEqual(lost, [], `seed ${seed}: lost`);
    for (const { file } of [other, device])
      assert.deepEqual([await importFile(file), workNow()], [[], work], `seed ${seed}: again`);
    return { work, entries: { ...localStorage } };
  }

  for (let seed = 0; seed < Number(process.env.WORK_SEEDS ?? 15); seed++) {
    state = seed * 7919;
    let entries = [{}, {}];
    for (let visit = 0; visit < 3; visit++) {
      const [a, b] = [await workOn(entries[0]), await workOn(entries[1])];
      const [onA, onB] = [await importOn(a, b, seed), await importOn(b, a, seed)];
      assert.deepEqual(onA.work, onB.work, `seed ${seed}`);
      entries = [pick(a, onA).entries, pick(b, onB).entries];
    }
    resetWork();
    assert.deepEqual(
      Object.keys(localStorage).filter((name) => name !== "quorumscope.rooms"),
      [],
    );
  }
  clock.mock.restore();
  seeds.mock.restore();
});

inBrowser("other students' work is neither exported nor reset", () => {
  const inFrame = "quorumscope.progress.frame.token.quorumscope.lab.vote";
  switchTo({ [inFrame]: "secret", "quorumscope.progress.ticket.token/c1/x": '{"number":1,"lines":["secret"]}' });
  assert.equal(WORK.assigned_tickets.all().size, 1);
  assert.doesNotMatch(exported(), /secret|token/);
  resetWork();
  assert.deepEqual(Object.keys(localStorage), [inFrame]);
});

inBrowser("an import that doesn't fit changes nothing", async () => {
  new SavedCode("vote").saveDraft("mine, and long");
  const before = { ...localStorage };
  const theirs = { title: "", draft: { code: "theirs", saved_ms: Date.now() + 9 }, passed: null, earlier: [] };
  const { setItem } = localStorage;
  // There's room for the other draft, but not for keeping this one.
  Object.defineProperty(localStorage, "setItem", {
    value: (name, text) => (name.endsWith(".earlier") ? assert.fail("full") : setItem.call(localStorage, name, text)),
  });
  await assert.rejects(importFile(fileOf({ quorums: NEW }, { code: { vote: theirs } })), /full or blocked/);
  assert.deepEqual([{ ...localStorage }, new SavedCode("vote").draft], [before, "mine, and long"]);
});

inBrowser("a file may reach every limit, and be saved by another program", async () => {
  const lists = { answers: table(200, "a"), hints: table(200, 0), done: ids(200).sort() };
  const largest = { step: "s".repeat(64), reached: 99, room: "R_-9".repeat(16), finished: true, ...lists };
  await importFile(`\ufeff${JSON.stringify(JSON.parse(fileWith(largest)), null, 2).replaceAll("\n", "\r\n")}\r\n`);
  assert.deepEqual(WORK.lessons.get("quorums"), { ...largest, watched: false, saved_ms: 0 });
  await assert.rejects(importFile(fileWith({ done: ["more"] })), /damaged at “lessons.quorums”/);
});

inBrowser("any other file is refused, with the reason", async () => {
  const wrongValues = {
    step: [7, "-a", "a!", "s".repeat(65)],
    reached: [-1, 0.5, 100, "1"],
    room: [7, "", "../a", "a/..", "r".repeat(65)],
    answers: [null, [], { a: "yes", b: 1 }, { "!": "yes" }, table(201, "a")],
    hints: [7, { a: "many" }],
    done: ["a", ["a", "!"], ids(201)],
    finished: [0],
    saved_ms: ["1", 1e99],
  };
  const damaged = [
    ...["1", 0].map((version) => fileOf({}, { version })),
    ...Object.entries(wrongValues).flatMap(([name, values]) => values.map((value) => fileWith({ [name]: value }))),
    ...[{ a: NEW, "!": NEW }, { a: null }, table(5001, NEW)].map((lessons) => fileOf(lessons)),
    ...[{ "a!": 1 }, { a: "1" }, []].map((challenges) => fileOf({ a: NEW }, { challenges })),
    ...["incidents", "code", "tickets", "sandboxes"].map((kind) => fileOf({ a: NEW }, { [kind]: { 1: {} } })),
  ];
  for (const [reason, files] of [
    [/cut off/, [fileWith({}).slice(0, -9), "print(1)"]],
    [/UTF-8/, [Buffer.from(fileOf({}, { x: "ü" }), "latin1")]],
    [/newer version/, ['{"version": 3}']],
    [/doesn’t contain/, ["null", "[]", fileOf([])]],
    [/damaged at/, damaged],
  ])
    for (const file of files) await assert.rejects(importFile(file), reason, String(file).slice(0, 200));
  assert.deepEqual({ ...localStorage }, {});
});
