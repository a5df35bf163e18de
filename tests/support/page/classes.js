/** Classes with a teacher's, students', and a projector's page, and with members who have a connection but no page. */
import assert from "node:assert/strict";
import { io } from "socket.io-client";
import { closeLater, openPage, SERVER, showsRoom, until } from "./page.js";

/** @typedef {import("./page.js").Page} Page */

/** @param {string} [title] */
export async function newClass(title = "Quorums") {
  const { class_id, code, token } = await post("classes", { title });
  return new Class(class_id, code, token);
}

/** @param {string} path @param {object} body @returns {Promise<any>} */
export async function post(path, body) {
  const headers = { "Content-Type": "application/json", Accept: "application/json" };
  const answer = await fetch(`${SERVER}${path}`, { method: "POST", headers, body: JSON.stringify(body) });
  assert.equal(answer.status, 200);
  return answer.json();
}

export class Class {
  /** @param {string} id @param {string} code @param {string} token the owner's access token */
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
    return this.open(`teach/${this.id}#owner=${this.token}`);
  }

  /** Add a student and open their page. @param {string} name */
  async student(name) {
    return this.open(`class/${this.id}#student=${await this.join(name)}`);
  }

  /** Add a student and return their access token. @param {string} name @returns {Promise<string>} */
  async join(name) {
    return (await post(`classes/${this.id}/members`, { code: this.code, name })).token;
  }

  /** Add a student who has a connection but no page. @param {string} name */
  async member(name) {
    const member = new Member(await this.join(name));
    closeLater(member);
    await until(() => member.ownView);
    return member;
  }
}

export class Member {
  /** @param {string} token */
  constructor(token) {
    /** @type {any} */
    this.ownView = null;
    const { origin, pathname } = new URL("socket.io/", SERVER);
    this.socket = io(origin, { path: pathname, transports: ["websocket"], forceNew: true });
    this.socket.on("own_view", (ownView) => (this.ownView = ownView));
    this.socket.on("connect", () => this.socket.emit("enter", { token }, () => {}));
  }

  /** Send a command to the class. @param {string} type @param {object} [fields] */
  does(type, fields) {
    return this.ask("class", { command: { type, ...fields } });
  }

  /** @param {string} event @param {object} request @returns {Promise<any>} */
  async ask(event, request) {
    const answer = await this.socket.emitWithAck(event, request);
    assert.equal(answer.error, undefined, answer.error?.sentence);
    return answer;
  }

  close() {
    this.socket.disconnect();
  }
}

/** Whether the page shows the room that the class has assigned. @param {Page} page */
export function isInClass(page) {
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
