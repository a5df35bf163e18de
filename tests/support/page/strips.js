/** The strips of a page. */
import { until } from "./page.js";

/** Wait until a page has loaded its strips, and give them the width that a layout would. @param {import("./page.js").Page} page */
export async function widenStrips({ app }, width = 1200) {
  const strips = await until(() => app.parts.find((/** @type {any} */ part) => part.drawStrips));
  strips.width = width;
  app.redraw();
}
