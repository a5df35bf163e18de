/**
 * Test the page's modules directly, without a page or a server: runs of the real engine, and a document to draw in.
 *
 * @typedef {import("../../../static/js/model/timeline.js").Timeline} Timeline
 */
import { execFileSync } from "node:child_process";
import { registerHooks } from "node:module";
import { dirname, join } from "node:path";
import { Window } from "happy-dom";
import "./english.js";
import "./svg_style.js";
import { useProtocols } from "../../../static/js/lib/protocols.js";
import { Timeline } from "../../../static/js/model/timeline.js";

const DESCRIBE = "import json, webapp.server.jobs.plugins as p; print(json.dumps(p.described_protocols()))";
useProtocols(
  JSON.parse(execFileSync(process.env.PYTHON ?? ".venv/bin/python", ["-c", DESCRIBE], { encoding: "utf8" })),
);

/** @type {Map<string, any[]>} */
const changesByRun = new Map();

/**
 * Run a scenario, and return all its changes.
 * @param {string} scenario
 * @param {...string} options of `quorumscope run`
 */
export function changesOf(scenario, ...options) {
  const run = [scenario, ...options].join(" ");
  if (!changesByRun.has(run)) changesByRun.set(run, runOf(scenario, options));
  return /** @type {any[]} */ (changesByRun.get(run));
}

/** @param {string} scenario @param {string[]} options */
function runOf(scenario, options) {
  const command = join(dirname(process.env.PYTHON ?? ".venv/bin/python"), "quorumscope");
  const lines = execFileSync(command, ["run", scenario, "--json", ...options], {
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  return lines
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
}

/** @param {string} scenario @param {...string} options of `quorumscope run` */
export function timelineOf(scenario, ...options) {
  const timeline = new Timeline();
  timeline.append(changesOf(scenario, ...options));
  return timeline;
}

/** Let modules draw and use words. Nothing has a size. */
export function useDocument() {
  // The files of a process share their modules, and lit keeps the first document that it sees.
  if (globalThis.document) return globalThis.document;
  // Only the bundler knows where the libraries are. So modules that draw can only be imported after this.
  registerHooks({
    resolve: (name, context, next) =>
      next(name === "lit" ? new URL("../../../static/vendor/lit.js", import.meta.url).href : name, context),
  });
  const window = new Window();
  Object.assign(globalThis, {
    window,
    document: window.document,
    getComputedStyle: window.getComputedStyle.bind(window),
    matchMedia: window.matchMedia.bind(window),
  });
  Object.assign(globalThis, { Element: window.Element, ResizeObserver: window.ResizeObserver });
  window.document.documentElement.lang = "en";
  return window.document;
}
