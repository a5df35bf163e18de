/** Load Pyodide. This module has no imports, because the lab's worker gets it as a text (lab/worker.js). */

/** The unit of a tar file. */
const BLOCK = 512;
/** The position of the file's size in a tar header. It has octal digits. The header starts with the file's name. */
const SIZE_OFFSET = 124;
const FOLDER = "lib";
/**
 * How many of Pyodide's own objects a snapshot refers to. The others belong to its event loop, which the runtime leaves
 * out.
 */
const SNAPSHOT_OBJECTS = 3;

/**
 * @param {string} runtime the URL of the files' folder
 * @param {object} [more] options for Pyodide
 * @param {{ archive?: string, importFile?: (name: string) => Promise<any> }} [from] where modules come from
 * @returns {Promise<any>}
 */
export function load(runtime, more, { archive = "start.bin", importFile = (name) => import(runtime + name) } = {}) {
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
    const emscripten = importFile("pyodide.asm.js");
    const tar = fetch(runtime + archive).then(({ body }) =>
      new Response(body?.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer(),
    );
    tar.catch(reject);
    const options = {
      ...more,
      indexURL: runtime,
      env: { PYTHONPATH: FOLDER },
      fsInit: async (/** @type {any} */ files) => unpack(new Uint8Array(await tar), files),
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
    importFile("pyodide.js")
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
  let offset = 0;
  // An empty name ends the archive.
  while (tar[offset]) {
    const path = `${FOLDER}/${textAt(offset)}`;
    const size = parseInt(textAt(offset + SIZE_OFFSET), 8);
    offset += BLOCK;
    files.mkdirTree(path.replace(/[^/]+$/, ""));
    files.writeFile(path, tar.subarray(offset, offset + size), { canOwn: true });
    offset += Math.ceil(size / BLOCK) * BLOCK;
  }
}
