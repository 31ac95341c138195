import { useClient, useQuery } from '@converge/edge/react';
import { NoteCard } from './NoteCard';
import { LostChanges, SyncSwitch } from './Sync';

export function App({ user }: { user: string }) {
  const client = useClient();
  const { rows, isComplete } = useQuery({ type: 'note' });
  // Rows are in the order of their ids, so these begin with the time.
  const create = () =>
    client.document('note', `${Date.now()}-${crypto.randomUUID()}`).replace({ owner: user, title: '', guests: [] });
  return (
    <>
      <header>
        <h1>Shared notes</h1>
        <SyncSwitch />
        <a href="/" title="Switch user">
          {user}
        </a>
      </header>
      <main>
        <LostChanges />
        {/* A double click creates only one note. */}
        <button type="button" onClick={({ detail }) => detail < 2 && create()}>
          New note
        </button>
        {rows.length === 0 && <p>{isComplete ? 'No notes yet. Create one, and share it.' : 'Loading…'}</p>}
        <div className="notes">
          {rows.toReversed().map(({ id }) => (
            <NoteCard key={id} id={id} user={user} />
          ))}
        </div>
      </main>
    </>
  );
}
