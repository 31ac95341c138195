import { useClient, useQueue, useStatus } from '@converge/edge/react';

/** Shows the connection, and lets you try working without it. */
export function SyncSwitch() {
  const client = useClient();
  const { phase, error, lastSync } = useStatus();
  const unsent = useQueue().filter(({ status }) => status === 'pending' || status === 'sending').length;
  const isPaused = phase === 'paused';
  const isOffline = isPaused || phase === 'offline' || error;
  return (
    <label title={error}>
      <input type="checkbox" checked={!isPaused} onChange={() => (isPaused ? client.resume() : client.pause())} />
      {isOffline ? `Offline, ${unsent} unsent` : unsent || !lastSync ? 'Syncing' : 'Synced'}
    </label>
  );
}

/** A node can refuse a write long after it was made, for example if the note is no longer shared. */
export function Refusals() {
  const client = useClient();
  const refused = useQueue().filter(({ status }) => status === 'refused');
  if (refused.length === 0) return null;

  async function settle(action: 'retry' | 'drop') {
    for (const write of refused) await client[action](write);
  }

  return (
    <div className="card" role="alert">
      <strong>Your changes were not saved. The note may no longer be shared with you.</strong>
      <details>
        <summary>Details</summary>
        <p>{refused[0].why}</p>
      </details>
      <div>
        <button type="button" onClick={() => settle('retry')}>
          Try again
        </button>{' '}
        <button type="button" className="quiet" onClick={() => settle('drop')}>
          Discard
        </button>
      </div>
    </div>
  );
}
