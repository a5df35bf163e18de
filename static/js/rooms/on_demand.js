/**
 * Parts that only some runs need.
 *
 * @import { App, Part, View } from "../app.js"
 *
 * @typedef {object} OnDemand a part that's loaded when the page first shows something that needs it
 * @property {(view: View, app: App) => boolean} isNeeded
 * @property {() => Promise<new (app: App) => Part>} load
 * @property {string} [styles] the name of its style sheet
 */
import { loadStyles } from "../lib/styles.js";
import { loadSituations } from "../model/side_caption.js";

/** @type {OnDemand} */
export const CONSOLE = {
  isNeeded: ({ scene }) => scene.session !== null,
  load: async () => (await import("../console/room_console.js")).RoomConsole,
  styles: "console",
};

/** @type {OnDemand} */
export const STRIPS = {
  isNeeded: ({ scene, other }) => Boolean(scene.strip ?? other?.scene.strip),
  load: async () => {
    const [{ Strips }] = await Promise.all([import("./time/strips.js"), loadSituations()]);
    return Strips;
  },
  styles: "strip",
};

/**
 * Return a placeholder that loads a part once a view needs it.
 *  @param {App} app  @param {OnDemand} part  @returns {Part}
 */
export function onFirstView(app, { isNeeded, load, styles }) {
  let isLoading = false;
  return {
    everyMs: 0,
    draw(view) {
      if (isLoading || !isNeeded(view, app)) return;
      isLoading = true;
      void Promise.all([load(), styles && loadStyles(styles)]).then(([Loaded]) => app.add(new Loaded(app)));
    },
  };
}
