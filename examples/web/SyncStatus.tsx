import { useClient, useQueue, useStatus } from '@converge/edge/react';
import { useAttempt } from './Toasts';

/** Shows the connection and the unsent writes, with a switch that simulates a lost connection. */
export function SyncStatus() {
  const client = useClient();
  const attempt = useAttempt();
  const { phase, code, error, lastSync } = useStatus();
  const unsent = useQueue().filter(({ status }) => status === 'pending' || status === 'sending').length;
  const isPaused = phase === 'paused';
  const isOffline = isPaused || phase === 'offline' || code === 'offline';
  const isBusy = unsent > 0 || !lastSync || phase === 'connecting' || phase === 'handshake';
  const state = phase === 'stopped' ? 'Stopped' : isOffline ? 'Offline' : isBusy ? 'Syncing' : 'Synced';
  return (
    <div className="sync" data-state={state}>
      <span className="dot" />
      <span title={error}>
        <strong>{state}</strong>
        <small>{unsent ? `${unsent} unsent` : 'Nothing to send'}</small>
      </span>
      <input
        type="checkbox"
        role="switch"
        aria-label="Sync"
        aria-checked={!isPaused}
        checked={!isPaused}
        onChange={() => attempt(() => (isPaused ? client.resume() : client.pause()))}
      />
    </div>
  );
}
