import { useClient, useQuery, useQueue } from '@converge/edge/react';
import { Accessibility, KeyboardSensor, PointerActivationConstraints, PointerSensor } from '@dnd-kit/dom';
import { move } from '@dnd-kit/helpers';
import { DragDropProvider, useDroppable } from '@dnd-kit/react';
import { useSortable } from '@dnd-kit/react/sortable';
import { type ReactNode, useState } from 'react';
import { Form } from '../../web/Form';
import { useAttempt } from '../../web/Toasts';
import { Icon } from '../../web/ui';
import type { OpenBoard } from './boards';
import { Column } from './Column';
import { type Layout, lastRank, layoutOf, place, withLast } from './cards';
import { useDescription } from './descriptions';
import { type Card, COLUMN_IDS, COLUMNS, type ColumnId } from './documents';

/** A mouse or a long touch drags a card by any part of it. The keyboard uses its handle. */
const SENSORS = [
  PointerSensor.configure({
    activatorElements: (card) => [card.element],
    preventActivation: () => false,
    // By default, a slow click would drag the card instead of opening it.
    activationConstraints: ({ pointerType }) => [
      pointerType === 'touch'
        ? new PointerActivationConstraints.Delay({ value: 250, tolerance: 5 })
        : new PointerActivationConstraints.Distance({ value: 5 }),
    ],
  }),
  KeyboardSensor,
];

/** Where a drag ends on a card and on the space below it, the card decides. */
const COLUMN_PRIORITY = 1;

type Named = { operation: Record<'source' | 'target', { data: { name?: string } } | null>; canceled?: boolean };

/** By default, screen readers would announce ids. */
const ANNOUNCER = Accessibility.configure({
  announcements: {
    dragstart: ({ operation }: Named) => `Picked up ${operation.source?.data.name}.`,
    dragover: ({ operation: { source, target } }: Named) =>
      target && target.data.name !== source?.data.name ? `Moved to ${target.data.name}.` : undefined,
    dragend: ({ operation, canceled }: Named) => `${canceled ? 'Put back' : 'Dropped'} ${operation.source?.data.name}.`,
  },
});

interface Props {
  board: OpenBoard;
  /** Sorted by rank. */
  cards: Card[];
  onOpen(id: string): void;
}

export function Columns({ board, cards, onOpen }: Props) {
  const client = useClient();
  const attempt = useAttempt();
  // A drag rearranges a copy, so that it writes once and other users' changes do not move its target.
  const [draft, setDraft] = useState<Layout>();
  const stored = layoutOf(cards);
  const layout = draft ?? stored;

  async function drop(id: string) {
    const column = COLUMN_IDS.find((it) => layout[it].some((card) => card.id === id));
    if (!column || !cards.some((card) => card.id === id)) return;
    const positionIn = (it: Layout) => it[column].findIndex((card) => card.id === id);
    if (positionIn(layout) !== positionIn(stored)) await place(client, id, column, layout[column]);
  }

  return (
    <DragDropProvider
      sensors={SENSORS}
      plugins={(defaults) => [...defaults, ANNOUNCER]}
      onDragStart={() => setDraft(stored)}
      onDragOver={(event) => {
        const { source, target } = event.operation;
        const column = COLUMN_IDS.find((it) => it === target?.id);
        setDraft(column ? withLast(layout, column, String(source?.id)) : move(layout, event));
      }}
      onDragEnd={async ({ canceled, operation: { source } }) => {
        if (source && !canceled) await attempt(() => drop(String(source.id)));
        // The next drag may have begun while the write was stored.
        setDraft((present) => (present === layout ? undefined : present));
      }}
    >
      <div className="columns">
        {COLUMN_IDS.map((column) => (
          <Target key={column} board={board} column={column} count={layout[column].length}>
            {layout[column].map((card, index) => (
              <Tile key={card.id} card={card} column={column} index={index} mayEdit={board.mayEdit} onOpen={onOpen} />
            ))}
          </Target>
        ))}
      </div>
    </DragDropProvider>
  );
}

function Target(props: { board: OpenBoard; column: ColumnId; count: number; children: ReactNode }) {
  const { board, column, count, children } = props;
  const client = useClient();
  const name = COLUMNS[column];
  const { ref } = useDroppable({ id: column, collisionPriority: COLUMN_PRIORITY, data: { name } });
  async function add(field: (name: string) => string) {
    const card = { board: board.id, column, rank: lastRank(client, board.id, column), title: field('title') };
    await client.document('card', crypto.randomUUID()).replace(card);
  }
  return (
    <Column column={column} count={count}>
      <ul>{children}</ul>
      <div className="tail" ref={ref}>
        <Form className="add" isRepeated onSubmit={add}>
          <input
            name="title"
            placeholder="Add a card"
            aria-label={`Add a card to ${name}`}
            autoComplete="off"
            disabled={!board.mayEdit}
          />
          <button type="submit" aria-label={`Add to ${name}`} disabled={!board.mayEdit}>
            <Icon name="plus" />
          </button>
        </Form>
      </div>
    </Column>
  );
}

function Tile(props: { card: Card; column: ColumnId; index: number; mayEdit: boolean; onOpen(id: string): void }) {
  const { card, column, index, mayEdit, onOpen } = props;
  const { id, title } = card;
  const summary = useDescription(id);
  const { ref, handleRef } = useSortable({ id, index, group: column, disabled: !mayEdit, data: { name: title } });
  const comments = useQuery({ type: 'comment', where: { 'fields.card': id } }).rows.length;
  const isUnsent = useQueue().some((write) => write.id === id && ['pending', 'sending'].includes(write.status));
  return (
    <li className="tile" ref={ref}>
      <button type="button" className="open" onClick={() => onOpen(id)}>
        {title}
      </button>
      <button type="button" className="grip" ref={handleRef} aria-label={`Move ${title}`} disabled={!mayEdit}>
        <Icon name="grip" />
      </button>
      {summary && <p className="summary">{summary}</p>}
      {(comments > 0 || isUnsent) && (
        <p className="facts">
          {comments > 0 && (
            <span>
              <Icon name="comment" />
              {comments === 1 ? '1 comment' : `${comments} comments`}
            </span>
          )}
          {isUnsent && <em className="badge">Not synced</em>}
        </p>
      )}
    </li>
  );
}
