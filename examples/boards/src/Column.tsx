import type { ReactNode } from 'react';
import { COLUMNS, type ColumnId } from './documents';

export function Column({ column, count, children }: { column: ColumnId; count: number; children: ReactNode }) {
  return (
    <section className="column" data-column={column} aria-label={COLUMNS[column]}>
      <h2>
        <span className="dot" />
        {COLUMNS[column]}
        <small>{count}</small>
      </h2>
      {children}
    </section>
  );
}
