// The parts of Expo's native modules and of React Native that `expo/index.js` imports, on Node.js.
/** @import { Json } from '../../client/types.js' */
import { createCipheriv, createDecipheriv, createHash, randomFillSync } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { DatabaseSync } from 'node:sqlite';
import { setImmediate } from 'node:timers/promises';

/** Emits `change` with a state of the application, and `network` with one of the network. */
export const phone = new EventEmitter().setMaxListeners(0);

/** @param {string} name @param {(event: Json) => void} listener */
function subscribe(name, listener) {
  phone.on(name, listener);
  return { remove: () => phone.off(name, listener) };
}

export const AppState = { currentState: 'active', addEventListener: subscribe };
/** @param {(event: Json) => void} listener */
export const addNetworkStateListener = (listener) => subscribe('network', listener);

/** @param {string} file */
export async function openDatabaseAsync(file) {
  const database = new DatabaseSync(file);
  /** Answers in a later task, with errors of Expo's kind. @param {(...args: Json[]) => unknown} call */
  const native =
    (call) =>
    async (/** @type {Json[]} */ ...args) => {
      await setImmediate();
      try {
        return call(...args);
      } catch (error) {
        throw Object.assign(new Error(`Call has been rejected: ${error}`), { code: 'ERR_INTERNAL_SQLITE_ERROR' });
      }
    };
  return {
    runAsync: native((sql, parameters) => database.prepare(sql).run(...parameters)),
    getAllAsync: native((sql, parameters) => database.prepare(sql).all(...parameters)),
    closeAsync: native(() => database.close()),
  };
}

export const getRandomValues = randomFillSync;
export const CryptoDigestAlgorithm = { SHA256: 'sha256' };
/** @param {string} algorithm @param {Uint8Array} bytes */
export const digest = async (algorithm, bytes) => new Uint8Array(createHash(algorithm).update(bytes).digest()).buffer;

export const AESEncryptionKey = { import: async (/** @type {Uint8Array} */ bytes) => Buffer.from(bytes) };
export const AESSealedData = {
  /** @param {Uint8Array} iv @param {Uint8Array} bytes @param {number} length */
  fromParts: (iv, bytes, length) => ({ iv, body: bytes.slice(0, -length), tag: bytes.slice(-length) }),
};

/** @param {Uint8Array} plaintext @param {Buffer} key @param {Json} options */
export async function aesEncryptAsync(plaintext, key, { nonce, additionalData }) {
  const cipher = createCipheriv('aes-256-gcm', key, nonce.bytes);
  if (additionalData) cipher.setAAD(additionalData);
  const body = [cipher.update(plaintext), cipher.final()];
  return {
    ciphertext: async ({ includeTag = false }) =>
      new Uint8Array(Buffer.concat(includeTag ? [...body, cipher.getAuthTag()] : body)),
  };
}

/** @param {Json} sealed @param {Buffer} key @param {Json} options */
export async function aesDecryptAsync({ iv, body, tag }, key, { additionalData }) {
  const cipher = createDecipheriv('aes-256-gcm', key, iv).setAuthTag(tag);
  if (additionalData) cipher.setAAD(additionalData);
  return new Uint8Array(Buffer.concat([cipher.update(body), cipher.final()]));
}
