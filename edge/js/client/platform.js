/** @import { Options, Platform } from './types.js' */

/** @param {BlobPart} data @param {GenericTransformStream} transform */
const piped = async (data, transform) =>
  new Uint8Array(await new Response(new Blob([data]).stream().pipeThrough(transform)).arrayBuffer());

/** The platform of browsers and Node.js. @type {Platform} */
export const WEB = {
  getRandomValues: (array) => crypto.getRandomValues(array),
  sha256: async (bytes) => new Uint8Array(await crypto.subtle.digest('SHA-256', bytes)),
  aesGcm: async (key) => cipherOf(await crypto.subtle.importKey('raw', key, 'AES-GCM', false, ['encrypt', 'decrypt'])),
  gzip: (bytes) => piped(bytes, new CompressionStream('gzip')),
  gunzip: (bytes) => piped(bytes, new DecompressionStream('gzip')),
};

/** @param {CryptoKey} key @returns {Awaited<ReturnType<Platform['aesGcm']>>} */
export const cipherOf = (key) => ({
  encrypt: async (iv, bytes, additionalData) =>
    new Uint8Array(await crypto.subtle.encrypt({ name: 'AES-GCM', iv, additionalData }, key, bytes)),
  decrypt: async (iv, bytes, additionalData) =>
    new Uint8Array(await crypto.subtle.decrypt({ name: 'AES-GCM', iv, additionalData }, key, bytes)),
});

/** @param {Pick<Options, 'platform'>} options */
export const platformOf = ({ platform = WEB }) => platform;

/** Returns an `AbortController` whose signal has `reason` and `throwIfAborted`, which React Native's lacks. @returns {AbortController} */
export function newAborter() {
  const controller = new AbortController();
  const { signal } = controller;
  if (/** @type {Partial<AbortSignal>} */ (signal).throwIfAborted) return controller;
  signal.throwIfAborted = () => {
    if (signal.aborted) throw signal.reason;
  };
  return {
    signal,
    abort(reason = abortError()) {
      if (!signal.aborted) Object.defineProperty(signal, 'reason', { value: reason });
      controller.abort();
    },
  };
}

export const abortError = () => Object.assign(new Error('the operation was aborted'), { name: 'AbortError' });
