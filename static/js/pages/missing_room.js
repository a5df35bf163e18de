/** The page for a room that the server doesn't have. This browser may have created it offline. */
import { sendLogs, unsentLogs } from "../failover/unsent.js";
import { currentPath } from "../lib/urls.js";

const { rooms } = await sendLogs(unsentLogs());
if (rooms.has(currentPath().replace("r/", ""))) location.reload();
