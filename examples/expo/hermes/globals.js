// What the client and its tests use, and Hermes 0.12 lacks. A phone has the built-ins, and `platform` for cryptography.
import 'core-js/es/array/at';
import 'core-js/es/array/find-last';
import 'core-js/es/array/find-last-index';
import 'core-js/es/array/with';
import 'core-js/es/object/has-own';
import 'core-js/es/typed-array/at';
import { gcm } from '@noble/ciphers/aes.js';
import { sha256 } from '@noble/hashes/sha2.js';
import structuredClone from '@ungap/structured-clone';
import { AbortController } from 'abort-controller/dist/abort-controller';
// biome-ignore lint/style/useNodejsImportProtocol: this is the npm package
import { Buffer } from 'buffer';

const { toString: bufferToString } = Buffer.prototype;
Buffer.prototype.toString = function (encoding, ...range) {
  if (encoding !== 'base64url') return bufferToString.call(this, encoding, ...range);
  return this.toString('base64').replace(/\+/g, '-').replace(/\//g, '_').replace(/=/g, '');
};

// The polyfill of core-js would replace the engine's promises.
Promise.allSettled = (all) =>
  Promise.all(
    all.map((it) =>
      Promise.resolve(it).then(
        (value) => ({ status: 'fulfilled', value }),
        (reason) => ({ status: 'rejected', reason }),
      ),
    ),
  );

Object.assign(globalThis, {
  AbortController,
  Buffer,
  structuredClone,
  console: { assert() {}, error: print },
  performance: { now: () => Date.now() },
  atob: (text) => Buffer.from(text, 'base64').toString('latin1'),
  btoa: (text) => Buffer.from(text, 'latin1').toString('base64'),
  TextEncoder: class {
    encode(text) {
      const { buffer, byteOffset, length } = Buffer.from(text);
      return new Uint8Array(buffer, byteOffset, length);
    }
  },
  TextDecoder: class {
    decode = (bytes) => Buffer.from(bytes).toString();
  },
  WeakRef: class {
    constructor(target) {
      this.deref = () => target;
    }
  },
  Headers: function Headers(entries) {
    return new Map(entries instanceof Map ? entries : Object.entries(entries));
  },
  DOMException: function DOMException(message, name) {
    return Object.assign(new Error(message), { name });
  },
  URL: function URL(path) {
    return { path };
  },
  crypto: {
    // Nonces of test vectors need no secrecy.
    getRandomValues: (array) => array.map(() => Math.random() * 65536),
    subtle: {
      digest: async (_, bytes) => sha256(bytes),
      importKey: async (_, bytes) => new Uint8Array(bytes),
      encrypt: async ({ iv, additionalData }, key, bytes) => gcm(key, iv, additionalData).encrypt(bytes),
      decrypt: async ({ iv, additionalData }, key, bytes) => gcm(key, iv, additionalData).decrypt(bytes),
    },
  },
});
