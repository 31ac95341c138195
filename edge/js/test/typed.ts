// Is only compiled: each expected error fails the check if it does not occur.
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

const untyped = await EdgeClient.open({ documents: ['job'] });
export const handle: SharedDocument<Job> = untyped.document<Job>('job', 'a');
export const views: View[] = untyped.query({ type: 'counter' });
// @ts-expect-error a wrong field
untyped.query<Job>({ type: 'job' })[0]?.value.fields.titel;
