/** @import { FileRef } from '../client/files-types.js' */
/** @import { CodedError, Named } from '../client/types.js' */
/** @import { FileState } from './types.js' */
import { useEffect, useMemo, useState } from 'react';
import { useEdgeClient } from './provider.js';

const TRANSIENT = ['file-missing', 'offline', 'overloaded', 'timeout', 'paused', 'unavailable', 'unauthenticated'];
const DENIED = ['not-allowed', 'not-found'];
const FIRST_RETRY = 500;
const LONGEST_RETRY = 30_000;
/** @type {FileState} */
const NONE = Object.freeze({ status: 'none' });
/** @type {FileState} */
const LOADING = Object.freeze({ status: 'loading' });

/**
 * Loads an attachment from the device or a node. If the device is offline or the file is not uploaded yet, retries with
 * back-off and after reconnecting. If access is denied, retries when that may have changed.
 * `url` is an object URL that is valid while the component shows this file.
 * @param {{ name?: Named, file(ref: FileRef, options: { signal: AbortSignal }): Promise<Blob> }} handle a document of
 * the provider's client, which may be sealed
 * @param {FileRef | null | undefined} ref @returns {FileState}
 */
export function useFile(handle, ref) {
  const client = useEdgeClient();
  const { name } = handle;
  // Handles and references are often new copies. A sealed handle has no name, but its files have unique hashes.
  const wanted = useMemo(() => ref && { handle, ref }, [client, name?.type, name?.id, ref?.$file, ref?.type]);
  const [last, setLast] = useState(/** @type {{ wanted: object, state: FileState } | undefined} */ (undefined));

  useEffect(() => {
    if (!wanted) return;
    const aborter = new AbortController();
    const { signal } = aborter;
    /** @type {ReturnType<typeof setTimeout> | undefined} set only between two attempts */
    let timer;
    let url = '';
    let failures = 0;
    const entity = wanted.handle.name && client.entity(wanted.handle.name.type, wanted.handle.name.id);
    const access = () => JSON.stringify([client.groups, client.status.session, entity?.view().seen]);
    /** @type {string | undefined} the access with which the last attempt began, if it was denied */
    let denied;
    /** @type {(() => void) | undefined} */
    let unwatch;
    const reconsider = () => {
      if (denied && denied !== access()) load();
    };
    const load = async () => {
      const before = access();
      denied = undefined;
      clearTimeout(timer);
      timer = undefined;
      try {
        const blob = await wanted.handle.file(wanted.ref, { signal });
        if (signal.aborted) return;
        url = URL.createObjectURL(blob);
        setLast({ wanted, state: { status: 'ready', blob, url } });
      } catch (thrown) {
        if (signal.aborted) return;
        const error = /** @type {CodedError} */ (thrown);
        const isTransient = TRANSIENT.includes(error.code);
        if (isTransient) timer = setTimeout(load, Math.min(FIRST_RETRY * 2 ** failures++, LONGEST_RETRY));
        setLast({ wanted, state: { status: isTransient ? 'waiting' : 'failed', error } });
        if (!DENIED.includes(error.code)) return;
        denied = before;
        // A document can be shared without a change of the user's groups.
        unwatch ??= entity?.watch(reconsider);
        reconsider();
      }
    };
    let { session } = client.status;
    const stop = client.on('status', (status) => {
      if (status.isSignedOut) URL.revokeObjectURL(url);
      if (status.isSignedOut || (timer && status.session && status.session !== session)) load();
      session = status.session;
      if (session) reconsider();
    });
    const stopGroups = client.on('groups', reconsider);
    load();
    return () => {
      aborter.abort();
      stop();
      stopGroups();
      unwatch?.();
      clearTimeout(timer);
      if (url) URL.revokeObjectURL(url);
      // A hidden component keeps its state, and must not show the revoked URL when it returns.
      setLast(undefined);
    };
  }, [client, wanted]);

  if (!wanted) return NONE;
  return last && last.wanted === wanted ? last.state : LOADING;
}
