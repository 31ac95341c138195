// Lets the page load while its node is stopped. Each visit that reaches the node stores all files anew.
const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));
const CACHE = 'converge-notes';
const PATIENCE = 5000;
const REFERENCE = /(?:^(?:import .*|\}) from '|(?:href|src)=")(\.[^'"]+\.\w+)/gm;

// The client loads some of its modules with import(), so no link leads to them.
importScripts('../client/modules.js');
/** @type {string[]} */
const MODULES = Reflect.get(worker, 'convergeModules');

/** Set by a visit that did not reach the node, so that its other files do not wait as well. */
let isOffline = false;

/** Follows links and imports from the page, and stores nothing unless all files have come. */
async function storePage() {
  const { scope } = worker.registration;
  const urls = new Set([scope, ...MODULES.map((name) => new URL(`../client/${name}`, scope).href)]);
  const responses = new Map();
  for (const url of urls) {
    const response = await fetch(url);
    if (!response.ok) throw new Error(`${url} returned ${response.status}`);
    responses.set(url, response.clone());
    for (const [, path = ''] of (await response.text()).matchAll(REFERENCE)) urls.add(new URL(path, url).href);
  }
  const cache = await caches.open(CACHE);
  await Promise.all([...responses].map(([url, response]) => cache.put(url, response)));
}

/** @param {FetchEvent} event */
async function answer(event) {
  const { request } = event;
  const isVisit = request.mode === 'navigate';
  const stored = await caches.match(request, { cacheName: CACHE, ignoreVary: true, ignoreSearch: true });
  if (stored && isOffline && !isVisit) return stored;
  const fetched = fetch(request);
  /** @type {Response | undefined} */
  const fresh = await Promise.race([
    fetched.catch(() => undefined),
    new Promise((resolve) => setTimeout(resolve, PATIENCE)),
  ]);
  if (isVisit) isOffline = !fresh?.ok;
  if (isVisit && !isOffline) event.waitUntil(storePage().catch(() => {})); // the last complete copy stays
  return fresh?.ok ? fresh : (stored ?? fetched);
}

worker.addEventListener('install', (event) => event.waitUntil(storePage().then(() => worker.skipWaiting())));
worker.addEventListener('fetch', (event) => event.request.method === 'GET' && event.respondWith(answer(event)));
