/** Live classes with a teacher's and students' pages. */
import assert from "node:assert/strict";
import { openPage, SERVER, showsRoom } from "./page.js";

/** @typedef {import("./page.js").Page} Page */

/**
 * Return a class that's live with an item of the course, by default the sandbox of chapter 1.
 * @param {{ chapter: string, place: number, step?: string }} [item]
 */
export async function newClass(item = { chapter: "replication", place: 5 }) {
  const { class_id, code, token } = await post("classes", { title: "Quorums" });
  await post(`classes/${class_id}/commands`, { command: { type: "go_to_item", ...item } }, token);
  return new Class(class_id, code, token);
}

/** @param {string} path @param {object} body @returns {Promise<any>} */
async function post(path, body, token = "") {
  const headers = { "Content-Type": "application/json", Accept: "application/json", Authorization: `Bearer ${token}` };
  const answer = await fetch(`${SERVER}${path}`, { method: "POST", headers, body: JSON.stringify(body) });
  assert.equal(answer.status, 200);
  return answer.json();
}

class Class {
  /** @param {string} id @param {string} code @param {string} token the teachers' access token */
  constructor(id, code, token) {
    this.id = id;
    this.code = code;
    this.token = token;
  }

  /** Open a page of the class and wait until it shows the assigned room. @param {string} path */
  open(path) {
    return openPage(path, { isReady: isInClass });
  }

  teacher() {
    return this.open(`teach/${this.id}/live#teacher=${this.token}`);
  }

  /** Open the teacher's page with the grid. */
  classPage() {
    return openPage(`teach/${this.id}#teacher=${this.token}`, { isReady: (page) => page.all(".class-grid").length });
  }

  /** Send a teacher's command without a page. @param {object} command */
  send(command) {
    return post(`classes/${this.id}/commands`, { command }, this.token);
  }

  /** Return the access token of a viewer. @returns {Promise<string>} */
  async projector() {
    const answer = await fetch(`${SERVER}classes/${this.id}`, { headers: { Authorization: `Bearer ${this.token}` } });
    return (await answer.json()).projector;
  }

  /** Assign a teacher's own chapter, which is due in an hour. @param {object[]} items */
  async assign(...items) {
    const chapter = { quorumscope_chapter: 1, title: "Week 3", items };
    const { id } = await post(`classes/${this.id}/chapters`, chapter, this.token);
    await this.send({ type: "assign", chapter: id, due_ms: Date.now() + 3_600_000 });
  }

  /** Add a student and open their page. @param {string} name */
  async student(name) {
    return this.open(`class/${this.id}/live#student=${await this.join(name)}`);
  }

  /** Add a student and return their access token. @param {string} name @returns {Promise<string>} */
  async join(name) {
    return (await post(`classes/${this.id}/members`, { code: this.code, name })).token;
  }
}

/** Whether the page shows the room that the class has assigned. @param {Page} page */
function isInClass(page) {
  const { classroom, run } = page.app ?? {};
  return (
    showsRoom(page) && classroom.ownView && classroom.classView && run.room === (classroom.ownView.room ?? run.room)
  );
}

/** Send a command to the class as this page's user. @param {Page} page @param {string} type @param {object} [fields] */
export async function does(page, type, fields) {
  const answer = await page.app.classroom.do({ type, ...fields });
  assert.ok(answer?.accepted, answer?.error?.sentence ?? "no answer");
  return answer;
}
