/** A standalone page with the console. It's a separate bundle, so that other saved runs stay small. */
import { RoomConsole } from "../console/room_console.js";
import { app } from "./standalone_page.js";

app.add(new RoomConsole(app));
