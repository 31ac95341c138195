// The chunks of a `ydoc`: their format, their pieces, and who compacts them. edge/DESIGN.md describes the format.
/** @import { Command, Model } from '../client/types.js' */
/** @typedef {Map<string, string>} Chunks the Base64 of complete chunks, by id */
/** @typedef {{ version: number, update: Uint8Array }} Part an update in Yjs's encoding 1 or 2 */

const HEADER = 5;
/** A joined write is stored again with each keystroke, so it has to stay small. */
const MAX_JOINED = 8 << 10;
const MAX_COMMAND = 256 << 10;
/** The room in a write for the entity's id and the command's other fields. */
const ENVELOPE = 2048;
const MIN_TAIL = 32 << 10;

/** @param {string} id */
export const isSnapshot = (id) => id.startsWith('-');
/** @param {string} id */
const authorOf = (id) => id.slice(id.indexOf('.') + 1);

let lastTime = 0;

/**
 * Returns a new id. Ids sort snapshots first and then by time, because Yjs is slow to apply updates out of order.
 * @param {string} author @param {boolean} forSnapshot
 */
export function newId(author, forSnapshot) {
  lastTime = Math.max(lastTime + 1, Date.now());
  return `${forSnapshot ? '-' : ''}${lastTime.toString(36)}.${author}`;
}

/**
 * The model of the type `ydoc`, for the option `types` of `EdgeClient.open`. Its views show only confirmed chunks: a
 * provider reads the others from the queue, which saves a copy of the state for each keystroke.
 * @type {Model}
 */
export const ydoc = {
  empty: { chunks: {}, replaces: {} },
  predict: (state) => state,
  include(state, { id, piece = 0, pieces = 1, bytes }) {
    const known = [...(state.chunks[id] ?? Array(pieces).fill(null))];
    known[piece] = bytes;
    return { ...state, chunks: { ...state.chunks, [id]: known } };
  },
  coalesce(first, second) {
    const areUpdates = [first, second].every((it) => !it.pieces && !it.replaces && !it.bytes.endsWith('='));
    // A provider skips the ids that it wrote, so they must not acquire the updates of another.
    if (!areUpdates || authorOf(first.id) !== authorOf(second.id)) return;
    const bytes = first.bytes + second.bytes;
    return bytes.length <= MAX_JOINED ? { ...second, bytes } : undefined;
  },
};

/** Encodes an update. It is padded to a multiple of three bytes, so chunks join by concatenation. @param {Part} part */
export function encode({ version, update }) {
  const bytes = new Uint8Array(Math.ceil((HEADER + update.length) / 3) * 3);
  bytes[0] = version;
  new DataView(bytes.buffer).setUint32(1, update.length);
  bytes.set(update, HEADER);
  let binary = '';
  for (let at = 0; at < bytes.length; at += 8192) binary += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return btoa(binary);
}

/** @param {string} chunk @returns {Part[]} */
export function decode(chunk) {
  const binary = atob(chunk);
  const bytes = new Uint8Array(binary.length);
  for (let at = 0; at < bytes.length; at++) bytes[at] = binary.charCodeAt(at);
  const view = new DataView(bytes.buffer);
  const parts = [];
  for (let at = 0; at < bytes.length;) {
    const version = view.getUint8(at);
    const end = at + HEADER + view.getUint32(at + 1);
    if ((version !== 1 && version !== 2) || end > bytes.length) throw new Error('unknown format');
    parts.push({ version, update: bytes.slice(at + HEADER, end) });
    at = Math.ceil(end / 3) * 3;
  }
  return parts;
}

/**
 * Returns the commands that add a chunk, each within the nodes' limit for a write.
 * @param {string} id @param {string} bytes @param {string[]} replaces @param {number} [limit] @returns {Command[]}
 */
export function commandsFor(id, bytes, replaces, limit = MAX_COMMAND) {
  const room = Math.max(256, Math.min(limit, MAX_COMMAND) - ENVELOPE);
  const longest = replaces.reduce((most, other) => Math.max(most, other.length + 3), 0);
  const pieces = Math.ceil((bytes.length + replaces.length * longest) / room);
  const [length, count] = [Math.ceil(bytes.length / 4 / pieces) * 4, Math.ceil(replaces.length / pieces)];
  return Array.from({ length: pieces }, (_, piece) => ({
    command: 'add',
    id,
    ...(pieces > 1 && { piece, pieces }),
    bytes: bytes.slice(piece * length, (piece + 1) * length),
    // Each piece of a snapshot names a chunk, because a full document takes only commands that do.
    ...(count && { replaces: replaces.slice(Math.min(piece * count, replaces.length - 1), (piece + 1) * count) }),
  }));
}

/**
 * Returns the complete chunks of a state and of further commands, in the order in which to apply them.
 * @param {{ chunks: Record<string, (string | null)[]> }} state @param {Command[]} commands @returns {Chunks}
 */
export function chunksOf(state, commands = []) {
  const all = new Map(Object.entries(state.chunks));
  for (const { id, piece = 0, pieces = 1, bytes } of commands) {
    const known = [...(all.get(id) ?? Array(pieces).fill(null))];
    known[piece] ??= bytes;
    all.set(id, known);
  }
  /** @type {Chunks} */
  const chunks = new Map();
  for (const id of [...all.keys()].sort()) {
    const pieces = all.get(id);
    if (pieces && !pieces.includes(null)) chunks.set(id, pieces.join(''));
  }
  return chunks;
}

/**
 * Returns the chunks that some commands add or complete.
 * @param {{ chunks: Record<string, (string | null)[]> }} state @param {Command[]} commands
 */
export function completedBy({ chunks }, commands) {
  const begun = commands.flatMap(({ id }) => (Object.hasOwn(chunks, id) ? [[id, chunks[id]]] : []));
  return chunksOf({ chunks: Object.fromEntries(begun) }, commands);
}

/**
 * Tells whether it is an author's turn to compact: the chunks besides the largest snapshot exceed a threshold, and its
 * chunk crossed it. That author may have left, so at twice the threshold it is the turn of all who have an update.
 * @param {Iterable<[string, string]>} chunks @param {string} author
 */
export function isDue(chunks, author) {
  const sizes = [...chunks].map(([id, bytes]) => ({ id, size: id.length + bytes.length }));
  const [base] = sizes.filter(({ id }) => isSnapshot(id)).sort((a, b) => b.size - a.size);
  const threshold = Math.max(MIN_TAIL, (base?.size ?? 0) / 2);
  let tail = 0;
  for (const chunk of sizes) {
    if (chunk === base) continue;
    tail += chunk.size;
    if (tail <= threshold) continue;
    if (authorOf(chunk.id) === author) return true;
    break;
  }
  const updates = sizes.filter(({ id }) => !isSnapshot(id));
  const total = updates.reduce((sum, { size }) => sum + size, 0);
  return total > 2 * threshold && updates.some(({ id }) => authorOf(id) === author);
}
