import type { LostWork, Write } from '@converge/edge';
import { useLostWork } from '@converge/edge/react';
import { plainText, readYdoc } from '@converge/edge/yjs';
import { LostBanner } from '../../web/LostBanner';
import { COLUMNS, type ColumnId } from './documents';

/** Describes a write with the words that the user typed, which would otherwise be lost. */
function describe({ type, batch, command: stored }: Write) {
  const { command, fields = {} } = batch ? stored.c : stored;
  if (type === 'claim') return 'Free the address';
  if (command === 'delete') return `Delete the ${type}`;
  const { board, column, rank, title, text, email, role, user } = fields;
  if (type === 'invitation') return user ? 'Accept' : email ? `Invite ${email}` : `Change the role to ${role}`;
  return [
    command === 'replace' ? `Add a ${type}` : board && 'Move to another board',
    command === 'patch' && (column ? `Move to ${COLUMNS[column as ColumnId]}` : rank && !board && 'Reorder'),
    'public' in fields && `Turn the public link ${fields.public ? 'on' : 'off'}`,
    ...[title, text].map((typed) => typed && `“${typed}”`),
  ].filter(Boolean);
}

function contentOf({ id, writes, drafts }: LostWork) {
  const description = drafts.ydoc ? [`Description: “${plainText(readYdoc(drafts.ydoc))}”`] : [];
  return [...writes.filter((write) => write.id === id).flatMap(describe), ...description].join(' · ');
}

/** Lists the changes that a node has refused, or that someone else's change has undone. */
export function LostChanges() {
  return useLostWork().map((work) => {
    const { type, rule, command } = work.cause;
    const title = (work.drafts.card ?? work.drafts.board)?.fields.title ?? `your ${type === 'ydoc' ? 'card' : type}`;
    const isTooLate = rule === 'not-allowed' && command.fields?.user;
    const reason = isTooLate ? 'The invitation had expired or was withdrawn.' : undefined;
    return (
      <LostBanner key={work.id} work={work} title={title} reason={reason}>
        <blockquote>{contentOf(work)}</blockquote>
      </LostBanner>
    );
  });
}
