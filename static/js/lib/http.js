/**
 * Requests to the server, with the page's language and, in a class, the access token. All of them take a path
 * of the site (urls.js).
 *
 * @typedef {object} Engine what the page needs of an engine in the browser (local/engine.js)
 * @property {(path: string, request?: RequestInit) => Promise<Response>} fetch
 * @property {() => object} socket
 * @property {string} runtime
 * @property {string} language
 */
import { urlOf } from "./urls.js";

/** @type {string | null} */
let token = null;

/** Use this access token for all requests from now on. @param {string | null} accessToken */
export function useToken(accessToken) {
  token = accessToken;
}

/** Without a server, it answers instead (static_site/serverless.js). @type {Engine | null} */
export let engine = /** @type {any} */ (globalThis).quorumscopeEngine ?? null;

/** @param {typeof engine} local */
export function useEngine(local) {
  engine = local;
}

/** @param {string} path @param {RequestInit} [request] */
export function fetchFrom(path, request) {
  if (engine) return engine.fetch(path, request);
  const url = new URL(urlOf(path));
  // A teacher's page is in English, whatever language its address has.
  url.searchParams.set("lang", document.documentElement.lang);
  if (token === null) return fetch(url.href, request);
  return fetch(url.href, { ...request, headers: { Authorization: `Bearer ${token}`, ...request?.headers } });
}

/**
 * Return the object that the server sends. If it refuses, `error` says why. Without an answer, `error` is null.
 * @param {string} path
 * @param {RequestInit} request
 * @returns {Promise<any>}
 */
export async function fetchAnswer(path, request) {
  try {
    const answer = await fetchFrom(path, request);
    return await answer.json();
  } catch {
    return { error: null };
  }
}

/** Post an object and return the answer. @param {string} path @param {object} body */
export function send(path, body) {
  return fetchAnswer(path, {
    method: "POST",
    headers: { "Content-Type": "application/json", Accept: "application/json" },
    body: JSON.stringify(body),
  });
}
