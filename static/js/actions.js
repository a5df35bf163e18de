/**
 * Turn input into commands. Their effects arrive in frames, and the connection's listener shows refusals. Commands in
 * the past apply to a branch: a new room that has the same log up to that moment.
 *
 * @import { Connection } from "./connection.js"
 * @import { Playhead } from "./model/playhead.js"
 * @import { ConfigureCommand, RoomCommand } from "./wire.js"
 */
import { configure } from "./lib/protocols.js";

export class Actions {
  /**
   * @param {Connection} connection @param {Playhead} playhead
   * @param {() => boolean} mayFork whether commands in the past start a branch. If not, the page returns to live and
   *   sends them there
   */
  constructor(connection, playhead, mayFork) {
    this.connection = connection;
    this.playhead = playhead;
    /** @readonly */
    this.mayFork = mayFork;
    /**
     * A fork in progress. Commands sent during the fork apply to the branch, or are dropped if the fork fails.
     * @type {Promise<any> | null}
     */
    this.forking = null;
    /**
     * Decides whether to send a command. Lessons replace it.
     * @type {(command: RoomCommand, send: () => Promise<any>) => Promise<any>}
     */
    this.supervise = (_command, send) => send();
    /** Called before each command. @type {(command: RoomCommand) => void} */
    this.onSend = () => {};
  }

  /** @param {RoomCommand} command @returns {Promise<any>} */
  send(command) {
    this.onSend(command);
    return this.supervise(command, () => this.deliver(command));
  }

  /** @param {RoomCommand} command @returns {Promise<any>} */
  deliver(command) {
    if (this.forking) {
      return this.forking.then((answer) => {
        const hasForked = answer && "room" in answer;
        return hasForked ? this.connection.command(command) : answer;
      });
    }
    if (!this.mayFork()) this.playhead.goLive();
    return this.playhead.isLive ? this.connection.command(command) : this.fork(command);
  }

  /**
   * Start a branch at the moment on screen.
   * @param {RoomCommand | null} command the branch's first command
   * @returns {Promise<any>}
   */
  fork(command = null) {
    if (this.forking) return this.forking;
    const at_us = Math.floor(this.playhead.now());
    const running = this.playhead.isMoving || (command !== null && !this.playhead.keepsPause);
    const forked = this.connection.join("fork", { at_us, running, ...(command && { command }) }).then((answer) => {
      this.forking = null;
      if (answer && "room" in answer) this.playhead.goLive();
      return answer;
    });
    this.forking = forked;
    return forked;
  }

  /**
   * @param {string} client  @param {string} key  @param {string} value  @param {{ via?: string, w?: number }} [options]
   */
  write(client, key, value, options = {}) {
    return this.send({ type: "write", client, key, value, ...options });
  }

  /** @param {string} client @param {string} key @param {{ via?: string, r?: number, read_from?: string }} [options] */
  read(client, key, options = {}) {
    return this.send({ type: "read", client, key, ...options });
  }

  /** @param {string} node @param {"kept" | "lost"} [disk] */
  crash(node, disk = "kept") {
    return this.send({ type: "crash", node, disk });
  }

  /** @param {string} [node] */
  gossip(node) {
    return this.send(node ? { type: "gossip", node } : { type: "gossip" });
  }

  /** @param {Omit<ConfigureCommand, "type">} settings */
  configure(settings) {
    return this.send(configure(settings));
  }
}
