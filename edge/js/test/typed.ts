// Is only compiled: each expected error fails the check if it does not occur.
import * as v from 'valibot';
import { EdgeClient, type SharedDocument, type View } from '../client/exports.js';
import { Sealing } from '../client/sealed.js';

interface Job {
  title: string;
  lines: { id: string }[];
  place: { floor: number };
}

const client = await EdgeClient.open<{ job: Job }>({ documents: ['job'] });
const job = client.document('job', 'a');
const [row] = client.query({ type: 'job', where: { 'fields.place.floor': { gte: 2 } }, orderBy: 'fields.title' });
export const title: string | undefined = row?.value.fields.title;
await job.update((draft) => draft.lines?.push({ id: 'x' }));
await job.patch({ lines: job.view().value.fields.lines, place: null });
await job.edit({ op: 'increment', path: 'place.floor', value: 1 });
await client.want({ type: 'text', prefix: 'a/' });
new Sealing(['title'], []).document(job);

// @ts-expect-error a wrong type name
await EdgeClient.open<{ job: Job }>({ documents: ['jobs'] });
// @ts-expect-error a wrong type name
client.document('jobs', 'a');
// @ts-expect-error a wrong path
client.query({ type: 'job', orderBy: 'fields.titel' });
// @ts-expect-error a wrong path
await client.want({ type: 'job', where: { title: 'a' } });
// @ts-expect-error a wrong path
await job.edit({ op: 'set', path: 'place.flor', value: 1 });
// @ts-expect-error a wrong value
await job.patch({ title: 1 });
// @ts-expect-error views are frozen
job.view().value.fields.lines?.push({ id: 'x' });

await client.want({ type: 'claim', prefix: 'address/' });
export const owner: string | undefined = client.query({ type: 'claim', where: { value: 'b1' } })[0]?.value.owner;
// @ts-expect-error a claim is no document
client.query({ type: 'claim' })[0]?.value.fields;
const insurer = await EdgeClient.open<{ claim: Job }>({ documents: ['claim'] });
export const damage: string | undefined = insurer.query({ type: 'claim' })[0]?.value.fields.title;

const untyped = await EdgeClient.open({ documents: ['job'] });
export const handle: SharedDocument<Job> = untyped.document<Job>('job', 'a');
export const views: View[] = untyped.query({ type: 'counter' });
// @ts-expect-error a wrong field
untyped.query<Job>({ type: 'job' })[0]?.value.fields.titel;

const Task = v.object({ title: v.string(), due: v.optional(v.number(), 0), tags: v.array(v.string()) });
const inferred = await EdgeClient.open({ documents: { task: Task, note: null }, indexes: { task: [['fields.due']] } });
const [task] = await inferred.find({
  type: 'task',
  where: { 'fields.tags': { contains: 'red' } },
  orderBy: ['fields.due', { path: 'fields.title', descending: true }],
});
export const due: number | undefined = task?.value.fields.due;
export const rest: number = inferred.count({ type: 'task', after: task });
await inferred.document('task', 'a').replace({ title: 'Pump', tags: [] });
await inferred.document('note', 'a').patch({ anything: 1 });
// @ts-expect-error a wrong type name
inferred.document('tasks', 'a');
// @ts-expect-error a wrong value
await inferred.document('task', 'a').patch({ due: 'soon' });
// @ts-expect-error a wrong path
inferred.query({ type: 'task', orderBy: [{ path: 'fields.dew' }] });

const write = await client.batch(async (batch) => {
  batch.document('job', 'a').patch({ title: 'pump' });
  batch.text('a').splice(0, 0, 'notes');
  await batch.document('job', 'b').update((draft) => draft.lines?.push({ id: 'x' }));
  await new Sealing(['title'], []).document(batch.document('job', 'c')).patch({ title: 'secret' });
  // @ts-expect-error a wrong type name
  batch.document('jobs', 'a');
  // @ts-expect-error a wrong value
  batch.document('job', 'a').patch({ title: 1 });
  // @ts-expect-error a part has no result of its own
  await client.verdict(await batch.document('job', 'a').delete());
});
await untyped.batch((batch) => batch.entity('counter', 'a').after(write).write({ command: 'increment' }));
