/** @import { Json } from '../client/types.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FileUploads } from '../client/files-uploads.js';
import { settingsOf } from '../client/settings.js';

const HASH = 'a'.repeat(64);

/** Returns the statuses that uploads report for a hidden entity, once its write is forgotten. @param {string} status */
async function reportsAfter(status) {
  const row = { type: 'job', id: 'a', hash: HASH, blob: new Blob(['photo']), isUnsent: true, used: 0 };
  const writes = [{ status, command: { value: { $file: HASH, size: 5 } } }];
  /** @type {string[]} */
  const reports = [];
  /** @type {Json} */
  const tab = {
    options: {
      gateways: ['http://a'],
      fetch: async () => Response.json({ type: '/problems/not-found' }, { status: 404 }),
    },
    settings: settingsOf(),
    status: {},
    mirror: { models: new Set(['job']), view: () => ({ isLoaded: true }), queue: { of: () => writes } },
    hold: () => () => {},
    announce: (/** @type {string} */ _, /** @type {Json} */ event) => reports.push(event.status),
  };
  /** @type {Json} */
  const files = { isReferenced: () => false };
  /** @type {Json} */
  const worker = { isCurrent: () => true, isOnline: () => true, change: async () => {} };
  const uploads = new FileUploads(tab, files, worker, new AbortController().signal);
  for (let run = 0; run < 3; run++) {
    await uploads.run([['key', row]]);
    uploads.hurry();
    writes.length = 0;
  }
  return reports;
}

test('an unsent file stays after a loss of access', async () => {
  assert.deepEqual(await reportsAfter('safe'), ['failed', 'failed', 'failed']);
});

test('an unsent file is deleted once its refused write is dropped', async () => {
  assert.deepEqual(await reportsAfter('refused'), ['failed', 'dropped']);
});
