import { rankBetween } from '@converge/edge/rank';
import type { Client } from '@converge/edge/react';
import { type Card, type ColumnId, flatten } from './documents';

/** The cards of each column, in their order. */
export type Layout<C = Card> = Record<ColumnId, C[]>;

export function layoutOf<C extends Card>(sorted: C[]): Layout<C> {
  const within = (column: ColumnId) => sorted.filter((card) => card.column === column);
  return { todo: within('todo'), doing: within('doing'), done: within('done') };
}

/** Returns a layout in which a card is the last of a column. */
export function withLast(layout: Layout, column: ColumnId, id: string): Layout {
  const cards = Object.values(layout).flat();
  const without = (it: ColumnId) => layout[it].filter((card) => card.id !== id);
  const next = { todo: without('todo'), doing: without('doing'), done: without('done') };
  next[column].push(...cards.filter((card) => card.id === id));
  return next;
}

/** Returns the rank after the last card of a column. */
export function lastRank(client: Client, board: string, column: ColumnId) {
  const where = { 'fields.board': board, 'fields.column': column };
  const last = flatten<Card>(client.query({ type: 'card', where, orderBy: 'fields.rank' })).at(-1);
  return rankBetween(last?.rank ?? null, null);
}

/** Stores the position of a card that was dropped among the cards of a column. */
export function place(client: Client, id: string, column: ColumnId, cards: Card[]) {
  const position = cards.findIndex((card) => card.id === id);
  let rank = cards[position - 1]?.rank ?? null;
  // Two devices can choose the same rank. Nothing fits between those cards, so the later ones get new ranks too.
  let end = position + 1;
  while (cards[end]?.rank === rank) end++;
  return client.batch((batch) => {
    // A batch has at most 100 parts.
    for (const card of cards.slice(position, Math.min(end, position + 100))) {
      rank = rankBetween(rank, cards[end]?.rank ?? null);
      batch.document('card', card.id).patch(card.id === id ? { column, rank } : { rank });
    }
  });
}
