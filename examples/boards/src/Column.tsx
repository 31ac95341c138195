import type { ReactNode, Ref } from 'react';
import { COLUMNS, type ColumnId } from './documents';

export function Column(props: { column: ColumnId; count: number; ref?: Ref<HTMLElement>; children: ReactNode }) {
  const { column, count, ref, children } = props;
  return (
    <section className="column" ref={ref} data-column={column} aria-label={COLUMNS[column]}>
      <h2>
        <span className="dot" />
        {COLUMNS[column]}
        <small>{count}</small>
      </h2>
      {children}
    </section>
  );
}
