/** Start Pyodide with the files from webapp/static_site/runtime.py. */

/** The unit of a tar file. */
const BLOCK = 512;
const FOLDER = "lib";

/**
 * @param {string} runtime the URL of the files' folder
 * @returns {Promise<{ python: any, read: unknown }>} Pyodide, and a Python function that returns one of the files
 */
export async function startPython(runtime) {
  const python = await new Promise((resolve, reject) => {
    // If its WebAssembly is missing or forbidden, Pyodide only logs a warning, and waits forever.
    const { instantiateStreaming } = WebAssembly;
    WebAssembly.instantiateStreaming = (source, imports) => {
      const instance = instantiateStreaming(source, imports);
      instance.catch(reject);
      return instance;
    };
    const emscripten = import(`${runtime}pyodide.asm.js`);
    const archive = fetch(`${runtime}start.bin`).then(({ body }) => new Response(body?.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer());
    archive.catch(reject);
    const options = {
      indexURL: runtime,
      env: { PYTHONPATH: FOLDER },
      createPyodideModule: async (/** @type {object} */ settings) => (await emscripten).default(settings),
      fsInit: async (/** @type {any} */ files) => unpack(new Uint8Array(await archive), files),
    };
    import(`${runtime}pyodide.js`).then(({ loadPyodide }) => loadPyodide(options)).then(resolve, reject);
  });
  const save = (/** @type {string} */ name, /** @type {string} */ path) => python.FS.writeFile(path, download(runtime + name));
  return { python, read: python.pyimport("webapp.browser.archives").Archives(save).read };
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
