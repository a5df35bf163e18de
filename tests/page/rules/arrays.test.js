import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { runInNewContext } from "node:vm";

const POLYFILLS = readFileSync(new URL("../../../static/js/compatibility/arrays.js", import.meta.url), "utf8");
const REMOVE = "for (const name of ['toReversed', 'toSorted', 'with']) delete Array.prototype[name];";

test("the polyfills of arrays do what the built-in methods do", () => {
  const replacements = [-4, -3, -1, 0, 2, 3].map((index) => `with(${index}, [0])`);
  for (const call of ["toReversed()", "toSorted()", "toSorted((a, b) => b - a)", ...replacements]) {
    const script = `const list = [2, 10, 1]; try { JSON.stringify([list.${call}, list]) } catch (error) { error.name }`;
    assert.equal(runInNewContext(REMOVE + POLYFILLS + script), runInNewContext(script), call);
  }
});
