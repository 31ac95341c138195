import { useClient, useStatus } from '@converge/edge/react';
import { useAttempt } from './Toasts';

/** Shows the connection and all that is only on this device, with a switch that simulates a lost connection. */
export function SyncStatus() {
  const client = useClient();
  const attempt = useAttempt();
  const { phase, code, error, lastSync, unsent } = useStatus();
  const { total, failed } = unsent;
  const isPaused = phase === 'paused';
  const isOffline = isPaused || phase === 'offline' || code === 'offline';
  const isBusy = total > failed || !lastSync || phase === 'connecting' || phase === 'handshake';
  const progress = isBusy ? 'Syncing' : failed ? 'Attention' : 'Synced';
  const state = phase === 'stopped' ? 'Stopped' : isOffline ? 'Offline' : progress;
  return (
    <div className="sync" data-state={state}>
      <span className="dot" />
      <span title={error}>
        <strong>{state}</strong>
        <small className={total ? 'count' : undefined}>
          {total ? `${total} ${total === failed ? 'not saved' : 'unsent'}` : 'Nothing to send'}
        </small>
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
