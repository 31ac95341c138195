import type { Write } from '@converge/edge';
import { useClient, useQueue } from '@converge/edge/react';
import { reasonOf, useAttempt } from '../../web/Toasts';
import { Icon } from '../../web/ui';
import { COLUMNS, type ColumnId } from './documents';

/** Describes a write with the words that the user typed, which would otherwise be lost. */
function contentOf({ type, command: { command, fields = {} } }: Write) {
  if (type === 'claim') return 'Free the address';
  if (type === 'ydoc') return 'Edit the description';
  if (command === 'delete') return `Delete the ${type}`;
  const { board, column, rank, title, description, summary, text, email, role, user } = fields;
  if (type === 'invitation') return user ? 'Accept' : email ? `Invite ${email}` : `Change the role to ${role}`;
  const parts = [
    command === 'replace' ? `Add a ${type}` : board && 'Move to another board',
    command === 'patch' && (column ? `Move to ${COLUMNS[column as ColumnId]}` : rank && !board && 'Reorder'),
    'public' in fields && `Turn the public link ${fields.public ? 'on' : 'off'}`,
    ...[title, description, summary, text].map((typed) => typed && `“${typed}”`),
  ];
  return parts.filter(Boolean).join(' · ') || 'Remove the description';
}

function causeOf({ rule, why, errors, command }: Write) {
  if (rule !== 'not-allowed') return reasonOf({ errors, message: why });
  return command.fields?.user ? 'The invitation had expired or was withdrawn.' : 'You no longer had permission.';
}

/** Groups the writes that edit one description, because each of them builds on the earlier ones. */
function grouped(writes: readonly Write[]) {
  const groups = new Map<string | number, Write[]>();
  for (const write of writes) {
    const key = write.type === 'ydoc' || 'summary' in (write.command.fields ?? {}) ? write.id : write.seq;
    groups.set(key, [...(groups.get(key) ?? []), write]);
  }
  return [...groups.values()];
}

/** Lists the writes that a node refused. They stay in the queue, also after a restart, until the user decides. */
export function Refusals() {
  const client = useClient();
  const attempt = useAttempt();
  // The part at fault stands for its batch: retrying or dropping it affects all parts.
  const refused = useQueue().filter(({ status, rule }) => status === 'refused' && rule !== 'batch');
  return grouped(refused).map((writes) => {
    const write = writes.reduce((shown, it) => (it.type === 'ydoc' ? shown : it));
    const { id } = write;
    const type = write.type === 'ydoc' ? 'card' : write.type;
    const title = type === 'card' || type === 'board' ? client.document(type, id).view().value.fields.title : undefined;
    return (
      <div className="banner refusal" role="alert" key={write.seq}>
        <Icon name="alert" />
        <div className="what">
          <strong>Refused: {title ?? `your ${type}`}</strong>
          <blockquote>{contentOf(write)}</blockquote>
        </div>
        <details className="why">
          <summary>{causeOf(write)}</summary>
          {write.why}
        </details>
        <div className="actions">
          <button type="button" onClick={() => attempt(() => Promise.all(writes.map((it) => client.retry(it))))}>
            Try again
          </button>
          <button type="button" onClick={() => attempt(() => Promise.all(writes.map((it) => client.drop(it))))}>
            Discard
          </button>
        </div>
      </div>
    );
  });
}
