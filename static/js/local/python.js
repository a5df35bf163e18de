/** Start Pyodide with the files from webapp/static_site/runtime.py. */
import { downloadFiles, fromNetwork } from "./download.js";
import { start } from "./loader.js";
import { hasSnapshot, readSnapshot, saveSnapshot } from "./snapshot.js";

const ARCHIVE = "start.bin";
const FILES = ["pyodide-lock.json", "python_stdlib.zip", "pyodide.wasm", "msgspec.wasm", ARCHIVE];
/** The modules that rooms don't need. Python downloads them when it imports the first. */
const MORE = "more.zip";

/**
 * Start from the snapshot. If there's none, start from scratch, and store one for the next time.
 * @param {string} runtime the URL of the files' folder
 * @param {(percent: number) => void} onProgress of the download
 * @param {boolean} [needsMore] whether to download all modules now, so that the progress includes them
 * @returns {Promise<{ python: any, read: unknown, saved: Promise<void> }>} Pyodide, a Python function that returns one
 *   of the files, and whether the snapshot could be stored
 */
export async function startPython(runtime, onProgress, needsMore = false) {
  const names = needsMore ? [...FILES, MORE] : FILES;
  const files = downloadFiles(runtime, names, onProgress);
  const importFile = async (/** @type {string} */ name) => {
    const script = import(runtime + name);
    // A script reports no progress. But once the much larger file is there, it should be, too.
    await Promise.race([script, files["pyodide.wasm"]]).catch(() => {});
    return fromNetwork(script);
  };
  // The snapshot has only modules, no rooms.
  const prepare = (/** @type {any} */ python) => python.pyimport("webapp.static_site.browser.host");

  const snapshot = (await hasSnapshot(runtime, "rooms")) ? readSnapshot(runtime, "rooms") : null;
  const { python, newSnapshot } = await start({ files, archive: ARCHIVE, importFile }, snapshot, prepare);
  const saved = newSnapshot ? saveSnapshot(runtime, "rooms", newSnapshot) : Promise.resolve();
  saved.catch(console.info);

  const more = await files[MORE]?.then((file) => file.arrayBuffer());
  const save = (/** @type {string} */ name, /** @type {string} */ path) =>
    python.FS.writeFile(path, new Uint8Array(name === MORE && more ? more : downloadNow(runtime + name)));
  return { python, read: python.pyimport("webapp.static_site.browser.archives").Archives(save).read, saved };
}

/** Return a file. This blocks, because Python's `import` can't wait for a promise. @param {string} url */
function downloadNow(url) {
  const request = new XMLHttpRequest();
  request.open("GET", url, false);
  request.responseType = "arraybuffer";
  request.send();
  if (request.status !== 200) throw new Error(`${url}: ${request.status}`);
  return request.response;
}
