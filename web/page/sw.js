// The service worker. It caches the page's files so that the app works offline once it has been loaded.
//
// The cache is named after the hash of all the files, and every file except the page itself is requested with that hash, so
// versions never mix. The page itself is fetched from the network when possible, so updates arrive immediately.
'use strict';

const VERSION = '{{hash}}';
const FILES = ['./', ...'{{files}}'.split(' ')];
// Other copies of the app may be hosted on the same origin under different paths.
const OURS = `potholes ${self.registration.scope} `;
const CACHE = OURS + VERSION;
const PATIENCE_MS = 4000;

const isSource = (url) => url.startsWith(`${self.registration.scope}source-`) && url.endsWith(`.txt?v=${VERSION}`);

self.addEventListener('install', (event) => event.waitUntil((async () => {
  const cache = await caches.open(CACHE);
  // Versioned files can come from the HTTP cache, where the page has just put them.
  await cache.addAll(FILES.map((file) => new Request(file, { cache: file.includes('?v=') ? 'default' : 'reload' })));
  await self.skipWaiting();
})()));

self.addEventListener('activate', (event) => event.waitUntil((async () => {
  for (const name of await caches.keys()) {
    if (name.startsWith(OURS) && name !== CACHE) await caches.delete(name);
  }
  await self.clients.claim();
})()));

async function page(request) {
  const kept = () => caches.match('./', { cacheName: CACHE });
  const patience = new AbortController();
  const timer = setTimeout(() => patience.abort(), PATIENCE_MS);
  try {
    const response = await fetch(request, { signal: patience.signal });
    // Pass on the opaque redirect of a site that has moved, so that the browser follows it.
    return response.ok || response.type === 'opaqueredirect' ? response : (await kept()) ?? response;
  } catch (error) {
    const copy = await kept();
    if (copy) return copy;
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

// A lab's source code is cached when it is first downloaded, unless the file is incomplete or is a proxy's error page.
async function source(request) {
  const cache = await caches.open(CACHE);
  const cached = await cache.match(request);
  if (cached) return cached;
  const response = await fetch(request);
  const isComplete = response.ok && (await response.clone().text()).endsWith('\fend\n');
  // If the storage is full, the page still gets the file.
  if (isComplete) await cache.put(request, response.clone()).catch(() => {});
  return response;
}

self.addEventListener('fetch', (event) => {
  const { request } = event;
  if (request.method !== 'GET' || !request.url.startsWith(self.registration.scope)) return;
  // The manual is not cached, and the app's page could not stand in for it.
  if (request.url.startsWith(`${self.registration.scope}manual/`)) return;
  if (request.mode === 'navigate') event.respondWith(page(request));
  else if (isSource(request.url)) event.respondWith(source(request));
  else event.respondWith((async () => (await caches.match(request, { cacheName: CACHE })) ?? fetch(request))());
});
