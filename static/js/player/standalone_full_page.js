/** A standalone page with the console, the strip, and downloads. It's a separate bundle, so that notebooks stay small. */
import { RoomConsole } from "../console/room_console.js";
import { byId } from "../lib/dom.js";
import { ImageDownloads } from "../rooms/image_downloads.js";
import { app } from "./standalone_page.js";

app.add(new RoomConsole(app));
const box = byId("downloads");
const downloads = new ImageDownloads(app, box);
box.addEventListener("toggle", () => downloads.cancel());
