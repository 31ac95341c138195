// The shop's hub. Outside this repository, import from @converge/edge, and from its other entry points.
import { createServer } from 'node:http';
import { DatabaseSync } from 'node:sqlite';
import { WebSocket } from 'ws';
import { escrow, shareOf } from '../../edge/js/client/escrow.js';
import { EdgeClient } from '../../edge/js/client/index.js';
import { hub, serveTerminals } from '../../edge/js/site/hub.js';
import { SqliteStore } from '../../edge/js/sqlite/index.js';
import { handlerOf, setUpShop, startUplink } from './demo.js';

const [port, nodePort, file = ''] = process.argv.slice(2);
// DEMO ONLY: give each real till a long random token.
const TILLS = new Set(['demo-1', 'demo-2']);
/** The slices of cake that the shop holds, and so can sell without the uplink. */
const RESERVE = 3;

let token = '';
const uplink = await startUplink(Number(nodePort));
const client = await EdgeClient.open({
  ...hub(new SqliteStore(new DatabaseSync(file))),
  gateways: [uplink.url],
  documents: ['order'],
  types: { escrow },
  token: () => token,
  paused: true,
  settings: { longestBackoff: 2000 },
  WebSocket,
});
token = await setUpShop(Number(nodePort), client.device);
for (const type of ['order', 'escrow']) await client.want({ type, prefix: 'harbour/' });
await client.resume();

const cake = client.entity('escrow', 'harbour/carrot-cake');
/** Refills the shop's share while it is online. Waiting for each verdict keeps it from asking twice. */
async function refill() {
  const { value, pending } = cake.view();
  const amount = Math.min(RESERVE, value.available) - shareOf(client, value);
  if (client.status.code || pending || amount <= 0) return;
  const verdict = await client.verdict(await cake.write({ command: 'acquire', amount }));
  if (verdict.status === 'refused') await client.drop(verdict);
}
const keepRefilling = () =>
  refill()
    .catch(console.error)
    .finally(() => setTimeout(keepRefilling, 500));
keepRefilling();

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
