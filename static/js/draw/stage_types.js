/**
 * The types that the stage shares with its marks and its input.
 *
 * @import { Picture, Shown } from "../model/picture_types.js"
 * @import { Kind } from "../model/selection.js"
 * @import { Box, Point } from "./geometry.js"
 * @import { Line, Lines } from "./gossip_lines.js"
 * @import { Layout } from "./layout.js"
 * @import { Route } from "./routes.js"
 *
 * @typedef {object} Extras
 * @property {Picture} picture what to show
 * @property {Layout} layout where
 * @property {Lines} lines those of gossip
 * @property {Result[]} results what gossip has left on them
 * @property {Set<string>} cut the IDs of the links that are cut
 * @property {Map<string, Action[]>} actions the buttons of each client
 * @property {Map<string, NodeButtons | null>} nodeButtons what the nodes' labels on each client's card do
 * @property {string} editedKey the key that a click on a client lets the user change; "": it doesn't
 * @property {(node: string) => boolean} canPromote whether a button takes the place of its status
 * @property {(node: string) => boolean} hasSwitch whether it has a power switch, or a tool in its place
 * @property {(datacenter: string, nodes: string[]) => (() => void) | null} cutterOf
 * @property {boolean} canExplain whether a stale read has a “Why?” button
 * @property {boolean} inspectsNodes see Handlers
 * @property {boolean} isSmall a thumbnail
 * @property {boolean} isPicture whether its marks take no input
 *
 * @typedef {Shown & Extras} Drawing all that a mark may depend on
 * @typedef {(drawing: Drawing) => unknown} Mark returns the SVG template of its layer
 *
 * @typedef {object} Result what a gossip exchange or a transfer has left on its line
 * @property {string} id of its exchange or transfer
 * @property {string} [cause] that of its transfer
 * @property {Line} line
 * @property {Route} route
 * @property {string} link its direction, as `source>target`
 * @property {string} told the node that has learned something; "": none
 * @property {string} color
 * @property {string[]} wordings of its label, from long to short
 * @property {number} reach how far its line is solid, from 0 to 1
 * @property {Point} [cross] where a fault has stopped it
 * @property {{ box: Box, template: unknown }} [tag] its label, if there's room
 *
 * @typedef {{ name: string, wordings: string[], path?: string, color?: string }} Tag a small label; name: its CSS class; wordings: the
 *   first one that fits is drawn; path: its icon
 *
 * @typedef {object} Action a button on a client's card
 * @property {string} name its `data-do`
 * @property {string} label
 * @property {string} [shortLabel] for a narrow card
 * @property {string} [value] what it writes. It's shown after the label
 * @property {string} [level] its consistency level. It's shown below the label
 * @property {boolean} [isPrimary]
 * @property {boolean} [isDisabled]
 * @property {() => void} run
 *
 * @typedef {object} NodeButtons the nodes' labels on a client's card, as buttons
 * @property {(node: string) => string} describe says what one does
 * @property {(node: string) => void} run
 * @property {string | null} [chosen] if they're a choice, the node that's chosen; null: none is
 *
 * @typedef {object} Tool a button in the place of a node's switch
 * @property {string} label one short word
 * @property {string} description its name for screen readers. It includes the label and the node
 * @property {() => void} run
 *
 * @typedef {object} Handlers what happens on input
 * @property {(kind: Kind, id: string) => void} [onSelect] a thing was clicked, or selected with the keyboard
 * @property {() => void} [onNothing] a click outside of everything
 * @property {(groups: [string[], string[]]) => void} [onStroke] the user drew a line across the stage, with these groups
 *   on its sides; missing: there are no lines
 * @property {(client: string) => Action[]} [actionsOf] returns the buttons on a client's card
 * @property {(client: string) => NodeButtons | null} [nodeButtonsOf]
 * @property {() => string} [editedKey] see Extras
 * @property {(node: string) => (() => void) | null} [switchOf] returns what a node's power switch does; null: it has none
 * @property {(node: string) => Tool | null} [toolOf] returns what a node has instead of that switch
 * @property {() => boolean} [inspectsNodes] whether a click on a node selects it. Otherwise, it presses its switch or tool
 * @property {(node: string) => (() => void) | null} [promoterOf] returns what its button “Promote” does; null: it has none
 * @property {(datacenter: string, nodes: string[]) => (() => void) | null} [cutterOf] returns what a click on a data center's label does
 * @property {() => void} [onResize]
 * @property {(operation: string) => void} [onWhy] the user asks about a result; missing: the page can't explain it
 */
export {};
