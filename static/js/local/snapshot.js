/**
 * Python's memory after its imports. Pages start from it several times as fast.
 *
 * It's in IndexedDB, because browsers only offer Cache Storage with HTTPS. It has its own database, so that it never
 * delays the rooms.
 *
 * @import { Snapshot } from "./loader.js"
 * @typedef {Snapshot & { files?: Record<string, Blob> }} StoredSnapshot the lab also stores its runtime's files
 * @typedef {"rooms" | "lab"} SnapshotKind a site has one of each
 */
import { resultOf } from "./database.js";

const DATABASE = "quorumscope.snapshot";
const SNAPSHOTS = "snapshots";
/** If the database is blocked for this long, it's faster to start without it. */
const BLOCKED_MS = 2000;
const SCRIPTS = new URL("..", import.meta.url).href;

/** Several sites may share an origin. @param {string} runtime */
const siteOf = (runtime) => new URL("..", runtime).href;

/**
 * A snapshot only fits the runtime and the script that made it, whose URLs change with their content. Python also
 * remembers which features the browser has.
 * @param {string} runtime @param {SnapshotKind} kind
 */
const keyOf = (runtime, kind) => [siteOf(runtime), runtime, SCRIPTS, navigator.userAgent, kind];

/** @param {IDBTransactionMode} mode */
async function openStore(mode) {
  const request = indexedDB.open(DATABASE, 1);
  request.onupgradeneeded = () => request.result.createObjectStore(SNAPSHOTS);
  const database = await resultOf(request);
  const store = database.transaction(SNAPSHOTS, mode).objectStore(SNAPSHOTS);
  // This waits for the transaction.
  database.close();
  return store;
}

/**
 * Return true if there's a snapshot that fits, and it can be read now.
 * @param {string} runtime @param {SnapshotKind} kind @returns {Promise<boolean>}
 */
export function hasSnapshot(runtime, kind) {
  return new Promise((resolve) => {
    setTimeout(() => resolve(false), BLOCKED_MS);
    openStore("readonly")
      .then((store) => resultOf(store.count(keyOf(runtime, kind))))
      .then((count) => resolve(count > 0))
      .catch(() => resolve(false));
  });
}

/** @param {string} runtime @param {SnapshotKind} kind @returns {Promise<StoredSnapshot>} */
export async function readSnapshot(runtime, kind) {
  const store = await openStore("readonly");
  return resultOf(store.get(keyOf(runtime, kind)));
}

/**
 * Store a snapshot, and delete the site's outdated ones. Fails if the storage is full.
 * @param {string} runtime @param {SnapshotKind} kind @param {StoredSnapshot} snapshot
 */
export async function saveSnapshot(runtime, kind, snapshot) {
  const store = await openStore("readwrite");
  const site = siteOf(runtime);
  // Keys are sorted, and an array comes after all strings. So this deletes all but the two that fit.
  store.delete(IDBKeyRange.bound([site], keyOf(runtime, "lab"), false, true));
  const deletion = store.delete(IDBKeyRange.bound(keyOf(runtime, "rooms"), [site, []], true));
  // WebKit's private windows refuse blobs. If another request is pending then, the transaction never ends.
  if (snapshot.memory instanceof Blob) await resultOf(deletion);
  store.put(snapshot, keyOf(runtime, kind));
  // Now the browser can finish without this worker, which may be busy or frozen.
  store.transaction.commit();
  await new Promise((resolve, reject) => {
    store.transaction.oncomplete = resolve;
    store.transaction.onabort = () => reject(store.transaction.error);
  });
}
