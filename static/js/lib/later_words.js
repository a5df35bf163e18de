/** The texts that only parts loaded on demand need. webapp/bundles.py makes each such import wait for them. */
import { addWords } from "./words.js";

const RETRY_MS = 2000;
const TRIES = 4;
const path = document.querySelector("[data-later-words]")?.getAttribute("data-later-words");
// On a static site, the path is relative to an address that the sandbox soon changes.
const url = path && new URL(path, location.href).href;
/** @type {Promise<void> | undefined} */
let loading;

/** Return a module once its texts have arrived, too. @template T @param {Promise<T>} module */
export async function withWords(module) {
  if (url) loading ??= load(url);
  const [loaded] = await Promise.all([module, loading]);
  return loaded;
}

/** All parts depend on this request, so repeat it. After that, the next part tries again. @param {string} address */
async function load(address) {
  for (let i = 0; i < TRIES; i++) {
    const words = await fetch(address)
      .then((answer) => answer.ok && answer.json())
      .catch(() => null);
    if (words) return addWords(words);
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
  loading = undefined;
  throw new Error(`the texts at ${address} didn't load`);
}
