// References to files, and the rows that hold their content.
/** @import { FileBytes, FileRef, FileRow } from './files-types.js' */
/** @import { Content, Json, Named, Platform, Storage } from './types.js' */
/** @typedef {Uint8Array<ArrayBuffer>} Bytes */
import { demand, failure } from './errors.js';
import { hex, sha256 } from './json.js';
import { WEB } from './platform.js';
import { keyOf } from './queue.js';

const HASH = /^[0-9a-f]{64}$/;
const MARKER = /^\$file:([0-9a-f]{64}):(\d{1,15})$/;
const NONCE = 12;
/** Other types, such as HTML and SVG, could run another user's script in the application's origin. */
const PASSIVE = /^(image\/(?!svg)[\w.-]+|(audio|video)\/[\w.-]+|text\/(plain|csv)|application\/(pdf|json))$/;

/** @param {Named} entity @param {string} hash */
export const rowKeyOf = (entity, hash) => `${keyOf(entity)}\0${hash}`;

/** Returns the key of a `CopyRow`, which `Tab.commit` stores. @param {Named} entity @param {string} hash */
export const copyKeyOf = (entity, hash) => rowKeyOf(entity, `?${hash}`);

/** Returns the name of the field that tells nodes of a reference in a sealed value. @param {FileRef} ref */
export const markerOf = ({ $file, size }) => `$file:${$file}:${size}`;

/** @param {Json} value */
export const isRef = (value) =>
  typeof value?.$file === 'string' && HASH.test(value.$file) && Number.isSafeInteger(value.size) && value.size >= 0;

/** @param {FileRef} ref */
export function checkRef(ref) {
  demand(isRef(ref), "a file reference must have '$file' and 'size', as returned by attach");
}

/** @type {WeakMap<object, Map<string, number>>} */
const known = new WeakMap();
/** @type {Map<string, number>} */
const NO_FILES = new Map();

/** Returns the sizes, by hash, of the files that an immutable state or command references. @param {Json} root */
export function referencesOf(root) {
  if (Object(root) !== root) return NO_FILES;
  const cached = known.get(root);
  if (cached) return cached;
  /** @type {Map<string, number>} */
  const sizes = new Map();
  /** @param {Json} value */
  const visit = (value) => {
    if (typeof value === 'string') {
      const [, hash, size] = MARKER.exec(value) ?? [];
      if (hash) sizes.set(hash, Number(size));
    } else if (Object(value) === value) {
      if (isRef(value)) sizes.set(value.$file, value.size);
      for (const name in value) {
        visit(name);
        visit(value[name]);
      }
    }
  };
  visit(root);
  known.set(root, sizes.size ? sizes : NO_FILES);
  return sizes;
}

/** Wraps the bytes of a file as a store keeps them. @param {Pick<Storage, 'contentOf'>} store @param {Bytes} bytes @returns {Content} */
export const contentFor = (store, bytes) => store.contentOf?.(bytes) ?? new Blob([bytes]);

/** @param {Content} content @returns {content is Blob} */
export const isBlob = (content) => Boolean(globalThis.Blob) && content instanceof Blob;

/** @param {Uint8Array[]} pieces */
export function joined(pieces) {
  const whole = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}

/** Returns a random UUID of version 4. @param {Platform} platform */
function randomUuid(platform) {
  const bytes = platform.getRandomValues(new Uint8Array(16));
  const marked = bytes.map((byte, at) => (at === 6 ? (byte & 0x0f) | 0x40 : at === 8 ? (byte & 0x3f) | 0x80 : byte));
  return hex(marked).replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** Copies a file, because the caller may change its bytes, and a `File` becomes unreadable with its original. @param {Json} file */
async function copyOf(file) {
  if (file?.bytes instanceof Uint8Array) return new Uint8Array(file.bytes);
  demand(typeof file?.arrayBuffer === 'function', 'a file must be a Blob or a File, or { bytes: Uint8Array, type }');
  return new Uint8Array(await /** @type {Blob} */ (file).arrayBuffer());
}

/**
 * Prepares a file for attaching, and returns its reference and the rows to store with the write.
 * @param {Named} entity @param {(Blob & { name?: string }) | FileBytes} file @param {boolean} isSealed
 * @param {number} [limit] the most bytes that nodes take
 * @param {{ platform: Platform, store: Pick<Storage, 'contentOf'> }} device
 */
export async function prepareFile(
  { type, id },
  file,
  isSealed,
  limit = Infinity,
  device = { platform: WEB, store: {} },
) {
  const { platform, store } = device;
  const original = await copyOf(file);
  const { bytes, key } = isSealed ? await encrypt(original, platform) : { bytes: original, key: undefined };
  const why = `a file must have at most ${limit} bytes, not ${bytes.length}; attach a smaller one, or raise converge.files.max-size`;
  demand(bytes.length <= limit, why, 'too-large', RangeError);
  const hash = await sha256(bytes, platform);
  /** @type {FileRef} */
  const ref = {
    id: randomUuid(platform),
    $file: hash,
    size: bytes.length,
    type: file.type || 'application/octet-stream',
    ...(file.name ? { name: file.name } : {}),
    ...(key ? { key } : {}),
  };
  /** @type {FileRow} */
  const row = { type, id, hash, blob: contentFor(store, bytes), isUnsent: true, used: Date.now() };
  return { ref, rows: new Map([[rowKeyOf(row, hash), row]]) };
}

/** Each file has its own key, so that rotating the field's key does not change the file. @param {Bytes} plain @param {Platform} platform */
async function encrypt(plain, platform) {
  const raw = platform.getRandomValues(new Uint8Array(32));
  const iv = platform.getRandomValues(new Uint8Array(NONCE));
  const bytes = joined([iv, await (await platform.aesGcm(raw)).encrypt(iv, plain, new Uint8Array())]);
  return { bytes, key: btoa(String.fromCharCode(...raw)).replaceAll('=', '') };
}

/** @param {Bytes} bytes @param {string} base64 @param {Platform} platform */
async function decrypt(bytes, base64, platform) {
  const cipher = await platform.aesGcm(Uint8Array.from(atob(base64), (character) => character.charCodeAt(0)));
  return cipher.decrypt(bytes.slice(0, NONCE), bytes.slice(NONCE), new Uint8Array());
}

/** Turns the stored bytes of a file into those that were attached. @param {FileRef} ref @param {Content} stored */
export async function bytesOfFile(ref, stored, platform = WEB) {
  const bytes = new Uint8Array(await stored.arrayBuffer());
  const plain = ref.key ? await decrypt(bytes, ref.key, platform).catch(() => undefined) : bytes;
  demand(plain, `file ${ref.$file} cannot be decrypted with the key in its reference`, 'unreadable', Error);
  return plain;
}

/** Like `bytesOfFile`, but leaves a file that is stored as a plain `Blob` on the disk. @param {FileRef} ref @param {Content} stored */
export async function contentOfFile(ref, stored, platform = WEB) {
  const content = !ref.key && isBlob(stored) ? stored : await bytesOfFile(ref, stored, platform);
  const type = String(ref.type).replace(/;.*/s, '').toLowerCase();
  try {
    return new Blob([content], { type: PASSIVE.test(type) ? type : 'application/octet-stream' });
  } catch (error) {
    throw failure('unsupported', `cannot make a Blob of file ${ref.$file} (${error}); use fileBytes`);
  }
}
