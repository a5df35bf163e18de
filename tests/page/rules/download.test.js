/** Only the network's failures are blamed on the connection. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DownloadError, fromNetwork } from "../../../static/js/local/download.js";

test("a download may pause for 29 seconds, but not for 30", async ({ mock }) => {
  mock.timers.enable({ apis: ["setInterval"] });
  const after = (wait_ms) => {
    const { promise, resolve } = Promise.withResolvers();
    const arrival = fromNetwork(promise);
    mock.timers.tick(wait_ms);
    resolve("data");
    return arrival;
  };
  assert.equal(await after(29_000), "data");
  await assert.rejects(after(30_000), DownloadError);
});

test("a script with an error has arrived", async () => {
  await assert.rejects(fromNetwork(Promise.reject(new SyntaxError())), SyntaxError);
  await assert.rejects(fromNetwork(Promise.reject(new TypeError())), DownloadError);
});
