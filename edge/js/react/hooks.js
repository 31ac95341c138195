/** @import { Entity } from '../client/entities.js' */
/** @import { EdgeClient } from '../client/index.js' */
/** @import { LostWork } from '../client/lost-work.js' */
/** @import { Json, Query, Row, Write } from '../client/types.js' */
/** @import { ClaimsResult, DocumentOf, Presence, QueryOf, QueryOfClaims, QueryResult, TypeName } from './types.js' */
import { useEffect, useMemo, useRef, useState } from 'react';
import { lostWork } from '../client/lost-work.js';
import { useEdgeClient } from './provider.js';
import { querySource } from './query-source.js';
import { lingering, useSource } from './source.js';

/** @type {Presence} */
const ALONE = Object.freeze({ peers: Object.freeze([]) });

/** @param {unknown} value */
const isBeyondJson = (value) => typeof value === 'bigint' || value === Infinity || value === -Infinity;

/** Identifies a value by its content, so that callers can pass literals. @param {unknown} value */
const keyOf = (value) => JSON.stringify(value, (_, it) => (isBeyondJson(it) ? { $number: `${it}` } : it));

/** Returns the same instance for as long as the content is the same. @template T @param {T} value */
function useByContent(value) {
  return useMemo(() => value, [keyOf(value)]);
}

/**
 * Returns the claims that match a query.
 * @overload
 * @param {QueryOfClaims} query @returns {ClaimsResult}
 */
/**
 * Returns the result of a query over the local entities, including pending writes, and renders again when it changes.
 * Use `client.want` to choose which entities the device has. Without a query, the result is empty.
 * @template {TypeName} N
 * @overload
 * @param {(QueryOf<N> & { type: N }) | undefined} query @returns {QueryResult<N>}
 */
/** @param {object | undefined} query @returns {unknown} */
export function useQuery(query) {
  const client = useEdgeClient();
  const stable = /** @type {Query | undefined} */ (useByContent(query));
  // A list that grows as it scrolls must keep its rows. Those of any other query could be wrong.
  const shown = useMemo(() => ({ rows: /** @type {readonly Row[]} */ ([]) }), [client, keyOf({ ...query, limit: 0 })]);
  const result = useSource(useMemo(() => querySource(client, stable, shown.rows), [client, stable, shown]));
  useEffect(() => {
    shown.rows = result.rows;
  }, [shown, result]);
  return result;
}

/**
 * Keeps a document in sync while the component is mounted. Returns its view and a stable handle for writing.
 * @template {TypeName} N @param {N} type @param {string} id @returns {DocumentOf<N>}
 */
export function useDocument(type, id) {
  const client = useEdgeClient();
  const source = useMemo(() => {
    const handle = client.document(type, id);
    const subscribe = (/** @type {() => void} */ notify) => lingering(handle.watch(notify));
    return { handle, subscribe, read: () => handle.view() };
  }, [client, type, id]);
  return /** @type {DocumentOf<N>} */ (/** @type {unknown} */ ([useSource(source), source.handle]));
}

/** @template T @param {(client: EdgeClient) => T} read @param {'change' | 'groups'} event */
function useClientValue(read, event = 'change') {
  const client = useEdgeClient();
  return useSource(
    useMemo(
      () => ({
        subscribe: (notify) => lingering(client.on('status', notify), client.on(event, notify)),
        read: () => read(client),
      }),
      [client, read, event],
    ),
  );
}

/** @param {EdgeClient} client */
const statusOf = (client) => client.status;
/** @param {EdgeClient} client */
const queueOf = (client) => client.queue();
/** @param {EdgeClient} client */
const groupsOf = (client) => client.groups;

/** Returns the sync status. @returns {EdgeClient['status']} */
export const useStatus = () => useClientValue(statusOf);

/** Returns the stored writes of all tabs, oldest first. @returns {readonly Readonly<Write>[]} */
export const useQueue = () => useClientValue(queueOf);

/**
 * Returns the work that nodes have refused or that a concurrent write has undone, with its drafts and attachments. It
 * stays, also across restarts, until the application retries or dismisses it.
 * @returns {readonly LostWork[]}
 */
export function useLostWork() {
  const client = useEdgeClient();
  const queue = useQueue();
  return useMemo(() => lostWork(client), [client, queue]);
}

/**
 * Returns the user's groups as of the last sync, so that a component can disable what the access rules would refuse.
 * @returns {readonly string[]}
 */
export const useGroups = () => useClientValue(groupsOf, 'groups');

/**
 * Joins an entity's presence room while the component is mounted, and shares `state`, which is compared by content.
 * @param {Pick<Entity<unknown>, 'name' | 'join'>} entity a handle of the provider's client
 * @param {Json} state @returns {Presence}
 */
export function usePresence(entity, state = {}) {
  const client = useEdgeClient();
  // Callers may create a handle in each render.
  const handle = useMemo(() => entity, [client, entity.name.type, entity.name.id]);
  const shared = useByContent(state);
  const [last, setLast] = useState({ handle, presence: ALONE });
  const member = useRef(/** @type {ReturnType<Entity<unknown>['join']> | undefined} */ (undefined));
  // Only another room ends the membership. A new state updates it, so that peers never see it missing.
  useEffect(
    () => () => {
      member.current?.leave();
      member.current = undefined;
    },
    [handle],
  );
  useEffect(() => {
    if (member.current) member.current.update(shared);
    else member.current = handle.join(shared, (peers, code) => setLast({ handle, presence: { peers, code } }));
  }, [handle, shared]);
  return last.handle === handle ? last.presence : ALONE;
}
