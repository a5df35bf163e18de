/**
 * The site's URLs. The site may be below a path, such as https://school.example/quorumscope/. So scripts name pages and
 * files by their path from there, without a slash at the start: "join", `r/${room}`. The URL has the page's language.
 */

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

/** Return the path of this page. */
export function currentPath() {
  return addresses.current();
}

/** Return the site's own path, with a slash at both ends. */
function root() {
  return document.documentElement.dataset.site ?? "/";
}
