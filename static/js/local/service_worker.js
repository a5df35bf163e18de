/**
 * Keep a site without a server in the browser, so that it works offline. The build puts `site` in front of this script.
 *
 * A new version takes over once it's complete. Tabs that are already open still need their version's scripts, so
 * older caches stay until these tabs are gone.
 */
const worker = /** @type {any} */ (self);
/**
 * `folders` have a hash of their content in their name. `files` has the language of each path, or "" if all need it.
 * @type {{ version: string, folders: string[], files: Record<string, string> }}
 */
const { version, folders, files } = worker.site;
/** The languages that the reader has saved. */
const languages = (new URL(worker.location.href).searchParams.get("languages") ?? "en").split(",");
const paths = Object.keys(files).filter((path) => ["", ...languages].includes(files[path] ?? ""));
/** @type {string} */
const scope = worker.registration.scope;
const PREFIX = `quorumscope ${scope} `;
const CACHE = PREFIX + version;
/** The caches and tabs that existed when this version took over. */
const HANDOVER = `${scope}handover`;
const VERSIONED = /^(static|python|words)\/[0-9a-f]{12}\//;
/** Leave some connections for the page. */
const DOWNLOADS = 3;

worker.oninstall = (/** @type {any} */ event) => event.waitUntil(install());
worker.onactivate = (/** @type {any} */ event) => event.waitUntil(takeOver());
worker.onfetch = (/** @type {any} */ event) => {
  const { request } = event;
  if (request.method !== "GET" || !request.url.startsWith(scope)) return;
  const path = request.url.slice(scope.length).replace(/(index\.html)?([?#].*)?$/, "");
  const answerFrom = (/** @type {string=} */ cacheName) =>
    event.respondWith(
      caches.match(scope + path, { cacheName, ignoreVary: true }).then((response) => response ?? fetch(request)),
    );
  if (VERSIONED.test(path)) answerFrom(undefined);
  else if (paths.includes(path)) answerFrom(CACHE);
  else if (paths.includes(`${path}/`))
    event.respondWith(Response.redirect(`${scope}${path}/${new URL(request.url).search}`));
  else if (path === "") event.respondWith(fetch(request).catch(() => Response.redirect(`${scope}${languages[0]}/`)));
  if (request.mode === "navigate") event.waitUntil(deleteOlder());
};

async function install() {
  await store();
  await worker.skipWaiting();
}

/** Download the files. After a failure, the next visit continues with those that are missing. */
async function store() {
  const cache = await caches.open(CACHE);
  const left = [...paths];
  const work = async () => {
    for (let path = left.pop(); path !== undefined; path = left.pop()) {
      if (!(await cache.match(scope + path))) await cache.put(scope + path, await load(path));
    }
  };
  await Promise.all(Array.from({ length: DOWNLOADS }, work));
}

/** @param {string} path */
async function load(path) {
  const url = scope + path;
  const response = VERSIONED.test(path)
    ? ((await caches.match(url)) ?? (await fetch(url, { cache: "force-cache" })))
    : await fetch(url, { cache: "reload" });
  // During an upload, the host may still have pages of another version. Those of the docs don't name theirs.
  const page = path.includes(".") || path.startsWith("docs/") ? null : await response.clone().text();
  const isOutdated = page !== null && !folders.every((folder) => page.includes(folder));
  if (!response.ok || response.redirected || isOutdated) throw new Error(`${url} is missing or out of date`);
  return response;
}

async function takeOver() {
  await worker.clients.claim();
  const older = (await caches.keys()).filter((name) => name.startsWith(PREFIX) && name !== CACHE);
  const cache = await caches.open(CACHE);
  await cache.put(HANDOVER, new Response(JSON.stringify({ older, tabs: await openTabs() })));
}

/** Delete the caches of older versions, once all tabs from before the handover are closed. */
async function deleteOlder() {
  const response = await caches.match(HANDOVER, { cacheName: CACHE });
  const handover = await response?.json();
  // The version that's being installed may be an older one again.
  if (!handover || worker.registration.installing) return;
  const tabs = await openTabs();
  if (tabs.some((tab) => handover.tabs.includes(tab))) return;

  await Promise.all(handover.older.map((/** @type {string} */ name) => caches.delete(name)));
  const cache = await caches.open(CACHE);
  await cache.delete(HANDOVER);
}

/** @returns {Promise<string[]>} */
async function openTabs() {
  return (await worker.clients.matchAll()).map((/** @type {{ id: string }} */ { id }) => id);
}
