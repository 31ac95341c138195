import { useClient, useLostWork, useStatus } from '@converge/edge/react';

/** Shows the connection and what is only on this device, and lets you try working offline. */
export function SyncSwitch() {
  const client = useClient();
  const { phase, error, lastSync, unsent } = useStatus();
  const isPaused = phase === 'paused';
  const isOffline = isPaused || phase === 'offline' || error;
  const progress = unsent.failed ? `${unsent.total} not saved` : unsent.total || !lastSync ? 'Syncing' : 'Synced';
  return (
    <label title={error}>
      <input type="checkbox" checked={!isPaused} onChange={() => (isPaused ? client.resume() : client.pause())} />
      {isOffline ? `Offline, ${unsent.total} unsent` : progress}
    </label>
  );
}

/** A write can fail long after it was made, for example if the note is no longer shared, or was deleted meanwhile. */
export function LostChanges() {
  return useLostWork().map(({ id, cause, drafts, retry, dismiss }) => {
    const isDeleted = cause.refusalCode === 'deleted';
    const reason = cause.isLost ? 'Someone else changed it at the same time.' : 'It may no longer be shared with you.';
    return (
      <div className="card" role="alert" key={id}>
        <strong>Your changes were not saved: {drafts.note?.fields.title || 'Untitled'}</strong>
        {drafts.text && <textarea aria-label="Your text" value={drafts.text.text} rows={4} readOnly />}
        <details>
          <summary>{isDeleted ? 'Someone else has deleted the note.' : reason}</summary>
          <p>{cause.why}</p>
        </details>
        <div>
          {!isDeleted && (
            <button type="button" onClick={retry}>
              Try again
            </button>
          )}{' '}
          <button type="button" className="quiet" onClick={dismiss}>
            Discard
          </button>
        </div>
      </div>
    );
  });
}
