// The start of a session: what the device says, and what follows from the gateway's answer.
/** @import { Ledger } from './ledger.js' */
/** @import { Machine } from './machine.js' */
/** @import { Filter, Frame, Named, Session, SetAside, Write } from './types.js' */

import { takeProblem } from './download.js';
import { isGoverned } from './groups.js';
import { own } from './json.js';
import { hasPrefixOf } from './ledger.js';
import { isHeld, keyOf, lacksVerdict } from './queue.js';

/** The capabilities that a device requires of its gateway. */
const REQUIRED = ['batches', 'history', 'parts', 'presence', 'runs'];
const DENIED = { code: 'not-allowed', detail: 'access denied for this token' };

/** @param {Machine} machine @returns {Frame} */
export function helloOf({ ledger, now, self }) {
  const { device, run, client, can, models } = self;
  const pending = ledger.queue.open().filter(lacksVerdict);
  return {
    frame: 'hello',
    protocol: [1, 1],
    device,
    run,
    client,
    can: can?.includes('lost') && ledger.queue.lastSeq ? [...can, 'kept'] : can,
    types: Object.fromEntries([...models].map(([name, model]) => [name, model.version ?? 1])),
    want: ledger.tellWanted(),
    now: now.wall,
    lastSync: ledger.progress.lastSync,
    pending: pending.length,
    oldest: pending.reduce((age, write) => Math.max(age, now.wall - write.at), 0),
    history: ledger.progress.history,
  };
}

/** Tells why a gateway is too old, if it is. @param {Frame} welcome */
export function outdated({ can = [] }) {
  const missing = REQUIRED.filter((it) => !can.includes(it)).join(', ');
  if (missing) return `the node does not support ${missing}; upgrade it, and the writes are kept until then`;
}

/** @param {Frame} welcome @returns {Session} */
export const newSession = (welcome) => ({
  welcome,
  lead: 0,
  verified: new Set(),
  repeated: new WeakSet(),
  lacking: new Set(),
  flying: new Map(),
  early: new Set(),
  passed: new Map(),
  held: new Map(),
  skipped: new Map(),
  deferred: new Map(),
  suspects: [],
  queried: new WeakSet(),
  fence: 0,
  blocked: 0,
  conflicts: [],
  batch: 0,
  asked: 0,
  askedAt: 0,
  naming: [],
  named: new Set(),
  poll: 0,
  pollAt: 0,
  heardAt: 0,
  probedAt: 0,
  reads: 0,

  fullAt: 0,
  uploads: 0,
  turnAt: 0,
  isThrough: false,
});

/** @param {Session} session @param {string} capability */
export const offers = ({ welcome }, capability) => welcome.can.includes(capability);

/** Returns a test for the entities that filters name, whatever their conditions. @param {Filter[]} filters */
export function namedBy(filters = []) {
  const keys = new Set(filters.flatMap(({ type, ids = [] }) => ids.map((id) => keyOf({ type, id }))));
  return (/** @type {Named} */ entity) => keys.has(keyOf(entity)) || filters.some((it) => hasPrefixOf(it, entity));
}

/** Deletes what the user may no longer read, and reloads the types that the cluster has upgraded. @param {Ledger} ledger @param {Session} session */
export function takeWelcome(ledger, session) {
  // Release 3 also stored the name of a static token as the user. Only a subject stays.
  const isSubject = offers(session, 'subjects');
  const { denied, want, types, limits, user = ledger.progress[isSubject ? 'subject' : 'user'] } = session.welcome;
  const [isRefused, isGranted] = [namedBy(denied), namedBy(want)];
  session.deferred.clear();
  session.suspects = [];
  // Without rules, entities that were gone may be readable.
  if (ledger.progress.access && !isGoverned(session)) {
    ledger.advance({ access: undefined });
    ledger.reload(() => true);
  }
  const emptied = new Set();
  for (const entity of denied ? [...ledger.states.values(), ...ledger.queue.all()] : []) {
    if (!isRefused(entity) || isGranted(entity) || session.deferred.has(keyOf(entity))) continue;
    // The scope may be widened again before a checkpoint has recorded that it was narrowed.
    if (ledger.states.get(keyOf(entity))?.time) emptied.add(entity.type);
    takeProblem(ledger, session, entity, DENIED);
  }
  const before = ledger.progress.versions ?? {};
  const versions = { ...before, ...Object.fromEntries(Object.keys(types).map((type) => [type, types[type][1]])) };
  ledger.reload((type) => emptied.has(type) || (own(before, type) ?? versions[type]) !== versions[type]);
  ledger.advance({ user, versions, largest: limits.item, largestFile: limits.file });
  if (isSubject) ledger.advance({ subject: user });
}

/** Tells why a gateway cannot read a write. @param {Session} session @param {Pick<Write, 'type' | 'version'>} write */
export function versionProblem(session, { type, version }) {
  const [lowest, present] = own(session.welcome.types, type) ?? [];

  if (version < lowest || version > present)
    return `the node supports versions ${lowest} to ${present} of '${type}', not ${version}`;
}

/** Lists the types, prefixes and entities that do not sync. @param {Machine} machine @param {Session} session */
export function setAsideOf({ ledger, self }, session) {
  /** @type {SetAside[]} */
  const all = [];
  const { types, denied = [] } = session.welcome;
  const used = new Set([...ledger.progress.areas.map((area) => area.filter.type), ...ledger.types.keys()]);
  for (const { type, prefix } of denied) {
    if (prefix !== undefined) all.push({ type, prefix, code: DENIED.code, error: DENIED.detail });
  }
  for (const { type, id, problem } of ledger.unsettled.values()) {
    if (problem && own(types, type)) all.push({ type, id, code: problem.code, error: problem.detail ?? '' });
  }
  for (const write of ledger.queue.eachOpen()) {
    const { type, id, why = '' } = write;
    if (isHeld(write) && write === ledger.queue.find(write, isHeld))
      all.push({ type, id, code: 'waiting', error: why });
  }
  for (const type of used) {
    const error = versionProblem(session, { type, version: self.models.get(type)?.version ?? 1 });
    if (error) all.push({ type, prefix: '', code: 'schema', error });
    else if (self.models.has(type) && !own(types, type))
      all.push({ type, prefix: '', code: 'unknown-type', error: `type '${type}' not found on the node` });
  }
  return all;
}
