/** Style sheets for parts that are loaded later. */

/** @type {Record<string, Promise<unknown>>} */
const sheets = {};

/**
 * Add a sheet from static/css once, and wait until it has loaded or failed.
 * @param {string} name
 * @returns {Promise<unknown>}
 */
export function loadStyles(name) {
  sheets[name] ??= addSheet(name);
  return sheets[name];
}

/** @param {string} name */
function addSheet(name) {
  // A standalone page comes with all of them.
  if (document.getElementById("all-styles")) return Promise.resolve();
  const link = document.createElement("link");
  link.rel = "stylesheet";
  link.href = new URL(`../../css/${name}.css`, import.meta.url).href;
  // The next call tries again.
  link.addEventListener("error", () => delete sheets[name]);
  return new Promise((resolve) => {
    for (const event of ["load", "error"]) link.addEventListener(event, resolve);
    document.head.append(link);
  });
}
