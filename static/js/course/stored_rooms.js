/**
 * The rooms and recordings in this browser, as a part of the file with a learner's progress.
 *
 * @import { ListedSandbox } from "../learner/work_records.js"
 * @typedef {{ row: { id: string, root?: string | null }, entries: unknown[] }} SavedRoom Python checks the rest
 */
import { damaged, importWork } from "../learner/work_file.js";
import { resultOf, transaction } from "../local/database.js";

const ID = /^[\w-]{1,32}$/;
/** A room's ID has 12 characters. That of a copy continues with a dash and its number. */
const COPY = /^(.{12})(-\d+)+$/;

export async function exportRooms() {
  const records = await transaction((store) => resultOf(store.getAll()));
  return records.map(({ json }) => JSON.parse(json));
}

/** Return a file's rooms, or throw a FileError if one is damaged. @param {unknown[]} rooms */
export function checkRooms(rooms) {
  if (!rooms.every(isRoom)) throw damaged("rooms");
  return /** @type {SavedRoom[]} */ (rooms);
}

/**
 * Add the rooms of a file, and list its sandboxes. If a room was continued in both places, the file's run becomes
 * another sandbox. Return how many rooms are new or longer.
 * @param {SavedRoom[]} rooms @param {Map<string, ListedSandbox>} sandboxes
 */
export async function importRooms(rooms, sandboxes) {
  /** The file's sandboxes, by the IDs that they have here. */
  const listed = new Map();
  let count = 0;
  await transaction(async (store) => {
    for (const room of rooms) {
      const { id, isChanged } = await storeRoom(store, room);
      if (isChanged) count += 1;
      if (sandboxes.has(room.row.id)) listed.set(id, sandboxes.get(room.row.id));
    }
  });
  importWork(new Map([["sandboxes", listed]]));
  return count;
}

/**
 * Store a room, unless the database already has all of its log. If a different run has its ID, the room is renamed to
 * ID-2, ID-3, and so on. The other device numbers its copies differently, so all of them are compared.
 * @param {IDBObjectStore} store @param {SavedRoom} room
 */
async function storeRoom(store, room) {
  const original = room.row.id.replace(COPY, "$1");
  const records = await resultOf(store.getAll(IDBKeyRange.bound(original, `${original}-:`)));
  /** @type {SavedRoom[]} */
  const copies = records.map(({ json }) => JSON.parse(json));
  const complete = copies.find((copy) => continues(copy, room));
  if (complete) return { id: complete.row.id, isChanged: false };

  const shorter = copies.find((copy) => continues(room, copy));
  const id = shorter?.row.id ?? freeId(room.row.id, original, copies);
  store.put({ id, tree: room.row.root ?? id, json: JSON.stringify({ ...room, row: { ...room.row, id } }) });
  return { id, isChanged: true };
}

/** @param {string} wanted @param {string} original @param {SavedRoom[]} copies */
function freeId(wanted, original, copies) {
  let id = wanted;
  for (let number = 2; copies.some(({ row }) => row.id === id); number += 1) id = `${original}-${number}`;
  return id;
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
