// Builds and compares Yjs documents.
/** @import { Chunks, Part } from './chunks.js' */
import * as Y from 'yjs';
import { decode } from './chunks.js';

/**
 * Decodes a chunk completely, because Yjs may apply half of a truncated update before it throws.
 * @param {string} chunk
 */
export function partsOf(chunk) {
  const parts = decode(chunk);
  for (const { version, update } of parts) (version === 1 ? Y.decodeUpdate : Y.decodeUpdateV2)(update);
  return parts;
}

/** Applies updates in one remote transaction. @param {Y.Doc} doc @param {Part[]} parts @param {unknown} [origin] */
export function apply(doc, parts, origin) {
  const applyAll = () => {
    for (const { version, update } of parts) (version === 1 ? Y.applyUpdate : Y.applyUpdateV2)(doc, update, origin);
  };
  if (parts.length) Y.transact(doc, applyAll, origin, false);
}

/**
 * Builds a new document from chunks, and leaves out those that fail.
 * @param {Chunks} chunks @param {ConstructorParameters<typeof Y.Doc>[0]} [options]
 */
export function build(chunks, options) {
  /** @type {Map<string, unknown>} the error of each chunk that was left out */
  const failed = new Map();
  attempts: for (;;) {
    const doc = new Y.Doc(options);
    for (const [id, chunk] of chunks) {
      if (failed.has(id)) continue;
      let parts;
      try {
        parts = partsOf(chunk);
        apply(doc, parts);
      } catch (error) {
        failed.set(id, error);
        // A failure after decoding may have damaged the document.
        if (parts) continue attempts;
      }
    }
    return { doc, failed };
  }
}

/** Tells whether a document has insertions or deletions that another lacks, and adds them to it. @param {Y.Doc} doc @param {Y.Doc} scratch */
export function exceeds(doc, scratch) {
  let hasChanged = false;
  scratch.on('update', () => {
    hasChanged = true;
  });
  Y.applyUpdate(scratch, Y.encodeStateAsUpdate(doc, Y.encodeStateVector(scratch)));
  return hasChanged;
}
