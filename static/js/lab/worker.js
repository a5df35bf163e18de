/**
 * The worker behind sandbox.js. It's a classic script, because Chromium can't start a module in a frame without an
 * origin. The frame keeps the learner's code away from the site and the network. The limits here keep the page
 * responsive.
 */
{
  const scope = /** @type {any} */ (self);
  const MODULE = "webapp.static_site.browser.lab";
  const MEMORY_MAX = 512 * 2 ** 20;
  const WASM_PAGE = 2 ** 16;
  const MESSAGE_LENGTH_MAX = 4_000_000;
  /** What one request can send, in characters. A flood can keep Firefox from ever getting to the page's own limit. */
  const ALLOWANCE = 16_000_000;
  const MESSAGE_COST = 1000;
  /** Progress that hasn't changed is only a sign of life. On a slow computer, it would use up the allowance. */
  const REPEAT_EVERY = 10;
  let allowanceLeft = ALLOWANCE;
  let isOutOfMemory = false;

  scope.onmessage = async (/** @type {MessageEvent} */ { data: { snapshot, ...files }, ports: [port] }) => {
    const post = port.postMessage.bind(port);
    const send = (/** @type {string} */ text) => {
      if (allowanceLeft < 0) return;
      allowanceLeft -= text.length + MESSAGE_COST;
      post(allowanceLeft < 0 || text.length > MESSAGE_LENGTH_MAX ? "too_much" : text);
    };
    try {
      restrictWorker();
      const answer = await startPython(files, snapshot, post);
      port.addEventListener("message", ({ data, isTrusted }) => {
        // The learner's code could dispatch this event, too.
        if (isTrusted) allowanceLeft = ALLOWANCE;
        respond(answer, data, send);
      });
      port.start();
      send("ready");
    } catch (error) {
      send("crashed");
      console.error(error);
    }
  };

  /**
   * Run a request, and send its progress, and then its answer or what went wrong.
   * @param {(request: string, onProgress: (json: string) => void) => string} answer Python's function
   * @param {string} request @param {(text: string) => void} send
   */
  const respond = (answer, request, send) => {
    isOutOfMemory = false;
    let lastProgress = "";
    let repeats = 0;
    const onProgress = (/** @type {string} */ progress) => {
      const isRepeat = progress === lastProgress;
      if (isRepeat) repeats += 1;
      if (!isRepeat || repeats % REPEAT_EVERY === 0) send(`progress ${progress}`);
      lastProgress = progress;
    };
    try {
      const json = answer(request, onProgress);
      send(isOutOfMemory ? "memory" : `answer ${json}`);
    } catch (error) {
      send(isOutOfMemory ? "memory" : "crashed");
      console.warn(error);
    }
  };

  /** Limit Python's memory, and leave no way to post a message or start a thread, other than `send`. */
  const restrictWorker = () => {
    const { grow } = WebAssembly.Memory.prototype;
    WebAssembly.Memory.prototype.grow = function (pages) {
      isOutOfMemory = this.buffer.byteLength + pages * WASM_PAGE > MEMORY_MAX;
      if (isOutOfMemory) throw new RangeError("out of memory");
      return grow.call(this, pages);
    };
    for (const name of ["postMessage", "Worker", "BroadcastChannel"]) delete scope[name];
    Reflect.deleteProperty(MessagePort.prototype, "postMessage");
  };

  /**
   * Start Python, and return its function that answers requests.
   * @param {Record<string, Blob>} files @param {object | null} snapshot
   * @param {(snapshot: object) => void} onSnapshot gets a new one, if Python has started from scratch
   */
  const startPython = async (files, snapshot, onSnapshot) => {
    const importFile = (/** @type {string} */ name) =>
      import(URL.createObjectURL(new Blob([files[name]], { type: "text/javascript" })));
    // Pyodide refuses to start if `importScripts` works.
    scope.importScripts = undefined;
    const { start } = await importFile("loader.js");
    const prepare = (/** @type {any} */ python) => python.pyimport(MODULE);
    const { python, newSnapshot } = await start({ files, archive: "lab.bin", importFile }, snapshot, prepare);
    // No one can change a blob, and the page can pass it on without a copy.
    if (newSnapshot) onSnapshot({ ...newSnapshot, memory: new Blob([newSnapshot.memory]) });
    delete scope.fetch;
    delete scope.importScripts;
    return python.pyimport(MODULE).answer;
  };
}
