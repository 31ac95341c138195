// Describes failed writes to users.
import type { Command, Edit, Write } from '@converge/edge';
import { nameOf } from '../../web/demo';
import { reasonOf } from '../../web/Toasts';
import { type Job, STATES } from './documents';

export function refusalOf({ rule, why, errors }: Write) {
  if (rule !== 'not-allowed') return reasonOf({ errors, message: why });
  return 'You no longer had permission.';
}

function describeField([name, value]: [string, unknown]) {
  if (name === 'state') return `Set the status to “${STATES[value as Job['state']]}”`;
  if (name === 'assignee') return value ? `Assign to ${nameOf(String(value))}` : 'Remove the assignee';
  return `Set ${name} to “${value}”`;
}

function describeTyping(commands: Command[]) {
  const typed = commands.flatMap(({ runs = {} }) => Object.values<{ text?: string }>(runs).map((run) => run.text));
  return typed.length ? `Add to the note: “${typed.join('')}”` : 'Delete from the note';
}

/** Describes what writes to one document and its note contain, so that the user can pass it on. */
export function contentOf(writes: readonly Write[]) {
  const commandsOf = (isText: boolean) =>
    writes.filter(({ type }) => (type === 'text') === isText).map((write) => write.command);
  const parts = commandsOf(false).flatMap(({ command, fields = {}, edits = [] }) => {
    if (command === 'delete') return 'Delete';
    const photos = (edits as Edit[]).map(({ op }) => (op === 'push' ? 'Add a photo' : 'Remove a photo'));
    return [...Object.entries(fields).map(describeField), ...photos];
  });
  if (commandsOf(true).length) parts.push(describeTyping(commandsOf(true)));
  return parts.join(' · ');
}
