import type { Write } from '@converge/edge';
import { useClient, useQueue } from '@converge/edge/react';
import { useAttempt } from '../../web/Toasts';
import { Icon } from '../../web/ui';
import { contentOf, refusalOf } from './reasons';
import { useTitles } from './titles';

/** Lists the writes that a node refused. They stay in the queue, also after a restart, until the user decides. */
export function Refusals() {
  const refused = useQueue().filter((write) => write.status === 'refused');
  const titles = useTitles();
  const bySubject = new Map<string, [Write, ...Write[]]>();
  for (const write of refused) {
    // A job and its note have the same id, and share a banner.
    const key = `${write.type === 'member' ? 'member' : 'job'} ${write.id}`;
    if (!bySubject.get(key)?.push(write)) bySubject.set(key, [write]);
  }
  return [...bySubject].map(([key, writes]) => <Refusal key={key} writes={writes} title={titles.get(writes[0].id)} />);
}

function Refusal({ writes, title }: { writes: [Write, ...Write[]]; title?: string }) {
  const client = useClient();
  const attempt = useAttempt();
  const [first] = writes;
  const settle = (action: 'retry' | 'drop') =>
    attempt(async () => {
      for (const write of writes) await client[action](write);
    });
  const subject = first.type === 'member' ? 'Team change' : (title ?? 'Change to a job');
  return (
    <div className="banner refusal" role="alert">
      <Icon name="alert" />
      <div className="what">
        <strong>Refused: {subject}</strong>
        <blockquote>{contentOf(writes)}</blockquote>
      </div>
      <p className="why">{refusalOf(first)}</p>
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
