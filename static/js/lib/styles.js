/** Style sheets for parts that are loaded later. */

/**
 * Add a sheet from static/css, and wait until it has loaded or failed.
 * @param {string} name
 * @returns {Promise<unknown>}
 */
export function loadStyles(name) {
  // A standalone page comes with all of them.
  if (document.getElementById("all-styles")) return Promise.resolve();
  const link = document.createElement("link");
  link.rel = "stylesheet";
  link.href = new URL(`../../css/${name}.css`, import.meta.url).href;
  return new Promise((resolve) => {
    for (const event of ["load", "error"]) link.addEventListener(event, resolve);
    document.head.append(link);
  });
}
