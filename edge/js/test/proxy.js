import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/** Starts a TCP proxy before a server, which counts and can act as if the server were stopped. @param {string} address */
export async function startProxy(address) {
  /** @type {Set<import('node:net').Socket>} */
  const sockets = new Set();
  const server = createServer({ noDelay: true }, (client) => {
    if (proxy.isDown) return client.destroy();
    const { hostname, port } = new URL(proxy.target);
    const upstream = connect({ host: hostname, port: Number(port), noDelay: true });
    sockets.add(client);
    client.on('data', (data) => data.includes('Upgrade: websocket') && proxy.webSockets.add(client));
    for (const socket of [client, upstream]) {
      socket.on('data', (data) => {
        proxy.bytes += data.length;
      });
      socket.on('error', () => client.destroy());
    }
    client.on('close', () => {
      upstream.destroy();
      sockets.delete(client);
      proxy.webSockets.delete(client);
    });
    return client.pipe(upstream).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const proxy = {
    origin: `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`,
    /** The server's address, which may change. */
    target: address,
    isDown: false,
    bytes: 0,
    webSockets: new Set(),
    cut(staysDown = true) {
      proxy.isDown = staysDown;
      for (const socket of sockets) socket.destroy();
    },
  };
  return proxy;
}
