// The shop's hub. Outside this repository, import from @converge/edge, and from its entry points /hub and /sqlite.
/** @import { Json } from '../../edge/js/client/types.js' */
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { WebSocket } from 'ws';
import { EdgeClient } from '../../edge/js/client/index.js';
import { hub, serveTerminals } from '../../edge/js/site/hub.js';
import { SqliteStore } from '../../edge/js/sqlite/index.js';
import { handlerOf, startUplink } from './demo.js';

/** @type {new (file: string) => Json} */
const Database = createRequire(import.meta.url)('better-sqlite3');
const [port, nodePort, file = ''] = process.argv.slice(2);
// DEMO ONLY: give each real till a long random token.
const TILLS = new Set(['demo-1', 'demo-2']);

const uplink = await startUplink(Number(nodePort));
const client = await EdgeClient.open({
  ...hub(new SqliteStore(new Database(file))),
  gateways: [uplink.url],
  documents: ['order'],
  settings: { longestBackoff: 2000 },
  WebSocket,
});
await client.want({ type: 'order', prefix: 'harbour/' });

// The hub also serves the page, so that a till can reload without the uplink.
const server = createServer(handlerOf(uplink));
serveTerminals(client, { server, authenticate: (token) => TILLS.has(token) });
server.on('error', ({ message }) => {
  console.error(`Cannot listen on port ${port}: ${message}. Choose another with --port.`);
  process.exit(1);
});
server.listen(Number(port), '127.0.0.1', () => {
  console.log(`Open http://127.0.0.1:${port}/?till=1 and http://127.0.0.1:${port}/?till=2 in two windows.`);
  console.log(`The head office's console is at http://127.0.0.1:${nodePort}. Press Ctrl-C to stop.`);
});
// `./converge example tills` holds the other end.
process.stdin.on('end', () => process.exit()).resume();
