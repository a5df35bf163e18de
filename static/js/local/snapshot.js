/** Python's memory after its imports. Pages start from it in about half the time. */

const CACHE = "quorumscope.snapshot";

/** A site has one snapshot, so a new version replaces the old one. @param {string} runtime */
const keyOf = (runtime) => new URL("../snapshot", runtime);
/** Python remembers which features the browser has. @param {string} runtime */
const versionOf = (runtime) => `${runtime} ${navigator.userAgent}`;
/** @param {BufferSource} bytes */
const checksum = async (bytes) => new Uint32Array(await crypto.subtle.digest("SHA-256", bytes)).join();

/** Return the stored snapshot, if it fits. @param {string} runtime */
export async function findSnapshot(runtime) {
  try {
    const stored = await caches.match(keyOf(runtime), { cacheName: CACHE });
    return stored?.headers.get("ETag") === versionOf(runtime) ? stored : null;
  } catch {
    // Browsers only have this cache with HTTPS or on localhost.
    return null;
  }
}

/** Return a snapshot's content, or fail if it's damaged. Running that could crash the tab. @param {Response} stored */
export async function readSnapshot(stored) {
  const snapshot = await stored.arrayBuffer();
  if ((await checksum(snapshot)) !== stored.headers.get("Checksum")) throw new Error("the snapshot is damaged");
  return snapshot;
}

/** @param {string} runtime @param {Uint8Array<ArrayBuffer>} snapshot */
export async function saveSnapshot(runtime, snapshot) {
  const cache = await caches.open(CACHE);
  const headers = { ETag: versionOf(runtime), Checksum: await checksum(snapshot) };
  await cache.put(keyOf(runtime), new Response(snapshot, { headers }));
}

/** @param {string} runtime */
export async function deleteSnapshot(runtime) {
  const cache = await caches.open(CACHE);
  await cache.delete(keyOf(runtime));
}
