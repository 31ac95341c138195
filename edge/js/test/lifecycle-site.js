// The site of `LifecycleTest`: a hub whose terminals count and edit a Yjs document, and an office that edits it too.
//
//   node lifecycle-site.js leave|return FILE GATEWAY TOKEN CLOCK_OFFSET
import assert from 'node:assert/strict';
import { WebSocket } from 'ws';
import * as Y from 'yjs';
import { EdgeClient } from '../client/index.js';
import { MemoryStore } from '../client/memory.js';
import { YjsProvider, ydoc } from '../yjs/index.js';
import { eventually } from './node.js';
import { openTerminal, startHub } from './site.js';
import { openSqlite } from './sqlite.js';

const [step, file, gateway, token, offset] = process.argv.slice(2);
const { now } = Date;
Date.now = () => now() + Number(offset);

/** Enough events for a checkpoint, so that the nodes compact what the site has not seen. */
const EDITS = 110;
const models = { documents: [], types: { ydoc } };
const online = { ...models, gateways: [String(gateway)], token, WebSocket };

const site = await startHub(openSqlite(file), online);
const terminals = [await openTerminal(site.origin, models), await openTerminal(site.origin, models)];
const office = await EdgeClient.open({ ...online, store: new MemoryStore() });
/** @param {EdgeClient} client */
const edit = (client) => new YjsProvider(client, 'site', new Y.Doc());
/** @param {EdgeClient} client */
const increment = (client) => client.entity('counter', 'site').write({ command: 'increment' });
/** @param {YjsProvider} provider */
const textOf = (provider) => provider.doc.getText().toString();
/** Waits until nodes have confirmed all writes of a client, and held none. @param {EdgeClient} client */
const settle = (client) =>
  eventually(async () => {
    const { error } = await client.sync();
    return [error, client.queue().filter(({ status, isIn }) => status !== 'safe' || !isIn)];
  }, [undefined, []]);
const editors = terminals.map(edit);

if (step === 'leave') {
  const authors = [edit(office), edit(office)];
  authors[0]?.doc.getText().insert(0, '|');
  for (const editor of [...editors, ...authors]) await eventually(() => textOf(editor), '|');
  await site.client.pause();
  for (const [at, terminal] of terminals.entries()) {
    editors[at]?.doc.getText().insert(at, `${at}`);
    await increment(terminal);
    for (const editor of editors) await eventually(() => textOf(editor).length, at + 2);
  }
  // Alternating authors keep the edits from being joined.
  for (let at = 0; at < EDITS; at++) authors[at % 2]?.doc.getText().insert(1, '.');
  await increment(office);
  await settle(office);
  await authors[0]?.compact();
  await eventually(() => office.entity('ydoc', 'site').view().pending, 0);
  await settle(office);
} else {
  await site.client.resume();
  await settle(site.client);
  for (const editor of [...editors, edit(office)]) await eventually(() => textOf(editor), `01|${'.'.repeat(EDITS)}`);
  for (const terminal of terminals) assert.deepEqual((await terminal.entity('counter', 'site').read()).value, 3);
}
await Promise.all([...terminals, office].map((client) => client.close()));
await site.close();
process.exit();
