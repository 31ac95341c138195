// The messages between a hub and its terminals: JSON objects in WebSocket text frames. `edge/FORMATS.md` specifies them.
/** @import { Change, Json } from '../client/types.js' */

import { toText } from '../sqlite/codec.js';

export { fromText as decode } from '../sqlite/codec.js';

export const PROTOCOL = 2;
/** The most bytes in a terminal's message. */
export const MAX_MESSAGE = 8 << 20;
/** The most writes in one, which the hub checks without serving other terminals. */
export const MAX_WRITES = 200;
/** How long a hub remembers a terminal's last transaction, in milliseconds. */
export const RECEIPT_TIME = 30 * 86_400_000;
/** A link is dead after so many heartbeat intervals of silence. */
export const MISSED_BEATS = 3;

/** The codec takes several times as long as plain JSON, and few rows need it. @param {Json} value */
export function encode(value) {
  try {
    const text = JSON.stringify(value);
    // A number that is not finite has become null.
    if (!/null|"\\u0001/.test(text)) return text;
  } catch {
    // It has a bigint.
  }
  return toText(value);
}

/** @param {{ revision: number, change: Change }} commit */
export const commitMessage = ({ revision, change: { added, writes, states, progress } }) => ({
  kind: 'commit',
  revision,
  added,
  writes: writes && [...writes],
  states: states && [...states],
  progress,
});

/** @param {Json} message @returns {Change} */
export const changeOf = ({ added, writes, states, progress }) => ({
  added,
  writes: new Map(writes),
  states: new Map(states),
  progress,
});
