// Gives this process the globals of React Native on Android. Import it before the client.
/** @import { Json } from '../../client/types.js' */
import { createRequire } from 'node:module';

const real = { AbortController, FinalizationRegistry, fetch, WebSocket: /** @type {Json} */ (globalThis.WebSocket) };
const polyfill = createRequire(import.meta.url)('abort-controller');
const MISSING = 'crypto CryptoKey CompressionStream DecompressionStream BroadcastChannel navigator';

// Node.js loads its HTTP client on first use, which needs some of these.
new Response();
for (const name of MISSING.split(' ')) Reflect.deleteProperty(globalThis, name);
// That client also looks this one up for each new connection pool, so it stays visible to Node.js's own code.
Object.defineProperty(globalThis, 'FinalizationRegistry', {
  get: () => (new Error().stack?.split('\n')[2]?.includes('node:internal') ? real.FinalizationRegistry : undefined),
});

Object.assign(globalThis, {
  AbortController: polyfill.AbortController,
  AbortSignal: polyfill.AbortSignal,
  Blob: class {
    /** @param {unknown[]} parts */
    constructor(parts = []) {
      if (parts.some((part) => part instanceof ArrayBuffer || ArrayBuffer.isView(part)))
        throw new Error("Creating blobs from 'ArrayBuffer' and 'ArrayBufferView' are not supported");
    }
  },
  /** @param {string} url @param {RequestInit} request */
  fetch(url, request = {}) {
    const controller = new real.AbortController();
    if (request.signal?.aborted) controller.abort();
    request.signal?.addEventListener('abort', () => controller.abort());
    return withRealController(() => real.fetch(url, { ...request, signal: controller.signal }));
  },
  WebSocket: real.WebSocket && socketClass((url) => ({ Origin: new URL(url.replace(/^ws/, 'http')).origin })),
});

/** The HTTP client of Node.js makes a controller of the global class for each request. @template T @param {() => T} call */
function withRealController(call) {
  globalThis.AbortController = real.AbortController;
  try {
    return call();
  } finally {
    globalThis.AbortController = polyfill.AbortController;
  }
}

/** Returns a WebSocket class that sends additional headers. @param {(url: string) => object} headersOf @returns {Json} */
export function socketClass(headersOf) {
  return class extends real.WebSocket {
    /** @param {string} url @param {string[]} protocols */
    constructor(url, protocols) {
      super(url, { protocols, headers: headersOf(url) });
    }
  };
}
