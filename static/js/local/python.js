/** Start Pyodide with the files from webapp/static_site/runtime.py. */
import { load } from "./loader.js";
import { deleteSnapshot, findSnapshot, readSnapshot, saveSnapshot } from "./snapshot.js";

/**
 * @param {string} runtime the URL of the files' folder
 * @returns {Promise<{ python: any, read: unknown }>} Pyodide, and a Python function that returns one of the files
 */
export async function startPython(runtime) {
  const snapshot = await findSnapshot(runtime);
  const restored =
    snapshot && (await load(runtime, { _loadSnapshot: readSnapshot(snapshot) }).catch(() => deleteSnapshot(runtime)));
  const python = restored ?? (await load(runtime));
  const save = (/** @type {string} */ name, /** @type {string} */ path) =>
    python.FS.writeFile(path, download(runtime + name));
  return { python, read: python.pyimport("webapp.static_site.browser.archives").Archives(save).read };
}

/** Store a snapshot for `startPython`. It has only modules, no rooms. @param {string} runtime */
export async function takeSnapshot(runtime) {
  const python = await load(runtime, { _makeSnapshot: true });
  python.pyimport("webapp.static_site.browser.host");
  await saveSnapshot(runtime, python.makeMemorySnapshot());
}

/** Return a file. This blocks, because Python's `import` can't wait for a promise. @param {string} url */
function download(url) {
  const request = new XMLHttpRequest();
  request.open("GET", url, false);
  request.responseType = "arraybuffer";
  request.send();
  if (request.status !== 200) throw new Error(`${url}: ${request.status}`);
  return new Uint8Array(request.response);
}
