/** The address of a run that was shared. */
import { sharedUrlOf } from "./links.js";

/** @param {import("../wire.js").Shared} shared @param {string} query */
export function recordingUrl({ packed, run }, query) {
  return sharedUrlOf(packed ? `run?${query}#${packed}` : `run/${run}?${query}`);
}
