/** The token of a state without events. */
export const NOTHING = 'AQA';

/** Reads the log positions of a token, by `name~incarnation`. @param {string} token */
export function positions(token) {
  const bytes = /^[\w-]*$/.test(token) ? atob((token || NOTHING).replaceAll('-', '+').replaceAll('_', '/')) : '';
  let at = 1;
  /** @returns {bigint} */
  const number = () => {
    const byte = bytes.charCodeAt(at++) || 0;
    return byte < 128 ? BigInt(byte) : BigInt(byte - 128) + number() * 128n;
  };
  /** @type {Map<string, bigint>} */
  const entries = new Map();
  for (let left = number(); left > 0 && at <= bytes.length; left--) {
    const length = Number(number());
    at += length;
    entries.set(`${bytes.slice(at - length, at)}~${number()}`, number());
  }
  if (bytes[0] !== '\x01' || at !== bytes.length) throw new Error(`invalid token '${token}'`);
  return entries;
}

/** Tells whether a state with `token` has all events of one with `other`. @param {string} token @param {string} other */
export function covers(token, other) {
  if (token === other || other === NOTHING) return true;
  const mine = positions(token);
  return [...positions(other)].every(([replica, number]) => (mine.get(replica) ?? 0) >= number);
}
