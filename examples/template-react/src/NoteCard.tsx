import { useClient, useDocument } from '@converge/edge/react';
import { bindTextarea } from '@converge/edge/textarea';
import { useCallback, useState } from 'react';

export function NoteCard({ id, user }: { id: string; user: string }) {
  const client = useClient();
  const [view, note] = useDocument('note', id);
  const { owner, title = '', guests = [] } = view.value.fields;
  const bindBody = useCallback((area: HTMLTextAreaElement) => bindTextarea(area, client.text(id)), [client, id]);

  // React keeps the caret in place only if the input's value changes during the event.
  const [typed, setTyped] = useState<string>();
  function rename(title: string) {
    setTyped(title);
    note.patch({ title }).finally(() => setTyped(undefined));
  }

  function share(form: FormData) {
    const address = String(form.get('address')).toLowerCase();
    if (!guests.includes(address)) note.patch({ guests: [...guests, address] });
  }

  function unshare(guest: string) {
    if (confirm(`Stop sharing this note with ${guest}?`)) note.patch({ guests: guests.filter((it) => it !== guest) });
  }

  return (
    <article className="card">
      <input
        className="title"
        aria-label="Title"
        placeholder="Untitled"
        value={typed ?? title}
        onChange={({ target }) => rename(target.value)}
      />
      <textarea ref={bindBody} aria-label="Text" placeholder="Write together…" rows={6} />
      {owner === user ? (
        <>
          {guests.map((guest) => (
            <div className="row" key={guest}>
              <p>Shared with {guest}</p>
              <button type="button" className="quiet" onClick={() => unshare(guest)}>
                Remove
              </button>
            </div>
          ))}
          <form className="row" action={share}>
            <input name="address" type="email" aria-label="Share with" placeholder="E-mail address" required />
            <button type="submit">Share</button>
            <button type="button" className="quiet" onClick={() => confirm('Delete this note?') && note.delete()}>
              Delete
            </button>
          </form>
        </>
      ) : (
        <p>Shared by {owner}</p>
      )}
    </article>
  );
}
