/**
 * `node run.js FILE...` runs test files one after another, in a single process. Starting takes as long as a short file.
 */
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { closePagesOf } from "./closing.js";

for (const file of process.argv.slice(2)) {
  test(file, async (context) => {
    closePagesOf(context);
    await import(pathToFileURL(file).href);
    // Macs have Node.js 22, which only waits for the tests that are awaited. This one runs after all others.
    await context.test(`the end of ${file}`);
  });
}
