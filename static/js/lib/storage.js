/**
 * Store the user's choices and progress in this browser: permanently or, with `session`, until the tab closes. If the
 * browser blocks storage, they last as long as the page.
 *
 * @typedef {{ id: string, title: string, opened_ms?: number }} RecentRoom
 */
/** What the user wanted to do before signing in. Stored until the tab closes. */
export const AFTER_SIGN_IN = "quorumscope.after_sign_in";
/** The classes that this browser is signed in to (sign_ins.js). */
export const CLASSES = "quorumscope.classes";
export const PROGRESS = "quorumscope.progress";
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

/** Delete all entries whose names start like this. @param {string} prefix */
export function clearStored(prefix, session = false) {
  try {
    for (const name of Object.keys(storage(session))) if (name.startsWith(prefix)) storage(session).removeItem(name);
  } catch {
    // Storage is blocked, so it has nothing.
  }
}

/** In a learning platform, the page around this one is its storage (lti/frame_page.js). */
export const platformFrame = /** @type {any} */ (globalThis.frameElement)?.platformFrame;

/** Throws if the browser blocks it. @returns {Storage} */
export function storage(session = false) {
  if (platformFrame) return session ? platformFrame.session : platformFrame.local;
  return session ? sessionStorage : localStorage;
}

const NAME = "quorumscope.rooms";
const ROOMS_MAX = 30;
const ID = /^[\w-]{1,32}$/;

/** Return the rooms outside of classes that this browser has opened, the newest first. @returns {RecentRoom[]} */
export function recentRooms() {
  return readList(NAME).filter((room) => ID.test(room?.id ?? "") && typeof room.title === "string");
}

/** Add the room that's open now. @param {RecentRoom} room */
export function addRecentRoom({ id, title, opened_ms }) {
  const others = recentRooms().filter((room) => room.id !== id);
  writeStored(NAME, JSON.stringify([{ id, title, opened_ms }, ...others].slice(0, ROOMS_MAX)));
}

/** Change a room's title, if it's in the list. @param {string} id @param {string} title */
export function renameRecentRoom(id, title) {
  const rooms = recentRooms();
  const room = rooms.find((candidate) => candidate.id === id);
  if (!room || room.title === title) return;
  room.title = title;
  writeStored(NAME, JSON.stringify(rooms));
}
