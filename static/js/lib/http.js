/**
 * Requests to the server, with the page's language and, in a class, the access token. All of them take a path
 * of the site (urls.js).
 *
 * @import { HttpAnswer, Error as Refusal } from "../wire.js"
 *
 * @typedef {object} Engine what the page needs of an engine in the browser (local/engine.js)
 * @property {(path: string, request?: RequestInit) => Promise<Response>} fetch
 * @property {() => object} socket
 * @property {string} runtime
 * @property {string} language
 */
/** @template T @typedef {T extends unknown ? keyof T : never} FieldOfAny */
/**
 * One of several objects. The fields of the others are undefined, so you can test for them.
 * @template T @template [All=T]
 * @typedef {T extends unknown ? T & Partial<Record<Exclude<FieldOfAny<All>, keyof T>, undefined>> : never} OneOf
 */
/**
 * The answer to a request such as "GET guarantees". If the server refuses, `error` says why. Without an answer, it's null.
 * @template {string} Request @typedef {OneOf<HttpAnswer<Request> | { error: Refusal | null }>} Fetched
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
  const headers = { Authorization: `Bearer ${token}`, ...request?.headers };
  return fetch(url.href, token === null ? request : { ...request, headers }).then(checkVersion);
}

/** Pass a response on, and notice if the site has been updated (outdated.js). @param {Response} response */
export function checkVersion(response) {
  const version = response.headers.get("Quorumscope-Version");
  if (version && version !== document.documentElement.dataset.version) document.dispatchEvent(new Event("outdated"));
  return response;
}

/**
 * Return the object that the server sends.
 * @template {string} Path @template {string} [Method="GET"]
 * @param {Path} path
 * @param {RequestInit & { method?: Method }} request
 * @returns {Promise<Fetched<`${Method} ${Path}`>>}
 */
export async function fetchAnswer(path, request) {
  try {
    const answer = await fetchFrom(path, request);
    return await answer.json();
  } catch {
    return /** @type {any} */ ({ error: null });
  }
}

/** Post an object and return the answer. @template {string} Path @param {Path} path @param {object} body */
export function send(path, body) {
  return fetchAnswer(path, {
    method: "POST",
    headers: { "Content-Type": "application/json", Accept: "application/json" },
    body: JSON.stringify(body),
  });
}
