// TCP relays on loopback that delay, count and cut the connections between the members of a cluster.
import { once } from 'node:events';
import net from 'node:net';

export class Links {
  /** Milliseconds. */
  roundTrip = 0;
  /** The TCP payload of all connections, in both directions. */
  bytes = 0;
  #isCut = false;
  #sockets = new Set();
  #onConnection = () => {};

  /** Relays the connections to one port to another. */
  async relay(ownPort, port) {
    const server = net.createServer({ noDelay: true }, (caller) => {
      if (this.#isCut) return caller.destroy();
      const callee = net.connect({ host: '127.0.0.1', port, noDelay: true });
      this.#forward(caller, callee);
      this.#forward(callee, caller);
      this.#onConnection();
    });
    await once(server.listen(ownPort, '127.0.0.1'), 'listening');
  }

  #forward(from, to) {
    const queue = [];
    const release = () => {
      while (queue.length > 0 && queue[0].due <= performance.now()) to.write(queue.shift().chunk);
      if (queue.length > 0) setTimeout(release, queue[0].due - performance.now());
    };
    const close = () => {
      this.#sockets.delete(from);
      to.destroy();
    };
    this.#sockets.add(from);
    from.on('error', close).on('close', close);
    from.on('data', (chunk) => {
      this.bytes += chunk.length;
      if (queue.push({ chunk, due: performance.now() + this.roundTrip / 2 }) === 1) release();
    });
  }

  cut() {
    this.#isCut = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Accepts connections again, and waits for the first. */
  heal() {
    this.#isCut = false;
    return new Promise((resolve) => {
      this.#onConnection = resolve;
    });
  }
}
