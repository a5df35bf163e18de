/**
 * The site's URLs. The site may be below a path, such as https://school.example/quorumscope/. So scripts name pages and
 * files by their path from there, without a slash at the start: "join", `r/${room}`. The URL has the page's language.
 */

const THIS_COMPUTER = /^(localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$|\.localhost$/;
const CHECK_NETWORK_MS = 3000;

const ON_A_SERVER = {
  url: (/** @type {string} */ path) => `${location.origin}${root()}${path}`,
  /** The home page in English. */
  top: () => location.origin + (document.documentElement.dataset.top ?? "/"),
  current: () => location.pathname.slice(root().length),
};

/** A site without a server has its own (static_site/serverless.js). @type {typeof ON_A_SERVER} */
export const addresses = /** @type {any} */ (globalThis).quorumscopeAddresses ?? ON_A_SERVER;

/** Return a full URL. @param {string} path */
export function urlOf(path) {
  return addresses.url(path);
}

/** Return this page's URL in another language. @param {string} code */
export function inLanguage(code, home = urlOf(""), top = addresses.top()) {
  const url = new URL(location.href);
  const path = url.pathname.slice(new URL(home).pathname.length);
  url.pathname = `${new URL(top).pathname}${code === "en" ? "" : `${code}/`}${path}`;
  if (url.searchParams.has("lang")) url.searchParams.delete("lang");
  return url.href;
}

/** Return a full URL for another device. @param {string} path */
export function sharedUrlOf(path) {
  return forOtherDevices(urlOf(path));
}

/** Replace localhost in one of the site's URLs, if the server is shared with its network. @param {string} url */
export function forOtherDevices(url) {
  return url.replace(location.origin, document.documentElement.dataset.shared || location.origin);
}

/** Return a URL as people type it on another device, without its scheme. @param {string} path */
export function shortUrl(path) {
  return sharedUrlOf(path).replace(/^https?:\/\//, "");
}

/** Return why other devices can't open the site's links, or null if they can. */
export function whyUnreachable() {
  const { shared } = document.documentElement.dataset;
  if (shared !== undefined) return shared ? null : "no_network";
  return THIS_COMPUTER.test(location.hostname) ? "not_shared" : null;
}

/** A laptop's address can change while a page is open. Then the document gets the event "network". */
async function checkNetwork() {
  const { dataset } = document.documentElement;
  try {
    const { origin } = await (await fetch(urlOf("network"))).json();
    if (typeof origin !== "string" || origin === dataset.shared) return;
    dataset.shared = origin;
    document.dispatchEvent(new Event("network"));
  } catch {
    // The server may be restarting. The next check is soon enough.
  }
}

if (globalThis.document?.documentElement.dataset.shared !== undefined) setInterval(checkNetwork, CHECK_NETWORK_MS);

/** Return the path of this page. */
export function currentPath() {
  return addresses.current();
}

/** Return the site's own path, with a slash at both ends. */
function root() {
  return document.documentElement.dataset.site ?? "/";
}
