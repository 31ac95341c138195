// An application that package.test.js compiles against the package's declarations. Each expected error fails the check
// if it does not occur.
import { EditorView } from '@codemirror/view';
import { EdgeClient, type FileRef } from '@converge/edge';
import { sharedText } from '@converge/edge/codemirror';
import {
  ConvergeProvider,
  useClient,
  useDocument,
  useFile,
  usePresence,
  useQuery,
  useQueue,
  useStatus,
} from '@converge/edge/react';
import * as v from 'valibot';

const Job = v.object({ title: v.string(), due: v.number(), photos: v.array(v.custom<FileRef>(() => true)) });
const Member = v.object({ team: v.string() });
const client = await EdgeClient.open({ documents: { job: Job, member: Member } });

declare module '@converge/edge/react' {
  interface Register {
    client: typeof client;
  }
}

function Details({ id }: { id: string }) {
  const [view, job] = useDocument('job', id);
  const { rows, isComplete } = useQuery({ type: 'job', where: { 'fields.due': { gt: 1 } }, orderBy: 'fields.due' });
  const due: number | undefined = rows[0]?.value.fields.due;
  const team: string | undefined = useQuery(id ? { type: 'member' } : undefined).rows[0]?.value.fields.team;
  const owner: string | undefined = useQuery({ type: 'claim', prefix: 'address/' }).rows[0]?.value.owner;
  const photo = useFile(job, view.value.fields.photos?.[0]);
  const url: string = photo.status === 'ready' ? photo.url : '';
  const { peers } = usePresence(job, { field: 'title' });

  // @ts-expect-error a wrong type name
  useDocument('jobs', id);
  // @ts-expect-error a wrong type name
  useClient().document('jobs', id);
  // @ts-expect-error a wrong path
  useQuery({ type: 'job', orderBy: 'fields.team' });
  // @ts-expect-error a wrong field
  rows[0]?.value.fields.team;
  // @ts-expect-error a wrong value
  job.patch({ due: 'soon' });

  return (
    <label title={[due, team, owner, isComplete, peers[0]?.user, useStatus().phase, useQueue()[0]?.status].join()}>
      <img src={url} alt="" />
      <input value={view.value.fields.title ?? ''} onChange={(event) => job.patch({ title: event.target.value })} />
    </label>
  );
}

export const app = (
  <ConvergeProvider client={client}>
    <Details id="a" />
  </ConvergeProvider>
);

export const editor = new EditorView({ extensions: [sharedText(client.text('a'), { name: 'Ada' })] });
client.text('a').watch((_, splices) => splices.map(({ inserted }) => inserted.toUpperCase()));
// @ts-expect-error a list is not a text
sharedText(client.list('a'));
