/**
 * The types that the stage shares with its marks and its input.
 *
 * @import { Scene } from "../model/scene.js"
 * @import { Kind, Selection } from "../model/selection.js"
 * @import { Timeline } from "../model/timeline.js"
 * @import { Layout, Point } from "./geometry.js"
 * @import { Selection as Drawn } from "d3-selection"
 *
 * @typedef {{ scene: Scene, timeline: Timeline, at_us: number, isMoving: boolean, selection: Selection }} Shown
 *   what the stage shows
 * @typedef {Shown & { layout: Layout, places: Places, isSmall: boolean, canExplain: boolean }} Picture
 *
 * @typedef {Drawn<SVGGElement, unknown, null, undefined>} Layer
 * @typedef {(layer: Layer, picture: Picture) => void} Mark draws into its layer, or updates what's there
 *
 * @typedef {{ point: Point, radius: number, colorIndex: number | null, inward: number }} Place radius: from its center
 *   to its edge; colorIndex: a client's color, 0 or 1; null: a node; inward: 1 if the middle of the stage is to its
 *   right, otherwise -1
 * @typedef {Map<string, Place>} Places by the name of the node or client
 *
 * @typedef {object} Handlers what happens on input
 * @property {(kind: Kind, id: string) => void} [onSelect] a thing was clicked, or selected with the keyboard
 * @property {() => void} [onNothing] a click outside of everything
 * @property {(kind: Kind, id: string, at: Point) => void} [onMenu] the user opens a thing's menu, at a point of the
 *   window
 * @property {(groups: [string[], string[]]) => void} [onStroke] the user drew a line across the ring, with these groups
 *   on its sides; missing: there are no lines
 * @property {() => void} [onResize]
 * @property {(operation: string) => void} [onWhy] the user asks why a read was stale; missing: the page can't explain
 *   it
 */
export {};
