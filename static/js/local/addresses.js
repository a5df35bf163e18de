/**
 * Addresses on a host of static files. Each page is a folder, and all rooms share one page, so `r/ID` becomes
 * `r/?id=ID`. The host ignores parameters, so the page reads them.
 */

const WITH_ID = /^(r|run|embed)\/([\w-]+)$/;

/**
 * @param {URL} home the home page in this language
 * @param {URL} root the home page in English
 * @returns {typeof import("../lib/urls.js").addresses}
 */
export function folderAddresses(home, root) {
  const pathOf = (/** @type {URL | Location} */ { pathname }) =>
    pathname.slice(home.pathname.length).replace(/\/?(index\.html)?$/, "");
  return {
    top: () => root.href,
    url(path) {
      const url = new URL(path, home);
      const [, page = pathOf(url), id] = pathOf(url).match(WITH_ID) ?? [];
      if (id) url.searchParams.set("id", id);
      if (page && !page.includes(".")) url.pathname = `${home.pathname}${page}/`;
      return url.href;
    },
    current() {
      const path = `${pathOf(location)}/${parameter("id") ?? ""}`;
      return WITH_ID.test(path) ? path : pathOf(location);
    },
  };
}

/**
 * Add the address's parameters to a page's data, and return it. Invalid ones are ignored.
 *  @param {any} boot  @param {string} path the page's
 */
export function readQuery(boot, path) {
  const [, page, id] = path.match(WITH_ID) ?? [];
  if (id) Object.assign(boot, page === "run" ? { run: id } : { room: id, run: null });
  boot.seed = integer("seed", Number.MAX_SAFE_INTEGER) ?? boot.seed;
  return boot;
}

/** @param {string} name */
function parameter(name) {
  return new URLSearchParams(location.search).get(name);
}

/** @param {string} name @param {number} max */
function integer(name, max) {
  const text = parameter(name) ?? "";
  return /^\d+$/.test(text) && Number(text) <= max ? Number(text) : null;
}
