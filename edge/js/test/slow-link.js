// An upload over a slow link that breaks twice, for a test and for benchmarks/files/slow-link.mjs.
/** @import { Settings } from '../client/types.js' */
import { randomBytes, randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { EdgeClient } from '../client/index.js';
import { MemoryStore } from '../client/memory.js';
import { startSlowProxy } from './slow-proxy.js';

/**
 * Attaches random bytes to a document of the type `profile`, and makes small writes until the file is safe.
 * @param {{ node: string, bytes: number, bitsPerSecond: number, writePause: number, settings?: Partial<Settings> }} scenario
 */
export async function uploadOverSlowLink({ node, bytes, bitsPerSecond, writePause, settings }) {
  const proxy = await startSlowProxy(node, bitsPerSecond);
  const photo = randomBytes(bytes);
  const id = randomUUID();
  const cutsAt = [bytes / 3, (2 * bytes) / 3];
  let sentBytes = 0;
  let cuts = 0;
  const client = await EdgeClient.open({
    gateways: [proxy.origin],
    documents: ['profile'],
    settings,
    store: new MemoryStore(),
    fetch(url, request) {
      const size = request.body instanceof Blob ? request.body.size : 0;
      sentBytes += size;
      if (size && sentBytes >= (cutsAt[0] ?? Infinity)) {
        cutsAt.shift();
        cuts++;
        // Halfway through this piece, so that the node has a part of a request.
        setTimeout((4000 * size) / bitsPerSecond).then(proxy.cut);
      }
      return fetch(url, request);
    },
  });
  try {
    let status = 'sending';
    client.on('file', (event) => {
      status = event.status;
    });
    const start = performance.now();
    const ref = await client
      .document('profile', id)
      .attach('photos', new Blob([new Uint8Array(photo)], { type: 'image/jpeg' }));
    /** @type {{ millis: number, status: string }[]} */
    const writes = [];
    while (status !== 'safe' && status !== 'dropped') {
      const before = performance.now();
      const write = await client.document('profile', `${id}-notes`).patch({ number: writes.length });
      const verdict = await client.verdict(write);
      writes.push({ millis: performance.now() - before, status: verdict.status });
      await setTimeout(writePause);
    }
    const seconds = (performance.now() - start) / 1000;
    const stored = await fetch(`${node}/v1/entities/profile/${id}/files/${ref.$file}`);
    return { isIntact: photo.equals(Buffer.from(await stored.arrayBuffer())), sentBytes, cuts, writes, seconds };
  } finally {
    await client.close();
    proxy.close();
  }
}
