import { useClient, useQuery } from '@converge/edge/react';
import { lazy, Suspense, type SyntheticEvent, use, useRef, useState } from 'react';
import { nameOf, UserContext } from '../../web/demo';
import { ErrorBoundary } from '../../web/ErrorBoundary';
import { Form } from '../../web/Form';
import { useAttempt, useToast } from '../../web/Toasts';
import { Avatar, Dialog, Icon } from '../../web/ui';
import { type OpenBoard, useBoards } from './boards';
import { lastRank } from './cards';
import { formatTime } from './dates';
import { useDescription } from './descriptions';
import { type Card, COLUMN_IDS, COLUMNS, type ColumnId, type Comment, flatten } from './documents';

const Description = lazy(() => import('./Description'));

export function CardDialog({ card, board, onClose }: { card: Card; board: OpenBoard; onClose: () => void }) {
  const client = useClient();
  const attempt = useAttempt();
  const toast = useToast();
  const targets = useBoards().boards.filter((it) => it.mayEdit || it.id === board.id);
  const handle = client.document('card', card.id);
  const description = useDescription(card.id);
  const [initial] = useState({ title: card.title, board: card.board, column: card.column });
  const form = useRef<HTMLFormElement>(null);

  // The description is saved as it is typed, so users expect any way of closing to keep the other fields too.
  function submit(event: SyntheticEvent) {
    event.preventDefault();
    form.current?.requestSubmit();
  }

  async function save(field: (name: string) => string) {
    if (!board.mayEdit) return onClose();
    // Writing only the edited fields preserves concurrent edits of the others.
    const edited = Object.entries(initial).filter(([name, value]) => field(name) !== value);
    const patch: Partial<Card> = Object.fromEntries(edited.map(([name]) => [name, field(name)]));
    // This one write moves the card to another board. Its comments follow, because it is their parent.
    if (patch.board || patch.column) patch.rank = lastRank(client, field('board'), field('column') as ColumnId);
    if (edited.length) await handle.patch(patch);
    if (patch.board) toast(`Moved to “${targets.find(({ id }) => id === patch.board)?.title}”.`);
    onClose();
  }

  return (
    <Dialog title="Card" onClose={onClose} onCancel={submit}>
      <Form ref={form} onSubmit={save}>
        <fieldset className="fields" disabled={!board.mayEdit}>
          <label className="field wide">
            Title
            <input name="title" defaultValue={initial.title} autoComplete="off" />
          </label>
          <div className="field wide">
            Description
            <ErrorBoundary message="The editor could not be loaded.">
              <Suspense fallback={<div className="editor loading">{description}</div>}>
                <Description id={card.id} mayEdit={board.mayEdit} />
              </Suspense>
            </ErrorBoundary>
          </div>
          <label className="field">
            Board
            <select name="board" defaultValue={initial.board}>
              {targets.map(({ id, title }) => (
                <option key={id} value={id}>
                  {title}
                </option>
              ))}
            </select>
          </label>
          <label className="field">
            Column
            <select name="column" defaultValue={initial.column}>
              {COLUMN_IDS.map((id) => (
                <option key={id} value={id}>
                  {COLUMNS[id]}
                </option>
              ))}
            </select>
          </label>
        </fieldset>
        <div className="actions">
          <button
            type="button"
            className="danger"
            disabled={!board.mayEdit}
            onClick={() => confirm(`Delete “${card.title}” with its comments?`) && attempt(() => handle.delete())}
          >
            Delete
          </button>
          <button type="submit" className="primary">
            Close
          </button>
        </div>
      </Form>
      <Comments card={card.id} board={board} />
    </Dialog>
  );
}

function Comments({ card, board }: { card: string; board: OpenBoard }) {
  const client = useClient();
  const attempt = useAttempt();
  const user = use(UserContext);
  const { rows } = useQuery({ type: 'comment', where: { 'fields.card': card }, orderBy: 'fields.at' });
  async function add(field: (name: string) => string) {
    const comment = { card, author: user, text: field('text'), at: new Date().toISOString() };
    await client.document('comment', crypto.randomUUID()).replace(comment);
  }
  return (
    <section className="part">
      <h3>Comments</h3>
      <ul className="comments">
        {flatten<Comment>(rows).map(({ id, author, text, at }) => (
          <li key={id}>
            <Avatar user={author} />
            <div>
              <small>
                <strong>{nameOf(author)}</strong> · {formatTime(at)}
              </small>
              <p>{text}</p>
            </div>
            {(author === user || board.isOwner) && (
              <button
                type="button"
                className="quiet"
                aria-label={`Delete the comment of ${nameOf(author)}`}
                onClick={() =>
                  confirm(`Delete the comment of ${nameOf(author)}?`) &&
                  attempt(() => client.document('comment', id).delete())
                }
              >
                <Icon name="close" />
              </button>
            )}
          </li>
        ))}
      </ul>
      <Form className="row" isRepeated onSubmit={add}>
        <input
          name="text"
          placeholder="Write a comment"
          aria-label="Write a comment"
          autoComplete="off"
          disabled={!board.mayEdit}
        />
        <button type="submit" disabled={!board.mayEdit}>
          Send
        </button>
      </Form>
    </section>
  );
}
