// Work whose cost must not depend on the length of a device's queue, or on the number of other devices.
import assert from 'node:assert/strict';
import path from 'node:path';
import { get, sessionOf, until } from './requests.mjs';
import { startTeams } from './teams.mjs';

/** Opens the JavaScript client of the trial's checkout, in memory. */
async function openClient(trial, options) {
  const { EdgeClient } = await import(path.resolve(trial.command, '../edge/js/client/index.js'));
  const { MemoryStore } = await import(path.resolve(trial.command, '../edge/js/client/memory.js'));
  const client = await EdgeClient.open({
    store: new MemoryStore(),
    gateways: [trial.nodes[0].url],
    transport: 'http',
    documents: ['doc', 'warm'],
    ...options,
  });
  trial.onClose(() => client.close());
  return client;
}

async function sync(client) {
  const { error, refused } = await client.sync();
  assert.ok(!error && !refused, error ?? 'a write was refused');
}

async function upload(trial, size) {
  const node = await trial.start();
  const send = async (type, count) => {
    const client = await openClient(trial, { paused: true });
    await client.want({ type, prefix: '' });
    for (let n = 0; n < count; n++) await client.document(type, `d${n}`).patch({ n, title: 'A document' });
    const [own, nodes] = [process.cpuUsage(), trial.cpu()];
    await client.resume();
    await sync(client);
    const { user, system } = process.cpuUsage(own);
    const costs = [(user + system) / 1000 / count, (trial.cpu() - nodes) / count];
    assert.equal((await get(node, `entities/${type}/d${count - 1}`)).state.fields.n, count - 1);
    return costs;
  };
  await send('warm', 1000);
  return send('doc', size);
}

/** Keeps a long poll open for each of the devices 1 to `count`. Returns a function that counts their states so far. */
async function follow(trial, count, filterOf, headersOf) {
  let [states, failure] = [0, undefined];
  const poll = async (next) => {
    for (;;) {
      const { items } = await next(25_000);
      states += items.filter((item) => !item.gone).length;
    }
  };
  for (let n = 1; n <= count; n++) {
    const next = await sessionOf(trial.nodes[0], `follower-${n}`, { type: 'doc', ...filterOf(n) }, headersOf?.(n));
    await next();
    poll(next).catch((error) => {
      failure = error;
    });
  }
  return () => {
    if (failure) throw failure;
    return states;
  };
}

/** Returns the cost of a device's write that `recipients` of the followers get. */
async function writes(trial, received, recipients, token) {
  const client = await openClient(trial, { token });
  await client.want({ type: 'doc', prefix: 't0/' });
  return trial.repeated(recipients ? 30 : 100, async (n) => {
    await client.document('doc', 't0/position').patch({ team: 't0', n });
    await sync(client);
    await until('the deliveries', () => received() === n * recipients, 1);
  });
}

const beside = (filterOf) => async (trial, size) => {
  await trial.start();
  return writes(trial, await follow(trial, size, filterOf), 0);
};

async function underRules(trial, size) {
  const { token, as } = await startTeams(trial, size + 1);
  return writes(trial, await follow(trial, size, () => ({}), as), 0, token(0));
}

async function delivery(trial, size) {
  await trial.start();
  return (await writes(trial, await follow(trial, size, () => ({})), size)) / size;
}

export const DEVICES = {
  upload: { units: ['Uploaded write, JavaScript client', 'The same, node'], n: 20_000, of: 'queued', measure: upload },
  prefixes: {
    units: ['Device write'],
    n: 100,
    of: 'devices with other prefixes',
    measure: beside((n) => ({ prefix: `t${n}/` })),
  },
  teams: { units: ['Device write under rules'], n: 50, of: 'devices of other teams', measure: underRules },
  where: {
    units: ['Device write'],
    n: 50,
    of: 'devices with other `where` values',
    measure: beside((n) => ({ where: { 'fields.team': `t${n}` } })),
  },
  delivery: { units: ['Delivery'], n: 50, of: 'interested devices', measure: delivery },
};
