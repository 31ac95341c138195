import { Icon } from '../../web/ui';
import { formatDate, today } from './dates';
import type { Job } from './documents';

export function Due({ due = '', state }: Partial<Pick<Job, 'due' | 'state'>>) {
  const isOverdue = state !== 'done' && due < today();
  return (
    <span className={isOverdue ? 'fact overdue' : 'fact'}>
      <Icon name="calendar" />
      {formatDate(due)}
      {isOverdue && ', overdue'}
    </span>
  );
}
