// The fields of the documents. These schemas type the client and check writes on the device; nodes enforce the JSON
// Schemas next to node.conf.
import type { DocumentView } from '@converge/edge';
import * as v from 'valibot';

export const STATES = { open: 'Open', started: 'In progress', done: 'Done' } as const;
export const ROLES = { worker: 'Worker', lead: 'Lead' } as const;

const line = v.pipe(v.string(), v.maxLength(80, 'Use at most 80 characters.'));

const Photo = v.object({
  id: v.string(),
  $file: v.string(),
  size: v.pipe(v.number(), v.maxValue(20_000_000, 'A photo must not exceed 20 MB.')),
  type: v.pipe(v.string(), v.startsWith('image/', 'Only images can be attached.')),
  name: v.optional(v.string()),
});

export const Job = v.object({
  team: v.string(),
  title: v.pipe(line, v.nonEmpty('Enter a title.')),
  site: line,
  due: v.pipe(v.string(), v.isoDate('Choose a date.')),
  assignee: v.string(),
  state: v.picklist(['open', 'started', 'done']),
  photos: v.optional(v.array(Photo)),
});

export const Member = v.object({
  team: v.string(),
  user: v.string(),
  role: v.picklist(['lead', 'worker']),
  accepted: v.boolean(),
});

export type Job = v.InferInput<typeof Job>;
export type Member = v.InferInput<typeof Member>;
export type JobView = DocumentView<Job>;

/** Returns the keys of a table of labels with their literal types. */
export const keysOf = <K extends string>(labels: Record<K, string>) => Object.keys(labels) as K[];
