// Serves the application's files from a cache, so that it loads offline. The client stores the data.
// A new version takes over once the tabs of the old one are closed, so a page never mixes files of two versions.
declare const self: ServiceWorkerGlobalScope;
/** Defined by build.ts. */
declare const BUILD: { name: string; version: string; files: string[] };

const PREFIX = `${BUILD.name}-`;
const cacheName = PREFIX + BUILD.version;

async function install() {
  const cache = await caches.open(cacheName);
  await cache.addAll(BUILD.files.map((file) => new Request(file, { cache: 'reload' })));
}

async function activate() {
  const outdated = (await caches.keys()).filter((name) => name.startsWith(PREFIX) && name !== cacheName);
  await Promise.all(outdated.map((name) => caches.delete(name)));
  await self.clients.claim();
}

self.addEventListener('install', (event) => event.waitUntil(install()));
self.addEventListener('activate', (event) => event.waitUntil(activate()));
self.addEventListener('fetch', (event) => {
  const { origin, pathname } = new URL(event.request.url);
  const file = pathname === '/' ? '/index.html' : pathname;
  if (origin !== self.location.origin || !BUILD.files.includes(file)) return;
  event.respondWith(caches.match(file, { cacheName }).then((cached) => cached ?? fetch(event.request)));
});

export {};
