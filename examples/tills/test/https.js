/** @import { AddressInfo } from 'node:net' */
import { once } from 'node:events';
import { connect } from 'node:net';
import { createServer } from 'node:tls';
import { selfSigned } from '../../../edge/js/test/certificate.js';

/** Serves a server on loopback over HTTPS, and returns the new origin. @param {string} url @param {number} delay of responses, in milliseconds */
export async function startHttps(url, delay) {
  const server = createServer(selfSigned(), (client) => {
    const upstream = connect({ host: '127.0.0.1', port: Number(new URL(url).port), noDelay: true });
    client.pipe(upstream);
    upstream.on('data', (data) => setTimeout(() => client.write(data), delay));
    upstream.on('close', () => setTimeout(() => client.end(), delay));
    client.on('close', () => upstream.destroy());
    for (const socket of [client, upstream]) socket.on('error', () => socket.destroy());
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return `https://127.0.0.1:${/** @type {AddressInfo} */ (server.address()).port}`;
}
