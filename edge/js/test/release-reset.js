// The JavaScript device of `ResetDevices` in multinode-tests, which has provisional states:
//   node release-reset.js sync|reset|open NODE_URL PACKAGE DATABASE
/** @import { EdgeClient } from '../client/index.js' */
import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { pathToFileURL } from 'node:url';
import { eventually } from './node.js';
import { drain } from './release-writes.js';

const [step = '', node = '', folder = '', file = ''] = process.argv.slice(2);
const [client, sqlite] = await Promise.all(
  ['client', 'sqlite'].map((it) => import(pathToFileURL(join(resolve(folder), it, 'index.js')).href)),
);

/** @type {EdgeClient} */
const kiosk = await client.EdgeClient.open({
  store: new sqlite.SqliteStore(new DatabaseSync(file)),
  device: 'kiosk',
  documents: ['profile'],
  gateways: [node],
  transport: 'http',
  paused: true,
});
const authors = () => kiosk.query({ type: 'profile' }).map(({ value }) => value.fields.by);

/** @type {Record<string, () => Promise<void>>} */
const steps = {
  async sync() {
    await kiosk.want({ type: 'profile', prefix: 'kiosk/' });
    await kiosk.document('profile', 'kiosk/own').patch({ by: 'device' });
    assert.deepEqual(await drain(kiosk), []);
    await eventually(authors, ['lost', 'lost', 'device']);
    await kiosk.sync();
  },
  async reset() {
    await kiosk.resume();
    await eventually(() => kiosk.queue().map(({ status }) => status), ['sending']);
  },
  async open() {
    assert.deepEqual(authors(), ['lost', 'lost', 'device']);
    assert.deepEqual(await drain(kiosk), []);
    await eventually(authors, ['cluster', 'device']);
  },
};
await (steps[step] ?? assert.fail(`unknown step '${step}'`))();
await kiosk.close();
process.exit(0);
