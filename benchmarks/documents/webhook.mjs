import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { folder } from './servers.mjs';

/** Starts a receiver on loopback, and returns its webhook's settings. A delivery fails unless `accept(event)` is truthy. */
export async function startWebhook(types, accept) {
  const receiver = http.createServer(async (change, response) => {
    const isAccepted = await json(change).then(accept, () => false);
    response.writeHead(isAccepted ? 204 : 500).end();
  });
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  const secret = path.join(folder, 'hook.key');
  fs.writeFileSync(secret, randomBytes(32).toString('base64'));
  return { url: `http://127.0.0.1:${receiver.address().port}/`, types, 'secret-file': secret };
}
