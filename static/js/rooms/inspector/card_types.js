/**
 * The types that the inspector shares with the parts of its card.
 *
 * @import { App } from "../../app.js"
 * @import { ClientControls } from "./clients.js"
 *
 * @typedef {object} CardInput what the user is doing with a thing
 * @property {string} [explained] the disabled button whose explanation they're reading
 * @property {string} [way] the direction of a link that its sliders apply to
 * @property {{ fault: string, percent: string }} [slider] the one that they're moving
 * @property {string} [key] what they have typed as a client's key
 * @property {Record<string, string>} [options] what they have chosen for a client's operation
 *
 * @typedef {object} InspectorCard what the details need of the inspector
 * @property {App} app
 * @property {ClientControls} clients
 * @property {Set<string>} open the names of the expanded sections
 * @property {CardInput} input
 * @property {() => void} redraw
 * @property {() => void} close
 * @property {() => Promise<void>} enter moves the focus into the card
 */
export {};
