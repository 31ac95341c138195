/** @import { Json, Named, Platform, Unreadable } from './types.js' */
import { demand, failure } from './errors.js';
import { parse, stringify, utf8 } from './json.js';
import { cipherOf } from './platform.js';

const NONCE = 12;
const TAG = 16;
const BLOCK = 32;
const SPACE = 32;

/** Returns the id of the key that a value names, if it has the form of an encrypted one. @param {Json} value */
export function keyIdOf(value) {
  const [, id, message = ''] =
    (typeof value === 'string' && /^sealed:1:([\w.-]{1,64}):([A-Za-z0-9+/]+)$/.exec(value)) || [];
  const padded = Math.floor((message.length * 3) / 4) - NONCE - TAG;
  return message.length % 4 !== 1 && padded > 0 && padded % BLOCK === 0 ? id : undefined;
}

/** Binds a value to its key, entity and field. @param {string} keyId @param {Named} entity @param {string} field */
function contextOf(keyId, { type, id }, field) {
  return utf8(['sealed:1', keyId, type, id, field].map((part) => `${utf8(part).length}:${part}`).join(''));
}

/** @param {CryptoKey | Uint8Array<ArrayBuffer>} key @param {Platform} platform */
function imported(key, platform) {
  if (key instanceof Uint8Array) {
    if (key.length === 32) return platform.aesGcm(key);
  } else if (globalThis.CryptoKey && key instanceof CryptoKey) {
    if (key.algorithm.name === 'AES-GCM' && key.usages.includes('decrypt')) return cipherOf(key);
  }
  throw failure(
    'invalid-argument',
    'a key must be 32 bytes in a Uint8Array, or a CryptoKey that decrypts AES-GCM',
    TypeError,
  );
}

/** Keys by their ids, which encrypt and decrypt the value of a field. */
export class Keyring {
  #keys;
  #platform;

  /** @param {{ id: string, key: CryptoKey | Uint8Array<ArrayBuffer> }[]} keys @param {Platform} platform */
  constructor(keys, platform) {
    this.#platform = platform;
    this.#keys = new Map(keys.map(({ id, key }) => [id, imported(key, platform)]));
    if (this.#keys.size < keys.length || !keys.every(({ id }) => typeof id === 'string' && /^[\w.-]{1,64}$/.test(id))) {
      throw failure(
        'invalid-argument',
        'key ids must be unique and have 1 to 64 characters of [A-Za-z0-9._-]',
        TypeError,
      );
    }
    this.current = keys[0]?.id ?? '';
  }

  /** @param {Named} entity @param {string} field @param {Json} value */
  async encrypt(entity, field, value) {
    const key = await this.#keys.get(this.current);
    demand(key, `field '${field}' is sealed, and this device has no key to write it`, 'no-key', Error);
    const json = utf8(stringify(value, false, 16)); // no deeper than all clients parse
    const padded = new Uint8Array(Math.ceil(json.length / BLOCK) * BLOCK).fill(SPACE);
    padded.set(json);
    const iv = this.#platform.getRandomValues(new Uint8Array(NONCE));
    const body = await key.encrypt(iv, padded, contextOf(this.current, entity, field));
    const message = btoa([...iv, ...body].map((byte) => String.fromCharCode(byte)).join(''));
    return `sealed:1:${this.current}:${message.replaceAll('=', '')}`;
  }

  /** @param {Named} entity @param {string} field @param {Json} stored @returns {Promise<{ value?: Json, problem?: Unreadable }>} */
  async decrypt(entity, field, stored) {
    const id = keyIdOf(stored);
    if (!id) return { problem: 'NOT_ENCRYPTED' };
    const key = await this.#keys.get(id);
    if (!key) return { problem: 'NO_KEY' };
    const message = Uint8Array.from(atob(stored.split(':')[3]), (character) => character.charCodeAt(0));
    try {
      const plain = await key.decrypt(message.slice(0, NONCE), message.slice(NONCE), contextOf(id, entity, field));
      return { value: parse(new TextDecoder().decode(plain)) };
    } catch {
      return { problem: 'WRONG_KEY' };
    }
  }
}
