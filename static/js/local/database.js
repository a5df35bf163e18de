/**
 * Rooms and recordings in the browser's database.
 *
 * @typedef {{ id: string, tree: string, json: string }} RoomRecord `tree` is the root of the room's branch tree, and
 *   `json` is a SavedRoom (webapp/static_site/browser/memory_logs.py)
 */
const ROOMS = "rooms";

/** @type {Promise<IDBDatabase> | undefined} */
let opened;

function open() {
  const request = indexedDB.open("quorumscope", 1);
  request.onupgradeneeded = () =>
    request.result.createObjectStore(ROOMS, { keyPath: "id" }).createIndex("tree", "tree");
  return resultOf(request);
}

/**
 * Do some work while no other tab can use the rooms, and wait until it's saved.
 * @template T
 * @param {(store: IDBObjectStore) => Promise<T>} work it may only wait for the store
 */
export async function transaction(work) {
  opened ??= open();
  const database = await opened;
  // Don't block a newer version in another tab.
  database.onversionchange = () => database.close();
  const current = database.transaction(ROOMS, "readwrite");
  const saved = new Promise((resolve, reject) => {
    current.oncomplete = resolve;
    current.onabort = () => reject(current.error);
  });
  const [result] = await Promise.all([work(current.objectStore(ROOMS)), saved]);
  return result;
}

/**
 * Return all rooms in the branch trees of some rooms.
 * @param {IDBObjectStore} store
 * @param {string[]} ids
 * @returns {Promise<RoomRecord[]>}
 */
export async function treesOf(store, ids) {
  const rooms = await Promise.all(ids.map((id) => resultOf(store.get(id))));
  const trees = new Set(rooms.flatMap((room) => room?.tree ?? []));
  const roomsByTree = await Promise.all([...trees].map((tree) => resultOf(store.index("tree").getAll(tree))));
  return roomsByTree.flat();
}

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
export function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}
