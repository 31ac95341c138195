/** @import { AddressInfo, Socket } from 'node:net' */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

const PACKET = 1400;

/**
 * One direction of a slow link. All connections share one queue without a bound, which is the worst case for a small
 * message behind a large one.
 * @param {number} bitsPerSecond
 */
function newWire(bitsPerSecond) {
  /** @type {{ to: Socket, packet: Buffer, at: number }[]} */
  const queue = [];
  let freeAt = 0;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  function deliver() {
    for (let next = queue[0]; next && next.at <= performance.now(); next = queue[0]) {
      queue.shift();
      if (!next.to.destroyed) next.to.write(next.packet);
    }
    timer = queue[0] && setTimeout(deliver, Math.max(1, queue[0].at - performance.now()));
  }
  return {
    /** @param {Socket} to @param {Buffer} data */
    send(to, data) {
      for (let start = 0; start < data.length; start += PACKET) {
        const packet = data.subarray(start, start + PACKET);
        freeAt = Math.max(freeAt, performance.now()) + (8000 * packet.length) / bitsPerSecond;
        queue.push({ to, packet, at: freeAt });
      }
      if (!timer) deliver();
    },
    clear() {
      queue.length = freeAt = 0;
    },
  };
}

/** Starts a TCP proxy with a limited bandwidth in each direction. @param {string} address @param {number} bitsPerSecond */
export async function startSlowProxy(address, bitsPerSecond) {
  const { hostname, port } = new URL(address);
  const up = newWire(bitsPerSecond);
  const down = newWire(bitsPerSecond);
  /** @type {Set<Socket>} */
  const sockets = new Set();
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: hostname, port: Number(port), noDelay: true });
    sockets.add(client);
    client.on('data', (data) => up.send(upstream, /** @type {Buffer} */ (data)));
    upstream.on('data', (data) => down.send(client, /** @type {Buffer} */ (data)));
    for (const socket of [client, upstream]) {
      socket.on('error', () => socket.destroy());
      socket.on('close', () => {
        client.destroy();
        upstream.destroy();
        sockets.delete(client);
      });
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  /** Breaks all connections, and loses what is in transit. */
  function cut() {
    for (const socket of sockets) socket.destroy();
    up.clear();
    down.clear();
  }
  return {
    origin: `http://127.0.0.1:${/** @type {AddressInfo} */ (server.address()).port}`,
    cut,
    close() {
      cut();
      server.close();
    },
  };
}
