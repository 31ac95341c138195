// Validation of documents before their writes are queued.
/** @import { Json } from '../client/types.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as v from 'valibot';
import { EdgeClient } from '../client/index.js';
import { MemoryDevice } from '../client/memory.js';
import { NO_LEADER, PAUSED, statesOf, tabOf } from './query-history.js';

const Job = v.object({
  title: v.pipe(v.string(), v.minLength(1)),
  hours: v.optional(v.pipe(v.number(), v.minValue(0))),
  lines: v.optional(v.array(v.object({ 'a/b': v.number() }))),
});

/** Opens a client that has loaded all jobs, or none. @param {Json} [jobs] @param {Json} job @returns {Promise<Json>} */
async function open(jobs, job = Job) {
  const options = { ...PAUSED, ...new MemoryDevice().options(), locks: NO_LEADER };
  /** @type {Json} */
  const client = await EdgeClient.open({ ...options, documents: { job, note: null } });
  const progress = { areas: [{ filter: { type: 'job', prefix: '' }, listings: 0 }], lastSync: 0 };
  if (jobs) await tabOf(client).commit({ ...statesOf(Object.entries(jobs)), progress });
  return client;
}

/** Returns the paths of the errors for which a write is refused. @param {() => unknown} write */
function errorsOf(write) {
  try {
    write();
    return [];
  } catch (/** @type {Json} */ error) {
    assert.equal(error.code, 'invalid');
    return error.errors.map((/** @type {Json} */ it) => it.path);
  }
}

test('an invalid write throws with its paths, and is neither shown nor queued', async () => {
  const client = await open({});
  const job = client.document('job', 'a');
  assert.throws(() => job.patch({ title: 1 }), { message: /^job 'a' is invalid: \/title: / });
  assert.deepEqual(
    errorsOf(() => job.patch({ hours: -1, lines: [{ 'a/b': 'x' }] })),
    ['/title', '/hours', '/lines/0/a~1b'],
  );
  await client.document('note', 'a').patch({ title: 1 });
  assert.deepEqual([job.view().pending, client.queue().length], [0, 1]);
  await job.patch({ title: 'Pump', hours: 1 });
  await assert.rejects(
    job.update((/** @type {Json} */ draft) => Object.assign(draft, { hours: -2 })),
    { code: 'invalid' },
  );
  await job.delete();
});

test('a document that is already invalid stays editable elsewhere', async () => {
  const job = (await open({ a: { hours: -1 } })).document('job', 'a');
  assert.deepEqual(
    [{ lines: [] }, { hours: -2 }, { title: '' }, { hours: 2 }].map((fields) => errorsOf(() => job.patch(fields))),
    [[], ['/hours'], ['/title'], []],
  );
});

test('a write to a document that is not loaded is checked only where it assigns values', async () => {
  const job = (await open()).document('job', 'a');
  const writes = [
    () => job.edit({ op: 'increment', path: 'hours', value: -1 }),
    () => job.patch({ hours: 1 }),
    () => job.patch({ title: null }),
    () => job.edit({ op: 'set', path: 'hours', value: -1 }),
    () => job.replace({ hours: 1 }),
  ];
  assert.deepEqual(writes.map(errorsOf), [[], [], ['/title'], ['/hours'], ['/title']]);
});

test('sealed fields are checked for presence only', async () => {
  const job = (await open({})).document('job', 'a');
  assert.deepEqual(
    errorsOf(() => job.patch({ hours: 'sealed:1:k:AAAA' })),
    ['/title'],
  );
});

test('a validator must be a synchronous Standard Schema', async () => {
  await assert.rejects(open({}, { type: 'object' }), { message: /documents\.job must be a Standard Schema/ });
  const client = await open({}, v.objectAsync({}));
  assert.throws(() => client.document('job', 'a').patch({ n: 1 }), { message: /synchronously/ });
});
