/**
 * Start Pyodide. This module has no imports, because the lab's worker gets it as a text (lab/worker.js).
 *
 * @typedef {{ memory: Uint8Array<ArrayBuffer> | Blob, checksum: number }} Snapshot Python's memory after its imports
 *
 * @typedef {object} PythonFiles
 * @property {Record<string, Blob | Promise<Blob>>} files Pyodide's, apart from its scripts, and the archive
 * @property {string} archive the name of the file with Python's modules
 * @property {(name: string) => Promise<any>} importFile returns one of Pyodide's scripts
 */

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
/** Pyodide wants URLs for its files, but gets them from `load`. */
const NOWHERE = "https://runtime.invalid/";

/**
 * Start from a snapshot. If there's none, or it doesn't work, start from scratch, and take a new one.
 * @param {PythonFiles} source
 * @param {Snapshot | Promise<Snapshot> | null} snapshot
 * @param {(python: any) => void} prepare does the work that a snapshot saves
 * @returns {Promise<{ python: any, newSnapshot: Snapshot | null }>}
 */
export async function start(source, snapshot, prepare) {
  let python = snapshot && (await load(source, { _loadSnapshot: memoryOf(snapshot) }).catch(() => null));
  let newSnapshot = null;
  if (!python) {
    python = await load(source, { _makeSnapshot: true });
    prepare(python);
    const memory = python.makeMemorySnapshot();
    newSnapshot = { memory, checksum: checksumOf(memory) };
  }
  // Otherwise, all starts from a snapshot would get the same numbers.
  python.pyimport("random").seed();
  // The runtime starts without garbage collection, because importing makes no garbage.
  const gc = python.pyimport("gc");
  gc.freeze();
  gc.enable();
  return { python, newSnapshot };
}

/** Fail if the memory is damaged. Running that could crash the tab. @param {Snapshot | Promise<Snapshot>} snapshot */
async function memoryOf(snapshot) {
  const { memory, checksum } = await snapshot;
  const bytes = memory instanceof Blob ? new Uint8Array(await memory.arrayBuffer()) : memory;
  if (checksumOf(bytes) !== checksum) throw new Error("the snapshot is damaged");
  return bytes;
}

/** FNV-1a, on words instead of bytes. Browsers only offer their own hashes with HTTPS. @param {Uint8Array} memory */
function checksumOf(memory) {
  const FNV_PRIME = 16_777_619;
  const words = new Int32Array(memory.buffer);
  let hash = words.length;
  for (let i = 0; i < words.length; i++) hash = Math.imul(hash ^ (words[i] ?? 0), FNV_PRIME);
  return hash;
}

/** @param {PythonFiles} source @param {object} more options for Pyodide @returns {Promise<any>} */
function load({ files, archive, importFile }, more) {
  const { fetch } = self;
  const headers = { "Content-Type": "application/wasm" };
  const open = async (/** @type {string} */ name) => new Response(await files[name], { headers });
  self.fetch = (url, request) =>
    String(url).startsWith(NOWHERE) ? open(String(url).slice(NOWHERE.length)) : fetch(url, request);
  return new Promise((resolve, reject) => {
    // If a file is missing or forbidden, Pyodide only logs it, and waits forever.
    self.onunhandledrejection = (event) => {
      event.preventDefault();
      reject(event.reason);
    };
    Promise.all(Object.values(files)).catch(reject);
    // Pyodide would only compile its largest file after its scripts have run.
    const wasm = WebAssembly.compileStreaming(open("pyodide.wasm"));
    WebAssembly.instantiateStreaming = (_, imports) => {
      const result = wasm.then(async (module) => ({
        module,
        instance: await WebAssembly.instantiate(module, imports),
      }));
      result.catch(reject);
      return result;
    };
    const emscripten = importFile("pyodide.asm.js");
    const tar = open(archive).then(({ body }) =>
      new Response(body?.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer(),
    );
    tar.catch(reject);
    const options = {
      ...more,
      indexURL: NOWHERE,
      env: { PYTHONPATH: FOLDER },
      fsInit: async (/** @type {any} */ fileSystem) => unpack(new Uint8Array(await tar), fileSystem),
      async createPyodideModule(/** @type {any} */ settings) {
        // A snapshot points into msgspec's library. If it's linked before Python starts, it's at the same address every
        // time.
        settings.dynamicLibraries = [`${settings.API.config.env.HOME}/${FOLDER}/msgspec/_core.so`];
        settings.locateFile = () => `${NOWHERE}msgspec.wasm`;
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
