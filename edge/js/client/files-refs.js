// References to files, and the rows that hold their content.
/** @import { FileRef, FileRow } from './files-types.js' */
/** @import { Json, Named } from './types.js' */
import { demand } from './errors.js';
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
const isRef = (value) =>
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

/** @param {Blob} blob */
export async function hashOfBlob(blob) {
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', await blob.arrayBuffer()));
  return Array.from(digest, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/**
 * Prepares a file for attaching, and returns its reference and the rows to store with the write.
 * @param {Named} entity @param {Blob & { name?: string }} file @param {boolean} isSealed
 * @param {number} [limit] the most bytes that nodes take
 */
export async function prepareFile({ type, id }, file, isSealed, limit = Infinity) {
  demand(typeof file?.arrayBuffer === 'function', 'a file must be a Blob or a File');
  // A copy, because a File becomes unreadable when the original is changed or deleted.
  const bytes = await file.arrayBuffer();
  const { blob, key } = isSealed ? await encrypt(bytes) : { blob: new Blob([bytes]), key: undefined };
  const why = `a file must have at most ${limit} bytes, not ${blob.size}; attach a smaller one, or raise converge.files.max-size`;
  demand(blob.size <= limit, why, 'too-large', RangeError);
  const hash = await hashOfBlob(blob);
  /** @type {FileRef} */
  const ref = {
    id: crypto.randomUUID(),
    $file: hash,
    size: blob.size,
    type: file.type || 'application/octet-stream',
    ...(file.name ? { name: file.name } : {}),
    ...(key ? { key } : {}),
  };
  /** @type {FileRow} */
  const row = { type, id, hash, blob, isUnsent: true, used: Date.now() };
  return { ref, rows: new Map([[rowKeyOf(row, hash), row]]) };
}

/** Each file has its own key, so that rotating the field's key does not change the file. @param {ArrayBuffer} bytes */
async function encrypt(bytes) {
  const raw = crypto.getRandomValues(new Uint8Array(32));
  const iv = crypto.getRandomValues(new Uint8Array(NONCE));
  const key = await crypto.subtle.importKey('raw', raw, 'AES-GCM', false, ['encrypt']);
  const blob = new Blob([iv, await crypto.subtle.encrypt({ name: 'AES-GCM', iv }, key, bytes)]);
  return { blob, key: btoa(String.fromCharCode(...raw)).replaceAll('=', '') };
}

/** @param {Blob} blob @param {string} base64 */
async function decrypt(blob, base64) {
  const raw = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  const key = await crypto.subtle.importKey('raw', raw, 'AES-GCM', false, ['decrypt']);
  const bytes = await blob.arrayBuffer();
  return crypto.subtle.decrypt({ name: 'AES-GCM', iv: bytes.slice(0, NONCE) }, key, bytes.slice(NONCE));
}

/** Turns the stored bytes of a file into what was attached. @param {FileRef} ref @param {Blob} stored */
export async function contentOfFile(ref, stored) {
  const content = ref.key ? await decrypt(stored, ref.key).catch(() => undefined) : stored;
  demand(content, `file ${ref.$file} cannot be decrypted with the key in its reference`, 'unreadable', Error);
  const type = String(ref.type).replace(/;.*/s, '').toLowerCase();
  return new Blob([content], { type: PASSIVE.test(type) ? type : 'application/octet-stream' });
}
