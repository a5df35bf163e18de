/**
 * Store the user's choices in this browser: permanently or, with `session`, until the tab closes. If the browser blocks
 * storage, they last as long as the page. What a learner earns or writes goes through learner/work.js.
 *
 * @typedef {{ id: string, title: string, opened_ms?: number }} RecentRoom
 */
/** What the user wanted to do before signing in. Stored until the tab closes. */
export const AFTER_SIGN_IN = "quorumscope.after_sign_in";
/** The classes that this browser is signed in to (sign_ins.js). */
export const CLASSES = "quorumscope.classes";
export const PROGRESS = "quorumscope.progress";
export const ROOMS = "quorumscope.rooms";
/** Stores the ID of the account that's signed in. */
export const EXPECTED_ACCOUNT = "quorumscope.expected-account";

/** @param {string} name @param {boolean} [session] @returns {string | null} */
export function readStored(name, session = false) {
  try {
    return storage(session).getItem(name);
  } catch {
    return null;
  }
}

/** Return stored JSON; null: it's missing or damaged. @param {string} name @returns {any} */
export function readJson(name, session = false) {
  try {
    return JSON.parse(readStored(name, session) ?? "null");
  } catch {
    return null;
  }
}

/** Return a stored list, or an empty one if it's missing or damaged. @param {string} name @returns {any[]} */
export function readList(name) {
  const stored = readJson(name);
  return Array.isArray(stored) ? stored : [];
}

/** @param {string} name @param {string | null} text null: delete the entry @param {boolean} [session] */
export function writeStored(name, text, session = false) {
  try {
    if (text === null) storage(session).removeItem(name);
    else storage(session).setItem(name, text);
  } catch {
    // Storage is blocked, so this lasts only as long as the page.
  }
}

/** Return the names of all entries that start like this. @param {string} prefix @returns {string[]} */
export function storedNames(prefix, session = false) {
  try {
    const names = platformFrame ? storage(session).names() : Object.keys(storage(session));
    return names.filter((/** @type {string} */ name) => name.startsWith(prefix));
  } catch {
    return [];
  }
}

/** Delete all entries whose names start like this. @param {string} prefix */
export function clearStored(prefix, session = false) {
  for (const name of storedNames(prefix, session)) writeStored(name, null, session);
}

/** In a learning platform, the page around this one is its storage (lti/frame_page.js). */
export const platformFrame = /** @type {any} */ (globalThis.frameElement)?.platformFrame;

/** Throws if the browser blocks it. @returns {Storage} */
function storage(session = false) {
  if (platformFrame) return session ? platformFrame.session : platformFrame.local;
  return session ? sessionStorage : localStorage;
}

const ID = /^[\w-]{1,32}$/;

/** Return the rooms outside of classes that this browser has opened, the newest first. @returns {RecentRoom[]} */
export function recentRooms() {
  return readList(ROOMS).filter((room) => ID.test(room?.id ?? "") && typeof room.title === "string");
}

/** Add the room that's open now. None ever leaves the list, which may be the only way to it. @param {RecentRoom} room */
export function addRecentRoom({ id, title, opened_ms }) {
  const others = recentRooms().filter((room) => room.id !== id);
  writeStored(ROOMS, JSON.stringify([{ id, title, opened_ms }, ...others]));
}

/** Change a room's title, if it's in the list. @param {string} id @param {string} title */
export function renameRecentRoom(id, title) {
  const rooms = recentRooms();
  const room = rooms.find((candidate) => candidate.id === id);
  if (!room || room.title === title) return;
  room.title = title;
  writeStored(ROOMS, JSON.stringify(rooms));
}
