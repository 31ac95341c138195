// The editing traces of the CRDT tests, as Yjs updates.
/** @import { Json } from '../client/types.js' */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import * as Y from 'yjs';

const TRACES = new URL('../../../crdt/src/test/resources/dev/converge/crdt/sequence/traces/', import.meta.url);

/** @param {string} name @returns {{ txns: Json[], numAgents: number, endContent: string }} */
export const traceOf = (name) => JSON.parse(String(gunzipSync(readFileSync(new URL(`${name}.json.gz`, TRACES)))));

/** @param {Y.Doc} doc @param {[number, number, string][]} patches */
export function edit(doc, patches) {
  const text = doc.getText();
  doc.transact(() => {
    for (const [index, count, inserted] of patches) {
      text.delete(index, count);
      text.insert(index, inserted);
    }
  });
}

/**
 * Replays a concurrent trace by exchanging updates directly. Returns each author's updates, and the merged text.
 * @param {Json[]} txns @param {number} authors
 */
export function exchangeDirectly(txns, authors) {
  const all = Array.from({ length: authors }, (_, author) => {
    const doc = new Y.Doc();
    doc.clientID = author + 1;
    return { doc, has: new Set(), updates: /** @type {Uint8Array[]} */ ([]) };
  });
  /** @type {Uint8Array[]} */
  const updates = [];
  for (const [index, { agent, parents, patches }] of txns.entries()) {
    const { doc, has, updates: own } = /** @type {(typeof all)[0]} */ (all[agent]);
    const missing = [];
    for (const open = [...parents]; open.length;) {
      const at = open.pop();
      if (has.has(at)) continue;
      has.add(at);
      missing.push(at);
      open.push(...txns[at].parents);
    }
    for (const at of missing.sort((a, b) => a - b)) Y.applyUpdate(doc, /** @type {Uint8Array} */ (updates[at]));
    doc.once('update', (update) => {
      updates[index] = update;
      own.push(update);
    });
    edit(doc, patches);
    has.add(index);
  }
  const merged = new Y.Doc();
  for (const update of updates) Y.applyUpdate(merged, update);
  return { updates: all.map((author) => author.updates), text: merged.getText().toString() };
}

/** Tells whether a document has all that an update refers to. @param {Y.Doc} doc @param {Uint8Array} update */
export function fits(doc, update) {
  const { structs, ds } = Y.decodeUpdate(update);
  /** @param {{ client: number, clock: number } | null} id */
  const isKnown = (id) => !id || id.client === structs[0]?.id.client || id.clock < Y.getState(doc.store, id.client);
  const deleted = [...ds.clients].flatMap(([client, runs]) =>
    runs.map((it) => ({ client, clock: it.clock + it.len - 1 })),
  );
  return [...structs.flatMap((it) => (it instanceof Y.Item ? [it.origin, it.rightOrigin] : [])), ...deleted].every(
    isKnown,
  );
}
