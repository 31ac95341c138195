// Builds and compares Yjs documents.
/** @import { Chunks, Part } from './chunks.js' */
import * as Y from 'yjs';
import { demand } from '../client/errors.js';
import { isObject } from '../client/json.js';
import { chunksOf, decode } from './chunks.js';

/** @param {Part} part */
const parse = ({ version, update }) => (version === 1 ? Y.decodeUpdate : Y.decodeUpdateV2)(update);

/**
 * Decodes a chunk completely, because Yjs may apply half of a truncated update before it throws.
 * @param {string} chunk
 */
export function partsOf(chunk) {
  const parts = decode(chunk);
  for (const part of parts) parse(part);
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

/**
 * Builds a document from the state of a `ydoc`, without a client. Like a provider, it skips invalid and incomplete chunks.
 * @param {{ chunks: Record<string, (string | null)[]> }} state the field `state` of an HTTP response @returns {Y.Doc}
 */
export function readYdoc(state) {
  demand(isObject(state?.chunks), "readYdoc requires the state of a ydoc; pass the field 'state' of the response");
  return build(chunksOf(state)).doc;
}

/** Returns the insertions and deletions of valid chunks. @param {Chunks} chunks @returns {{ items: Y.Item[], deletions: ReturnType<typeof Y.createDeleteSet> }} */
export function contentsOf(chunks) {
  const updates = [...chunks.values()].flatMap(decode).map(parse);
  return {
    items: updates.flatMap(({ structs }) => structs.filter((it) => it instanceof Y.Item)),
    deletions: Y.mergeDeleteSets(updates.map(({ ds }) => ds)),
  };
}

/** Tells whether valid chunks still hold content that their document has deleted. @param {Chunks} chunks @param {Y.Doc} doc */
export function holdsDeleted(chunks, doc) {
  const deletions = Y.createDeleteSetFromStructStore(doc.store);
  for (const { id, length, content } of contentsOf(chunks).items) {
    if (content instanceof Y.ContentDeleted) continue;
    for (let at = 0; at < length; at++) if (Y.isDeleted(deletions, Y.createID(id.client, id.clock + at))) return true;
  }
  return false;
}
