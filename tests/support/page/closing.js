/** Close what tests have opened. It's apart from page.js, so that tests without a page don't load happy-dom. */

/** What the current file has opened. @type {{ close(): void }[]} */
const opened = [];

/** Close this after the current test, or outside of a test, at the end of the file. @param {{ close(): void }} resource */
export function closeLater(resource) {
  opened.push(resource);
}

/**
 * Close what a file and its tests open. An open page keeps its room running, which slows down the later tests.
 * @param {import("node:test").TestContext} file
 */
export function closePagesOf(file) {
  const closeFrom = (/** @type {number} */ first) => {
    for (const resource of opened.splice(first)) resource.close();
  };
  let before = 0;
  file.beforeEach(() => (before = opened.length));
  file.afterEach(() => closeFrom(before));
  file.after(() => closeFrom(0));
}
