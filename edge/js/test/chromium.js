import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { chromium } from 'playwright-core';

// An exit by a signal would skip the handlers that end the browsers.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));

const FLAGS =
  '--headless --disable-gpu --disable-quic --disable-dev-shm-usage --no-first-run --disable-background-networking --disable-component-update --disable-sync --remote-debugging-port=0';

/** Starts a Chromium that can be killed. The variable CHROMIUM names another program. @param {string} profile */
export async function launch(profile) {
  const flags = [
    ...FLAGS.split(' '),
    `--user-data-dir=${profile}`,
    ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
    'about:blank',
  ];
  const child = spawn(process.env.CHROMIUM ?? 'chromium', flags, {
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const exited = once(child, 'exit');
  const killGroup = () => process.kill(-Number(child.pid), 'SIGKILL');
  process.once('exit', killGroup);
  child.once('exit', () => process.off('exit', killGroup));
  let log = '';
  const address = await new Promise((resolve, reject) => {
    exited.then(() => reject(new Error(`Chromium ended: ${log}`)), reject);
    child.stderr.on('data', (data) => {
      log += data;
      const found = /(ws:\S+)\n/.exec(log);
      if (found) resolve(found[1]);
    });
  });
  const browser = await chromium.connectOverCDP(address, { timeout: 120_000 });
  const kill = async () => {
    killGroup();
    await exited;
    child.stderr.destroy();
  };
  return { browser, kill };
}

/** Starts a TCP proxy before a server, which counts and can act as if the server were stopped. @param {string} address */
export async function startProxy(address) {
  const { hostname, port } = new URL(address);
  /** @type {Set<import('node:net').Socket>} */
  const sockets = new Set();
  const server = createServer({ noDelay: true }, (client) => {
    if (proxy.isDown) return client.destroy();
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
