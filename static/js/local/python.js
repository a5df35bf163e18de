/** Start Pyodide with the files from webapp/static_site/runtime.py. */
import { deleteSnapshot, findSnapshot, readSnapshot, saveSnapshot } from "./snapshot.js";

/** The unit of a tar file. */
const BLOCK = 512;
const FOLDER = "lib";
/**
 * How many of Pyodide's own objects a snapshot refers to. The others belong to its event loop, which the runtime leaves
 * out.
 */
const SNAPSHOT_OBJECTS = 3;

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

/** @param {string} runtime @param {object} [more] options for Pyodide @returns {Promise<any>} */
function load(runtime, more) {
  return new Promise((resolve, reject) => {
    // If a file is missing or forbidden, Pyodide only logs it, and waits forever.
    self.onunhandledrejection = (event) => {
      event.preventDefault();
      reject(event.reason);
    };
    // Pyodide would only ask for its largest file after its scripts have run.
    const wasm = WebAssembly.compileStreaming(fetch(`${runtime}pyodide.wasm`));
    WebAssembly.instantiateStreaming = (_, imports) => {
      const result = wasm.then(async (module) => ({
        module,
        instance: await WebAssembly.instantiate(module, imports),
      }));
      result.catch(reject);
      return result;
    };
    const emscripten = import(`${runtime}pyodide.asm.js`);
    const archive = fetch(`${runtime}start.bin`).then(({ body }) =>
      new Response(body?.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer(),
    );
    const options = {
      ...more,
      indexURL: runtime,
      env: { PYTHONPATH: FOLDER },
      fsInit: async (/** @type {any} */ files) => unpack(new Uint8Array(await archive), files),
      async createPyodideModule(/** @type {any} */ settings) {
        // A snapshot points into msgspec's library. If it's linked before Python starts, it's at the same address every
        // time.
        settings.dynamicLibraries = [`${settings.API.config.env.HOME}/${FOLDER}/msgspec/_core.so`];
        settings.locateFile = () => `${runtime}msgspec.wasm`;
        const module = await (await emscripten).default(settings);
        const { getExpectedKeys } = module.API;
        module.API.getExpectedKeys = () => getExpectedKeys().slice(0, SNAPSHOT_OBJECTS);
        return module;
      },
    };
    import(`${runtime}pyodide.js`)
      .then(({ loadPyodide }) => loadPyodide(options))
      .then((python) => {
        self.onunhandledrejection = null;
        resolve(python);
      }, reject);
  });
}

/** @param {Uint8Array} tar @param {any} files Emscripten's file system */
function unpack(tar, files) {
  const decoder = new TextDecoder();
  const textAt = (/** @type {number} */ start) => decoder.decode(tar.subarray(start, tar.indexOf(0, start)));
  for (let at = 0; tar[at]; ) {
    const [path, size] = [`${FOLDER}/${textAt(at)}`, parseInt(textAt(at + 124), 8)];
    at += BLOCK;
    files.mkdirTree(path.replace(/[^/]+$/, ""));
    files.writeFile(path, tar.subarray(at, at + size), { canOwn: true });
    at += Math.ceil(size / BLOCK) * BLOCK;
  }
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
