import { useState } from 'react';
import { Session } from '../../web/Session';
import { Avatar, Brand, Empty, Icon } from '../../web/ui';
import { BoardForm } from './BoardForm';
import { BoardPage } from './BoardPage';
import { useBoards } from './boards';
import { Invitations } from './Invitations';
import { LostChanges } from './LostChanges';
import { boardLink, useRoute } from './route';

export function App() {
  const { boards, isComplete } = useBoards();
  const { boardId, address } = useRoute();
  const [isCreating, setCreating] = useState(false);
  const board = boards.find((it) => (address ? it.addresses.includes(address) : it.id === boardId));
  return (
    <div className="app">
      <header className="masthead">
        <a href="#boards">
          <Brand />
        </a>
      </header>
      <nav aria-label="Boards">
        {boards.map(({ id, title }) => (
          <a key={id} href={boardLink(id)} aria-current={id === board?.id ? 'page' : undefined}>
            <Icon name="board" />
            <span>{title}</span>
          </a>
        ))}
        <button type="button" aria-label="New board" onClick={() => setCreating(true)}>
          <Icon name="plus" />
          <span>New board</span>
        </button>
      </nav>
      <Session />
      <main>
        <div className="banners">
          <LostChanges />
          <Invitations />
        </div>
        {board ? (
          <BoardPage key={board.id} board={board} />
        ) : !isComplete ? (
          <Empty title="Loading your boards" />
        ) : boardId || address ? (
          <Empty title="This board is not available">It does not exist, or is not shared with you.</Empty>
        ) : (
          <Overview />
        )}
      </main>
      {isCreating && <BoardForm onClose={() => setCreating(false)} />}
    </div>
  );
}

function Overview() {
  const { boards } = useBoards();
  return (
    <div className="overview">
      <h1>Your boards</h1>
      <ul>
        {boards.map(({ id, title, owner, isOwner, mayEdit }) => (
          <li key={id}>
            <a className="card" href={boardLink(id)}>
              <Avatar user={owner} />
              <span>
                <strong>{title}</strong>
                <small>{isOwner ? 'You own this board' : mayEdit ? 'You can edit' : 'You can view'}</small>
              </span>
            </a>
          </li>
        ))}
      </ul>
      {!boards.length && <Empty title="No boards yet">Create one, or ask for an invitation.</Empty>}
    </div>
  );
}
