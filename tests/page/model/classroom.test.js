/** What a live screen knows about its class. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Classroom } from "../../../static/js/model/classroom.js";

test("each update has its own place, and only reaches the listeners of its kind", () => {
  const classroom = new Classroom("id", "token");
  const heard = [];
  classroom.on(["roster", "item"], (kind) => heard.push(kind));
  const places = {
    classView: "class",
    ownView: "own_view",
    teacherView: "teacher_view",
    roster: "roster",
    item: "item",
    accessError: "access_ended",
  };
  for (const kind of Object.values(places)) classroom.receive(kind, kind);
  for (const [place, kind] of Object.entries(places)) assert.equal(classroom[place], kind);
  assert.deepEqual(heard, ["roster", "item"]);
});

test("the cluster waits for a vote about a card, until the class runs it", () => {
  const stateWith = (view) => {
    const classroom = new Classroom("id", "token");
    classroom.receive("class", view);
    return [classroom.lesson, classroom.isAsking, classroom.isPausedForVote];
  };
  assert.deepEqual(stateWith(null), [null, false, false]);
  assert.deepEqual(stateWith({ item: { kind: "lesson", name: "quorums" } }), ["quorums", false, false]);
  assert.deepEqual(stateWith({ item: { kind: "challenge", name: "a" }, poll: { phase: "open" } }), [
    null,
    false,
    false,
  ]);
  assert.deepEqual(stateWith({ poll: { card: "a", phase: "open" } }), [null, true, true]);
  assert.deepEqual(stateWith({ poll: { card: "a", phase: "running" } }), [null, true, false]);
  assert.deepEqual(stateWith({ poll: { card: "a", phase: "answered" } }), [null, false, false]);
});

test("a command goes to the connection, and has no answer without one", async () => {
  const classroom = new Classroom("id", "token");
  assert.equal(await classroom.do({ type: "lock" }), null);
  classroom.connection = { call: async (...request) => request };
  assert.deepEqual(await classroom.do({ type: "lock" }, "expected"), [
    "class",
    { command: { type: "lock" } },
    "expected",
  ]);
});
