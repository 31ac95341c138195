// What only the demo needs: an uplink that can be cut, and a server for the page's sources, which need no build.
/** @import { RequestListener } from 'node:http' */
/** @import { AddressInfo, Socket } from 'node:net' */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { extname } from 'node:path';
import { pipeline } from 'node:stream';

const FILES = /^\/(edge\/js\/(client|site|sqlite)|examples\/(web|tills\/page))\/[\w-]+\.(html|css|js)$/;
/** @type {Record<string, string>} */
const MEDIA_TYPES = { '.html': 'text/html', '.css': 'text/css', '.js': 'text/javascript' };

/** Does what the head office would: enrolls the hub, and books one delivery. @param {number} port @param {string} device */
export async function setUpShop(port, device) {
  /** @param {string} path @param {object} body */
  async function post(path, body, headers = {}) {
    const request = {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'Content-Type': 'application/json', ...headers },
    };
    const response = await fetch(`http://127.0.0.1:${port}/v1/${path}`, request);
    if (!response.ok) throw new Error(`POST /v1/${path} failed: ${await response.text()}`);
    return /** @type {Promise<{ token: string }>} */ (response.json());
  }
  await post(
    'entities/escrow/harbour%2Fcarrot-cake',
    { command: 'add', amount: 12 },
    { 'Idempotency-Key': 'delivery-1' },
  );
  return (await post('devices', { device, types: ['order:harbour/', 'escrow:harbour/'] })).token;
}

/** Starts a TCP proxy to a node on loopback. @param {number} port */
export async function startUplink(port) {
  /** @type {Set<Socket>} */
  const sockets = new Set();
  let isCut = false;
  const server = createServer({ noDelay: true }, (socket) => {
    if (isCut) return socket.destroy();
    sockets.add(socket);
    return pipeline(socket, connect({ host: '127.0.0.1', port, noDelay: true }), socket, () => sockets.delete(socket));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${/** @type {AddressInfo} */ (server.address()).port}`,
    /** @param {boolean} cuts */
    setCut(cuts) {
      isCut = cuts;
      if (isCut) for (const socket of sockets) socket.destroy();
    },
  };
}

/** @param {{ setCut(cuts: boolean): void }} uplink @returns {RequestListener} */
export const handlerOf =
  (uplink) =>
  async ({ method, url = '' }, response) => {
    if (url === '/demo/uplink' && (method === 'PUT' || method === 'DELETE')) {
      uplink.setCut(method === 'DELETE');
      return response.writeHead(204).end();
    }
    const path = url.replace(/\?.*/, '').replace(/^\/$/, '/examples/tills/page/index.html');
    const body = FILES.test(path) && (await readFile(new URL(`../..${path}`, import.meta.url)).catch(() => false));
    if (!body) return response.writeHead(404).end('Not found. The till is at /.');
    return response.writeHead(200, { 'Content-Type': `${MEDIA_TYPES[extname(path)]}; charset=utf-8` }).end(body);
  };
