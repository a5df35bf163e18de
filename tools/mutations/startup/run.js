/**
 * `node run.js FILE...` runs the tests of these files in one process, and ends at the first failure.
 *
 * It writes reached.json, which lists the mutations that each test reaches. Under "", it has those that are reached
 * while the files load.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach } from "node:test";
import { pathToFileURL } from "node:url";

const reachedByTest = {};

/** Assign what was reached since the last call to a test. @param {string} name */
function collect(name) {
  const coverage = globalThis.__stryker__?.mutantCoverage ?? {};
  reachedByTest[name] = [...(reachedByTest[name] ?? []), ...Object.keys(coverage.static ?? {})];
  coverage.static = {};
}

const { promise: loading, resolve: finishLoading } = Promise.withResolvers();
// Otherwise, the first tests would run while later files load.
beforeEach(() => loading.then(() => collect("")));
afterEach(({ name, passed }) => (passed ? collect(name) : process.exit(1)));
process.on("exit", () => {
  writeFileSync(join(process.env.MUTATIONS_FOLDER, "reached.json"), JSON.stringify(reachedByTest));
});

for (const file of process.argv.slice(2)) await import(pathToFileURL(file).href);
finishLoading();
