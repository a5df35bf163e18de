/** Unpack a standalone page (webapp/player/standalone.py). Compressed, it takes a third of the space in a notebook. */
import { fromBase64 } from "../lib/base64.js";
import { PlayerRemote } from "./remote.js";

// The slide may start, and its presenter may press a key, while the player is being unpacked.
const remote = new PlayerRemote();

const packed = new Blob([fromBase64(document.getElementById("packed")?.textContent ?? "")]);
const unpacked = new Response(packed.stream().pipeThrough(new DecompressionStream("gzip")));
const { body, styles, script, boot } = await unpacked.json();

document.body.innerHTML = body;
Object.assign(window, { quorumscopeBoot: { ...boot, remote } });
document.head.append(
  Object.assign(document.createElement("style"), { id: "all-styles", textContent: styles }),
  Object.assign(document.createElement("script"), { type: "module", textContent: script }),
);
