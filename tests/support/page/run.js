/**
 * `node run.js FILE...` runs test files one after another, in a single process. Starting takes as long as a short file.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { closePagesOf } from "./closing.js";

const files = process.argv.slice(2);
assert.ok(files.length > 0, "There's no file to run.");

for (const file of files) {
  test(file, async (context) => {
    closePagesOf(context);
    let started = 0;
    context.beforeEach(() => (started += 1));
    await import(pathToFileURL(file).href);
    // Macs have Node.js 22, which only waits for the tests that are awaited. This one runs after all others.
    await context.test(`the end of ${file}`);
    assert.ok(started > 1, `${file} has run no test.`);
  });
}
