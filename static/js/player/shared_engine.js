/**
 * Without a server, the first player on a page lends its engine to the others. Frames of the same origin can reach each
 * other, even if the page around them has another one.
 *
 * @import { Engine } from "../lib/http.js"
 * @typedef {Window & { lentEngine?: Engine }} Lender
 */
import { engine, useEngine } from "../lib/http.js";

const ownEngine = engine;
addEventListener("pagehide", () => delete (/** @type {Lender} */ (window).lentEngine));

/**
 * Run a request with the shared engine. If the page removes the lender before it answers, repeat the request.
 * @template T @param {() => Promise<T>} request @returns {Promise<T>}
 */
export function withSharedEngine(request) {
  if (!ownEngine) return request();
  /** @type {Lender} */
  const lender = Array.from({ length: parent.length }, (_, place) => parent[place]).find(canLend) ?? window;
  lender.lentEngine ??= ownEngine;
  useEngine(lender.lentEngine);
  if (lender === window) return request();
  return new Promise((resolve, reject) => {
    const answered = new AbortController();
    lender.addEventListener("pagehide", () => resolve(withSharedEngine(request)), {
      once: true,
      signal: answered.signal,
    });
    void request()
      .then(resolve, reject)
      .finally(() => answered.abort());
  });
}

/** @param {Lender | undefined} frame */
function canLend(frame) {
  try {
    return frame?.lentEngine?.runtime === ownEngine?.runtime && frame?.lentEngine?.language === ownEngine?.language;
  } catch {
    // It's a frame from another origin.
    return false;
  }
}
