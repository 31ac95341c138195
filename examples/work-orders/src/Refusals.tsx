import type { Write } from '@converge/edge';
import { useClient, useQueue } from '@converge/edge/react';
import { contentOf, refusalOf } from './reasons';
import { useAttempt } from './Toasts';
import { Icon } from './ui';

/** Lists the writes that a node refused. They stay in the queue, also after a restart, until the user decides. */
export function Refusals() {
  const refused = useQueue().filter((write) => write.status === 'refused');
  const byEntity = new Map<string, [Write, ...Write[]]>();
  for (const write of refused) {
    const key = `${write.type} ${write.id}`;
    if (!byEntity.get(key)?.push(write)) byEntity.set(key, [write]);
  }
  return [...byEntity].map(([key, writes]) => <Refusal key={key} writes={writes} />);
}

function Refusal({ writes }: { writes: [Write, ...Write[]] }) {
  const client = useClient();
  const attempt = useAttempt();
  const [first] = writes;
  const settle = (action: 'retry' | 'drop') =>
    attempt(async () => {
      for (const write of writes) await client[action](write);
    });
  // The title has left the device with the job, if the user lost access.
  const job = client.document('job', first.id).view().value.fields.title;
  const subject = first.type === 'member' ? 'a team' : job ? `“${job}”` : 'a job';
  return (
    <div className="banner refusal" role="alert">
      <Icon name="alert" />
      <div>
        <strong>Your change to {subject} was refused</strong>
        <p>{refusalOf(first)}</p>
        <blockquote>{contentOf(writes)}</blockquote>
      </div>
      <div className="actions">
        <button type="button" onClick={() => settle('retry')}>
          Try again
        </button>
        <button type="button" onClick={() => settle('drop')}>
          Discard
        </button>
      </div>
    </div>
  );
}
