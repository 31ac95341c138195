// How fast a node catches up over a long, fast link, beside the same without a delay. Linux only.
//
//   node benchmarks/distance/catch-up.mjs [ROUND_TRIP_MS [DOCUMENTS]]    250 and 300,000 by default
//
// Fails if it is less than half as fast.
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { request, run } from '../documents/servers.mjs';
import { fieldsOf, idOf, load, writeConverge } from '../documents/workload.mjs';
import { startNodes } from '../partitions/nodes.mjs';
import { Links } from './links.mjs';

const [roundTrip = 250, documents = 300_000] = process.argv.slice(2).map(Number);

await run(async () => {
  const links = new Links();
  const [writer, returning] = await startNodes({
    partitions: 1,
    nodes: 2,
    links,
    documents: { note: { resolver: 'last-writer-wins' } },
  });
  const has = async (n) =>
    (await request('GET', `${returning.url}/v1/entities/note/${idOf(n)}`).catch(() => '')).includes(fieldsOf(n).email);
  let written = 0;

  /** Returns the seconds from the first connection until the node has the last row of the writer's log. */
  async function catchUp(name, delay, count) {
    links.cut();
    await load({ url: writer.url, pid: writer.pid() }, writeConverge, written, written + count - 1);
    written += count;
    await writeConverge(writer, [written - 1]);
    links.roundTrip = delay;
    await links.heal();
    const [before, began] = [links.bytes, performance.now()];
    while (!(await has(written - 1))) await pause(50);
    const seconds = (performance.now() - began) / 1000;
    const megabytes = (links.bytes - before) / 1e6;
    console.log(`| ${name} | ${megabytes.toFixed(0)} | ${seconds.toFixed(1)} | ${(count / seconds).toFixed(0)} |`);
    return seconds;
  }

  console.log('| Round trip | MB | Seconds | Documents/s |\n| --- | --- | --- | --- |');
  await catchUp('Warm-up', 0, Math.ceil(documents / 4));
  await catchUp(`${roundTrip} ms, one document`, roundTrip, 1);
  // The later turn has the warmer JVMs, so the order does not favour the delay.
  const far = await catchUp(`${roundTrip} ms`, roundTrip, documents);
  const near = await catchUp('None', 0, documents);
  console.log(`\nAt ${roundTrip} ms, the node catches up ${(near / far).toFixed(2)} times as fast.`);
  assert.ok(near / far >= 0.5, 'that is less than half');
});
