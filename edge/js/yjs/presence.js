// Connects Yjs's awareness to an entity's presence room.
/** @import { Awareness } from 'y-protocols/awareness' */
/** @import { Entity } from '../client/entities.js' */
/** @import { Peer } from '../client/types.js' */
import { applyAwarenessUpdate, encodeAwarenessUpdate, removeAwarenessStates } from 'y-protocols/awareness';
import { failure } from '../client/errors.js';
import { isObject, stringify, utf8 } from '../client/json.js';

const LIMIT = 1024;
const ORIGIN = 'room';
/** Keeps a member without a cursor from taking the device's place in the room from one that has a cursor. */
const PASSIVE = { '~passive': true };

/**
 * Shares the local state and shows those of the room's other members, until the returned function is called.
 * @param {Awareness} awareness @param {Entity<unknown>} entity @param {(error: unknown) => void} report
 * @param {boolean} isReadOnly
 */
export function share(awareness, entity, report, isReadOnly) {
  const client = awareness.clientID;
  const room = entity.join(PASSIVE, (peers) => show(awareness, peers));
  const send = () => {
    try {
      const state = awareness.getLocalState();
      // Editors differ in their names for the cursor.
      const hasCursor = Object.entries(state ?? {}).some(([name, value]) => name !== 'user' && value !== null);
      // The clock makes each renewal a change, without which peers would drop the state after 30 seconds.
      const json = JSON.stringify({
        client,
        clock: awareness.meta.get(client)?.clock,
        state,
        ...((isReadOnly || !hasCursor) && PASSIVE),
      });
      const { length } = utf8(json);
      if (length > LIMIT)
        throw failure('too-large', `an awareness state must have at most ${LIMIT} bytes, not ${length}`, RangeError);
      room.update(JSON.parse(json));
    } catch (error) {
      report(error);
    }
  };
  awareness.on('update', (/** @type {unknown} */ _, /** @type {unknown} */ origin) => origin === 'local' && send());
  send();
  return () => {
    awareness.destroy();
    room.leave();
  };
}

/** @param {Awareness} awareness @param {Peer[]} peers */
function show(awareness, peers) {
  const states = new Map();
  const meta = new Map();
  for (const { state: member, user } of peers) {
    const { client, state } = isObject(member) ? member : {};
    if (!Number.isSafeInteger(client) || client < 0 || client === awareness.clientID || !isObject(state)) continue;
    states.set(client, { ...JSON.parse(stringify(state)), verifiedUser: user });
    // The room is always current. The peer's own clock would hide an unchanged state after a reconnection.
    meta.set(client, { clock: (awareness.meta.get(client)?.clock ?? 0) + 1 });
  }
  const gone = [...awareness.getStates().keys()].filter((it) => it !== awareness.clientID && !states.has(it));
  removeAwarenessStates(awareness, gone, ORIGIN);
  const update = encodeAwarenessUpdate(/** @type {Awareness} */ ({ states, meta }), [...states.keys()]);
  applyAwarenessUpdate(awareness, update, ORIGIN);
}
