/**
 * The rooms and recordings in this browser, as a part of the file with a learner's progress.
 *
 * @typedef {{ row: { id: string, root?: string | null }, entries: unknown[] }} SavedRoom Python checks the rest
 */
import { addRecentRoom, recentRooms } from "../lib/storage.js";
import { resultOf, transaction } from "./database.js";

const ID = /^[\w-]{1,32}$/;

/** Return all rooms, and the list of sandboxes. */
export async function exportRooms() {
  const records = await transaction((store) => resultOf(store.getAll()));
  return { rooms: records.map(({ json }) => JSON.parse(json)), sandboxes: recentRooms() };
}

/**
 * Add the rooms of a file. If a room was continued in both places, the file's run becomes another sandbox.
 * @param {any} file what `exportRooms` returned
 * @returns {Promise<number | null>} how many rooms are new or longer; null: the file is invalid, and nothing has
 *   changed
 */
export async function importRooms({ rooms = [], sandboxes = [] }) {
  if (!Array.isArray(rooms) || !rooms.every(isRoom) || !Array.isArray(sandboxes)) return null;
  /** The ID of each added room, by its ID in the file. @type {Map<string, string>} */
  const added = new Map();
  await transaction(async (store) => {
    for (const room of /** @type {SavedRoom[]} */ (rooms)) {
      const idInFile = room.row.id;
      const storedId = await storeRoom(store, room);
      if (storedId) added.set(idInFile, storedId);
    }
  });
  for (const sandbox of sandboxes.toReversed()) {
    const id = added.get(sandbox?.id);
    if (id) addRecentRoom({ id, title: String(sandbox.title), opened_ms: Number(sandbox.opened_ms) });
  }
  return added.size;
}

/**
 * Store a room, and return its ID; null: the database already has all of its log. If a different run has its ID, the
 * room is renamed to ID-2, ID-3, and so on.
 * @param {IDBObjectStore} store @param {SavedRoom} room
 */
async function storeRoom(store, room) {
  const { row } = room;
  const idPrefix = row.id.slice(0, 24);
  for (let copy = 2; ; copy += 1) {
    const record = await resultOf(store.get(row.id));
    const existing = record && JSON.parse(record.json);
    if (existing && continues(existing, room)) return null;
    if (!existing || continues(room, existing)) {
      store.put({ id: row.id, tree: row.root ?? row.id, json: JSON.stringify(room) });
      return row.id;
    }
    row.id = `${idPrefix}-${copy}`;
  }
}

/** Whether a room's log begins with all of another one's. @param {SavedRoom} room @param {SavedRoom} earlier */
function continues(room, earlier) {
  return JSON.stringify(room.entries.slice(0, earlier.entries.length)) === JSON.stringify(earlier.entries);
}

/** @param {any} room */
function isRoom(room) {
  const { id, root } = room?.row ?? {};
  const isId = (/** @type {unknown} */ value) => typeof value === "string" && ID.test(value);
  return isId(id) && isId(root ?? id) && Array.isArray(room.entries);
}
