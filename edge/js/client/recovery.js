// Finds and repairs differences between the device's history and the cluster's. The client loads this module on
// demand, and so only while it is online.
/** @import { Ledger } from './ledger.js' */
/** @import { Machine } from './machine.js' */
/** @import { Confirmed, Frame, Session } from './types.js' */
import { hash } from './groups.js';
import { namedBy } from './handshake.js';
import { PROVISIONAL_TIME, UNLOADED } from './ledger.js';
import { isEmptied, keyOf } from './queue.js';
import { covers, positions } from './tokens.js';

const STATES_PER_PART = 256;

/** Makes all states provisional, and queues again the writes that the cluster has lost. @param {Machine} machine @param {Frame} reset */
export function takeReset(machine, { history, kept, removed }) {
  const { ledger } = machine;
  const writes = kept === undefined ? [] : ledger.queue.all();
  // A part of a batch that had no effect has no place, but is lost with the others.
  const lost = new Set(writes.flatMap((it) => (it.place && !covers(kept, it.place) ? ledger.queue.partsOf(it) : [])));
  for (const write of writes) ledger.update(write, { seen: meet(write.seen, kept) });
  // Nothing is left to send of a write to an entity that the user may no longer read.
  for (const write of lost) if (!write.batch && isEmptied(write) && lost.delete(write)) ledger.update(write, null);
  for (const write of lost) {
    ledger.update(write, {
      status: 'sending',
      isIn: !!write.place && write.isIn && !!ledger.states.get(keyOf(write))?.time,
      place: undefined,
      conflict: undefined,
      rule: undefined,
      why: undefined,
      refusalCode: undefined,
      isLost: undefined,
    });
  }
  for (const write of lost) {
    if (removed) machine.setAside(write, 'asked', 'rolled-back', 'an operator restored the cluster to an earlier time');
    else ledger.need(write);
  }
  for (const known of ledger.states.values()) {
    const seen = kept === undefined ? known.seen : meet(known.seen, kept);
    if (known.time) ledger.confirm(known, { seen, time: PROVISIONAL_TIME, isBehind: true });
    else ledger.confirm(known, known.isNamed || ledger.isInUse(known) ? UNLOADED : null);
  }
  const access = ledger.progress.access && { ...ledger.progress.access, token: '' };
  ledger.advance({ history, checkpoint: undefined, isPaging: false, finalTo: 0, access });
  ledger.reload(() => true);
}

/** Writes unsigned LEB128. @param {bigint} number @returns {string} */
const varint = (number) =>
  number < 128n
    ? String.fromCharCode(Number(number))
    : String.fromCharCode(128 + Number(number % 128n)) + varint(number / 128n);

/** Returns the token of the events that both tokens cover. @param {string} token @param {string} other */
export function meet(token, other) {
  const limits = positions(other);
  const entries = [...positions(token)].flatMap(([replica, number]) => {
    const limit = limits.get(replica) ?? 0n;
    const [name = '', incarnation = 0] = replica.split('~');
    const lower = number < limit ? number : limit;
    return lower ? varint(BigInt(name.length)) + name + varint(BigInt(incarnation)) + varint(lower) : [];
  });
  const bytes = `\x01${varint(BigInt(entries.length))}${entries.join('')}`;
  return btoa(bytes).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/** @param {Confirmed[]} states @param {number} part @param {number} parts */
export const digestOf = (states, part, parts) => [
  part,
  parts,
  states
    .filter((it) => it.time && hash(keyOf(it)) % parts === part)
    .reduce((sum, it) => (sum + hash(`${keyOf(it)}|${it.seen}|${it.time}`)) >>> 0, 0),
];

/** Returns the digest of a random part of the states, if the device holds just what its checkpoint says. @param {Ledger} ledger @param {Session} session @param {number} chance */
export function sampleDigest(ledger, session, chance) {
  const { checkpoint, isPaging } = ledger.progress;
  if (!checkpoint || isPaging || ledger.isNarrower || ledger.untold.size || ledger.unlisted().length) return;
  const states = [...ledger.states.values()].filter((known) => !session.deferred.get(keyOf(known)));
  if (states.some((known) => known.isBehind)) return;
  const parts = Math.floor(states.length / STATES_PER_PART) + 1;
  return digestOf(states.filter(namedBy(session.welcome.want)), Math.floor(chance * parts), parts);
}
