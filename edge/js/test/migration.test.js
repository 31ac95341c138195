// The database of each released client opens whole, and that client can open it again unless lazy types were used.
/** @import { Json, Options } from '../client/types.js' */
import 'fake-indexeddb/auto';
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { EdgeClient } from '../client/index.js';
import { MemoryLocks } from '../client/memory-tabs.js';
import { result, Store } from '../client/store.js';

const RELEASES = fileURLToPath(new URL('../../../multinode-tests/src/test/resources/release', import.meta.url));
const DONE = { type: 'job', where: { 'fields.state': 'done' }, orderBy: 'fields.due' };
// Older clients run only in browsers.
Object.defineProperties(globalThis, {
  navigator: { value: { locks: new MemoryLocks() } },
  addEventListener: { value: () => {} },
});

/** @param {string} name */
const versionOf = async (name) => (await indexedDB.databases()).find((it) => it.name === name)?.version;

const releases = readdirSync(RELEASES).filter((name) => existsSync(join(RELEASES, name, 'client.tgz')));
assert.notEqual(releases.length, 0, `no release in ${RELEASES} has a client.tgz`);

for (const release of releases) {
  const folder = mkdtempSync(join(tmpdir(), 'converge-migration-'));
  after(() => rmSync(folder, { recursive: true }));
  execFileSync('tar', ['-xzf', join(RELEASES, release, 'client.tgz'), '-C', folder]);

  test(`the database of ${release} keeps its states and writes through files, a rollback and lazy types`, async (t) => {
    const { EdgeClient: Released } = await import(pathToFileURL(join(folder, 'package/client/index.js')).href);
    /** @param {Json} Client @param {Options} [more] @returns {Promise<EdgeClient>} */
    const open = async (Client, more) => {
      const options = { name: release, gateways: ['http://unused.invalid'], documents: ['job'], paused: true };
      const client = await Client.open({ ...options, ...more });
      t.after(() => client.close());
      return client;
    };
    /** @param {EdgeClient} client @param {{ id: string }[]} rows */
    const contentsOf = async (client, rows = client.query(DONE)) => {
      await client.close();
      return [client.device, rows.map(({ id }) => id), client.queue().map(({ command }) => command)];
    };

    await (await open(Released, { device: 'phone' })).close();
    const jobs = ['done', 'open', 'done', 'open'].map((state, id) => ({
      ...{ type: 'job', id: `${id}`, seen: 'AQEGbm9kZS0xAAE', time: 1 },
      state: { fields: { state, due: 9 - id }, deleted: false },
    }));
    const database = await result(indexedDB.open(release, 1));
    const data = database.transaction('local_data', 'readwrite').objectStore('local_data');
    await Promise.all(jobs.map((job) => result(data.put(job, `job|${job.id}`))));
    database.close();
    const writer = await open(Released);
    await writer.document('job', '1').patch({ state: 'done' });
    const expected = await contentsOf(writer);
    assert.deepEqual(expected, ['phone', ['2', '1', '0'], [{ command: 'patch', fields: { state: 'done' } }]]);

    const store = new Store(release, 'relaxed');
    await store.open('other', undefined, () => store.close());
    await store.commit({ files: new Map([['\0row', { size: 5 }]]) });
    assert.deepEqual(await contentsOf(await open(EdgeClient)), expected);
    assert.deepEqual(await contentsOf(await open(Released)), expected);
    assert.equal(await versionOf(release), 1);

    const lazy = await open(EdgeClient, { lazy: ['job'], indexes: { job: [['fields.state', 'fields.due']] } });
    await lazy.sync(); // returns once the tab leads, and has written the keys
    assert.deepEqual(await contentsOf(lazy, await lazy.find(DONE)), expected);
    assert.equal(await versionOf(release), 2);
    assert.deepEqual(await contentsOf(await open(EdgeClient)), expected);
    await store.open('other', undefined, () => {});
    assert.deepEqual(await store.files(''), [['\0row', { size: 5 }]]);
    assert.ok((await store.load()).states.every((state) => 'keys' in state));
    store.close();
  });
}
