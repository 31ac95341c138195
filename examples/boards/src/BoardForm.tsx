import { useClient } from '@converge/edge/react';
import { use } from 'react';
import { UserContext } from '../../web/demo';
import { Form } from '../../web/Form';
import { useAttempt } from '../../web/Toasts';
import { Dialog } from '../../web/ui';
import { claimOf } from './addresses';
import type { OpenBoard } from './boards';
import { boardLink } from './route';

/** Creates a board, or renames or deletes the given one. */
export function BoardForm({ board, onClose }: { board?: OpenBoard; onClose: () => void }) {
  const client = useClient();
  const attempt = useAttempt();
  const owner = use(UserContext);

  async function save(field: (name: string) => string) {
    // The id is the secret of the public link, so it must be random.
    const id = board?.id ?? crypto.randomUUID();
    if (board) await client.document('board', id).patch({ title: field('title') });
    else await client.document('board', id).replace({ owner, title: field('title') });
    location.hash = boardLink(id);
    onClose();
  }

  // Cards, comments and invitations disappear with their parent. The address is not its child, so the batch frees it.
  async function remove({ id, title, addresses }: OpenBoard) {
    if (!confirm(`Delete “${title}” with its cards for everybody?`)) return;
    await client.batch((batch) => {
      for (const address of addresses) batch.entity('claim', claimOf(address)).write({ command: 'release', owner });
      batch.document('board', id).delete();
    });
    location.hash = '#boards';
  }

  return (
    <Dialog title={board ? 'Board settings' : 'New board'} onClose={onClose}>
      <Form onSubmit={save}>
        <label className="field">
          Title
          <input name="title" defaultValue={board?.title} autoComplete="off" />
        </label>
        <div className="actions">
          {board && (
            <button type="button" className="danger" onClick={() => attempt(() => remove(board))}>
              Delete board
            </button>
          )}
          <button type="button" onClick={onClose}>
            Cancel
          </button>
          <button type="submit" className="primary">
            Save
          </button>
        </div>
      </Form>
    </Dialog>
  );
}
