/** @import { Entity } from '../client/entities.js' */
/** @import { EdgeClient } from '../client/index.js' */
/** @import { CodedError, Json, Query, Row, Write } from '../client/types.js' */
/** @import { DocumentOf, Presence, QueryOf, QueryResult, TypeName } from './types.js' */
/** @template T @typedef {{ subscribe(notify: () => void): () => void, read(): T }} Source */
import { useEffect, useMemo, useRef, useState, useSyncExternalStore } from 'react';
import { useEdgeClient } from './provider.js';

/** @type {{ rows: readonly Row[], isComplete: boolean }} */
const NO_RESULT = Object.freeze({ rows: Object.freeze([]), isComplete: false });
/** @type {Presence} */
const ALONE = Object.freeze({ peers: Object.freeze([]) });

/** @template T @param {Source<T>} source */
const useSource = ({ subscribe, read }) => useSyncExternalStore(subscribe, read, read);

/**
 * Ends subscriptions after the current commit. StrictMode, and a component that replaces another, subscribe again in
 * the same commit; the client would otherwise drop the data in between.
 * @param {(() => void)[]} stops
 */
const lingering =
  (...stops) =>
  () => {
    for (const stop of stops) queueMicrotask(stop);
  };

/** @param {unknown} value */
const isBeyondJson = (value) => typeof value === 'bigint' || value === Infinity || value === -Infinity;

/** Identifies a value by its content, so that callers can pass literals. @param {unknown} value */
const keyOf = (value) => JSON.stringify(value, (_, it) => (isBeyondJson(it) ? { $number: `${it}` } : it));

/** Returns the same instance for as long as the content is the same. @template T @param {T} value */
function useByContent(value) {
  return useMemo(() => value, [keyOf(value)]);
}

/** @param {EdgeClient} client @param {Query | undefined} query @returns {Source<typeof NO_RESULT>} */
function querySource(client, query) {
  if (!query) return { subscribe: () => () => {}, read: () => NO_RESULT };
  let last = NO_RESULT;
  let isLazy = false;
  /** @type {Row[] | undefined} the rows of a lazy type, which only its watch delivers */
  let delivered;
  const rowsNow = () => {
    try {
      return isLazy ? delivered : client.query(query);
    } catch (error) {
      isLazy = /** @type {CodedError} */ (error).code === 'lazy-type';
      if (!isLazy) throw error;
      return delivered;
    }
  };
  return {
    subscribe: (notify) =>
      lingering(
        client.watch(query, (rows) => {
          delivered = rows;
          notify();
        }),
        client.on('change', notify),
      ),
    read() {
      const rows = rowsNow();
      const isComplete = client.isComplete(query);
      if (rows && (rows !== last.rows || isComplete !== last.isComplete)) last = { rows, isComplete };
      return last;
    },
  };
}

/**
 * Returns the result of a query over the local entities, including pending writes, and renders again when it changes.
 * Use `client.want` to choose which entities the device has. Without a query, the result is empty.
 * @template {TypeName} N @param {(QueryOf<N> & { type: N }) | undefined} query @returns {QueryResult<N>}
 */
export function useQuery(query) {
  const client = useEdgeClient();
  const stable = /** @type {Query | undefined} */ (useByContent(query));
  return /** @type {QueryResult<N>} */ (useSource(useMemo(() => querySource(client, stable), [client, stable])));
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
  return /** @type {DocumentOf<N>} */ ([useSource(source), source.handle]);
}

/** @template T @param {(client: EdgeClient) => T} read */
function useClientValue(read) {
  const client = useEdgeClient();
  return useSource(
    useMemo(
      () => ({
        subscribe: (notify) => lingering(client.on('status', notify), client.on('change', notify)),
        read: () => read(client),
      }),
      [client, read],
    ),
  );
}

/** @param {EdgeClient} client */
const statusOf = (client) => client.status;
/** @param {EdgeClient} client */
const queueOf = (client) => client.queue();

/** Returns the sync status. @returns {EdgeClient['status']} */
export const useStatus = () => useClientValue(statusOf);

/** Returns the stored writes of all tabs, oldest first. @returns {readonly Readonly<Write>[]} */
export const useQueue = () => useClientValue(queueOf);

/**
 * Joins an entity's presence room while the component is mounted, and shares `state`, which is compared by content.
 * @param {Pick<Entity<unknown>, 'name' | 'join'>} entity a handle of the provider's client
 * @param {Json} state @returns {Presence}
 */
export function usePresence(entity, state = {}) {
  const handle = useHandle(entity);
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

/**
 * Returns the same handle for the same entity, so that callers can create one in each render.
 * @template {Pick<Entity<unknown>, 'name'>} H @param {H} handle
 */
export function useHandle(handle) {
  const client = useEdgeClient();
  return useMemo(() => handle, [client, handle.name.type, handle.name.id]);
}
