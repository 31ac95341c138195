// Loads the documents under a prefix on a new device, and prints the milliseconds until the first and the last.
//
//   node first-load.js GATEWAY TRANSPORT PREFIX COUNT
import { setTimeout } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { EdgeClient } from '../client/index.js';
import { MemoryStore } from '../client/memory.js';

const [gateway = '', transport, prefix, count] = process.argv.slice(2);
const start = performance.now();
const client = await EdgeClient.open({
  store: new MemoryStore(),
  gateways: [gateway],
  transport: transport === 'http' ? 'http' : 'websocket',
  WebSocket: /** @type {import('../client/types.js').Json} */ (WebSocket),
  documents: ['note'],
});
await client.want({ type: 'note', prefix });
for (const least of [1, Number(count)]) {
  while (client.count({ type: 'note' }) < least) await setTimeout(100);
  console.log(Math.round(performance.now() - start));
}
await client.close();
