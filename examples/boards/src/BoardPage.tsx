import { useClient, useQuery } from '@converge/edge/react';
import { use, useState } from 'react';
import { nameOf, UserContext } from '../../web/demo';
import { useAttempt } from '../../web/Toasts';
import { Icon } from '../../web/ui';
import { BoardForm } from './BoardForm';
import type { OpenBoard } from './boards';
import { CardDialog } from './CardDialog';
import { Columns } from './Columns';
import { type Card, flatten } from './documents';
import { ShareDialog } from './ShareDialog';

export function BoardPage({ board }: { board: OpenBoard }) {
  const { rows } = useQuery({ type: 'card', where: { 'fields.board': board.id }, orderBy: 'fields.rank' });
  const cards = flatten<Card>(rows);
  // Either 'share', 'settings' or the id of a card.
  const [dialog, setDialog] = useState<string>();
  const close = () => setDialog(undefined);
  const card = cards.find(({ id }) => id === dialog);
  // A card that returns to this board must not open again.
  if (dialog && !card && dialog !== 'share' && dialog !== 'settings') close();
  return (
    <div className="board">
      <header className="heading">
        <div>
          <h1>{board.title}</h1>
          <p className="facts">
            <span>{board.isOwner ? 'Your board' : `Shared by ${nameOf(board.owner)}`}</span>
            {board.addresses[0] && (
              <span className="address" title="Address">
                <Icon name="pin" />
                {board.addresses[0]}
              </span>
            )}
            {board.public && <em className="badge">Public</em>}
            {!board.mayEdit && <em className="badge">View only</em>}
          </p>
        </div>
        <div className="actions">
          {board.isOwner ? (
            <button type="button" onClick={() => setDialog('settings')}>
              Settings
            </button>
          ) : (
            <Leave board={board} />
          )}
          <button type="button" className="primary" disabled={!board.isOwner} onClick={() => setDialog('share')}>
            <Icon name="teams" />
            Share
          </button>
        </div>
      </header>
      <Columns board={board} cards={cards} onOpen={setDialog} />
      {card && <CardDialog key={card.id} card={card} board={board} onClose={close} />}
      {dialog === 'share' && <ShareDialog board={board} onClose={close} />}
      {dialog === 'settings' && <BoardForm board={board} onClose={close} />}
    </div>
  );
}

function Leave({ board }: { board: OpenBoard }) {
  const client = useClient();
  const attempt = useAttempt();
  const user = use(UserContext);
  // A user can have accepted several invitations to one board.
  const { rows } = useQuery({ type: 'invitation', where: { 'fields.board': board.id, 'fields.user': user } });
  async function leave() {
    if (!confirm(`Leave “${board.title}”? You will need a new invitation to return.`)) return;
    await client.batch((batch) => {
      for (const { id } of rows) batch.document('invitation', id).delete();
    });
    location.hash = '#boards';
  }
  return (
    <button type="button" disabled={!rows.length} onClick={() => attempt(leave)}>
      Leave
    </button>
  );
}
