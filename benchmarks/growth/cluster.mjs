// Work that needs three nodes.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { folder, request } from '../documents/servers.mjs';
import { change, get, patch, post, until, write } from './requests.mjs';

async function heal(trial, size) {
  await trial.start({ nodes: 3, faults: { enabled: true } });
  const [first, , third] = trial.nodes;
  const outage = async (id, count) => {
    await post(first, `entities/doc/${id}?write=3&timeout=30s`, patch({ title: id }));
    await post(third, 'faults/partition', { from: ['node-1', 'node-2'] });
    for (const [side, node] of Object.entries({ first, third })) {
      await write(node, 'doc', count, (n) => ({ id, body: patch({ ...change(n), [side]: n + 1 }) }));
    }
    const hasAll = ({ state: { fields } }) => fields.first === count && fields.third === count;
    return trial.each(2 * count, async () => {
      await request('DELETE', `${third.url}/v1/faults`);
      for (const node of trial.nodes) await until('convergence', () => get(node, `entities/doc/${id}`).then(hasAll));
      return 2 * count;
    });
  };
  await outage('warm', 300);
  return outage('measured', size);
}

/** Compiles Relay.java, and returns its class path. */
function relayPlugin(command) {
  const classes = path.join(folder, 'relay');
  if (!fs.existsSync(classes)) {
    const classPath = execFileSync(command, ['classpath'], { encoding: 'utf8' }).trim();
    execFileSync('javac', [
      '-proc:none',
      '-cp',
      classPath,
      '-d',
      classes,
      path.join(import.meta.dirname, 'Relay.java'),
    ]);
    fs.mkdirSync(path.join(classes, 'META-INF/services'), { recursive: true });
    fs.writeFileSync(path.join(classes, 'META-INF/services/dev.converge.node.entity.HostedType'), 'Relay\n');
  }
  return classes;
}

async function reactions(trial, size) {
  const first = await trial.start({ nodes: 3, env: { CONVERGE_CLASSPATH: relayPlugin(trial.command) } });
  const relay = async (id, count) => {
    await trial.rest();
    const [before, began] = [trial.cpu(), performance.now()];
    for (let n = 0; n < count; n++) await post(trial.nodes[n % 3], `entities/relay/${id}`, { command: 'send' });
    const copy = async () => (await get(first, `entities/relay/${id}-copy`)).state;
    await until('the reactions', async () => (await copy()).count === count, 50);
    assert.ok((await copy()).ordered, 'the commands came out of order');
    return [(trial.cpu() - before) / count, (performance.now() - began) / count];
  };
  await relay('warm', 60);
  return relay('measured', size);
}

export const CLUSTER = {
  heal: { units: ['Healed event, three nodes'], n: 1000, of: 'concurrent writes per side', measure: heal },
  reactions: {
    units: ['Ordered reaction, three nodes', 'The same, elapsed ms'],
    n: 20,
    of: 'events',
    measure: reactions,
  },
};
