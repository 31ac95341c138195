import type { Edit, LostWork, Write } from '@converge/edge';
import { useClient, useLostWork } from '@converge/edge/react';
import { nameOf } from '../../web/demo';
import { LostBanner } from '../../web/LostBanner';
import { type Job, STATES } from './documents';
import { Picture } from './Photos';

function describeField([name, value]: [string, unknown]) {
  if (name === 'state') return `Set the status to “${STATES[value as Job['state']]}”`;
  if (name === 'assignee') return value ? `Assign to ${nameOf(String(value))}` : 'Remove the assignee';
  return `Set ${name} to “${value}”`;
}

function describe({ command: { command, fields = {}, edits = [] } }: Write) {
  if (command === 'delete') return 'Delete';
  const photos = (edits as Edit[]).map(({ op }) => (op === 'push' ? 'Add a photo' : 'Remove a photo'));
  return [...Object.entries(fields).map(describeField), ...photos];
}

/** Describes the changes to a job and its note, so that the user can pass them on. */
function contentOf({ writes, drafts }: LostWork) {
  const note = drafts.text ? [`Note: “${drafts.text.text}”`] : [];
  return [...writes.flatMap(describe), ...note].join(' · ');
}

/** Lists the changes that a node has refused, or that someone else's change has undone. */
export function LostChanges() {
  const client = useClient();
  return useLostWork().map((work) => {
    const title = work.drafts.job?.fields.title ?? (work.cause.type === 'member' ? 'Team change' : 'Change to a job');
    return (
      <LostBanner key={work.id} work={work} title={title}>
        <blockquote>{contentOf(work)}</blockquote>
        {work.files.map(({ ref }) => (
          <Picture key={ref.id} job={client.document('job', work.id)} photo={ref} />
        ))}
      </LostBanner>
    );
  });
}
