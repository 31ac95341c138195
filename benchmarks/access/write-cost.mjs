// The CPU time of a user's write on a node with access rules and a schema, beside a node with neither.
//
//   node benchmarks/access/write-cost.mjs
//
// WARM_UP, WRITES and ROUNDS change the number of writes before measuring, of writes per turn, and of turns.
import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { cpu, folder, freePorts, launcher, request, run, start } from '../documents/servers.mjs';
import { median } from '../statistics.mjs';

const [JOBS, CALLERS] = [1000, 8];
const WARM_UP = Number(process.env.WARM_UP ?? 60_000);
const WRITES = Number(process.env.WRITES ?? 10_000);
const ROUNDS = Number(process.env.ROUNDS ?? 7);

const ACCESS = {
  member: {
    readers: "['team:' + doc.team]",
    grants: "{doc.user: ['team:' + doc.team, doc.role + ':' + doc.team]}",
  },
  job: {
    readers: "['lead:' + doc.team, 'user:' + doc.assignee]",
    create: "'lead:' + doc.team in user.groups",
    update: `('lead:' + old.team in user.groups && 'lead:' + doc.team in user.groups)
      || (old.assignee == user.id && changed.all(f, f in ['state', 'hours', 'lines']))`,
  },
};

const text = (maxLength) => ({ type: 'string', maxLength });
const SCHEMA = {
  type: 'object',
  required: ['team', 'assignee', 'title', 'state'],
  additionalProperties: false,
  properties: {
    team: text(64),
    assignee: text(64),
    title: text(200),
    address: text(200),
    state: { enum: ['open', 'started', 'done'] },
    due: { type: 'string', format: 'date' },
    hours: { type: 'integer', minimum: 0 },
    lines: {
      type: 'array',
      maxItems: 50,
      items: { required: ['part', 'count'], properties: { part: text(64), count: { type: 'integer', minimum: 1 } } },
    },
  },
};

const job = (i) => ({
  team: 'a',
  assignee: 'bob',
  title: `Replace the circulation pump of boiler ${i}`,
  address: `${i} Harbour Road`,
  state: 'open',
  due: '2027-03-01',
  hours: 0,
  lines: ['pump', 'seal', 'valve'].map((part) => ({ part, count: 1 })),
});

const row = (...cells) => console.log(`| ${cells.join(' | ')} |`);

/** Starts an identity provider on loopback. */
async function startIssuer() {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const keys = JSON.stringify({ keys: [{ ...publicKey.export({ format: 'jwk' }), kid: 'key' }] });
  const server = http.createServer((_, response) => response.setHeader('content-type', 'application/json').end(keys));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${server.address().port}`;
  const encoded = (json) => Buffer.from(JSON.stringify(json)).toString('base64url');
  return {
    settings: { issuer: url, jwks: `${url}/keys`, audience: 'converge', roles: 'roles', unrestricted: ['operate'] },
    headers(sub, role) {
      const claims = { iss: url, aud: 'converge', sub, roles: [role], exp: Math.floor(Date.now() / 1000) + 86_400 };
      const signed = `${encoded({ alg: 'ES256', kid: 'key' })}.${encoded(claims)}`;
      const signature = sign('sha256', Buffer.from(signed), { key: privateKey, dsaEncoding: 'ieee-p1363' });
      return { authorization: `Bearer ${signed}.${signature.toString('base64url')}` };
    },
  };
}

async function startNode(name, issuer, hasRules) {
  const port = await freePorts(2);
  const config = path.join(folder, `${name}.conf`);
  const converge = {
    node: { name, 'data-dir': path.join(folder, name) },
    http: { port, 'max-queue-time': '0s' },
    remote: { port: port + 1 },
    security: { jwt: issuer.settings },
    documents: {
      member: { resolver: 'field-merge', 'on-create-create': 'first-wins' },
      job: { resolver: 'field-merge', schema: hasRules ? SCHEMA : undefined },
    },
    access: hasRules ? ACCESS : undefined,
  };
  fs.writeFileSync(config, JSON.stringify({ converge }));
  const url = `http://127.0.0.1:${port}`;
  const [server, worker] = [issuer.headers('server', 'operate'), issuer.headers('bob', 'write')];
  const isUp = async () =>
    (await request('GET', `${url}/health/ready`)) && request('GET', `${url}/v1/entities/job`, '', worker);
  const options = `-Xmx512m ${process.env.CONVERGE_JAVA_OPTS ?? ''}`;
  const { pid } = await start(name, launcher, ['node', '--config', config], { CONVERGE_JAVA_OPTS: options }, isUp);
  const post = (target, body, headers) =>
    request('POST', `${url}/v1/entities/${target}`, JSON.stringify(body), headers);
  await post('member/bob', { command: 'patch', fields: { team: 'a', user: 'bob', role: 'worker' } }, server);
  for (let i = 0; i < JOBS; i++) await post(`job/j${i}`, { command: 'patch', fields: job(i) }, server);
  return { pid, written: 0, post: (target, body) => post(target, body, worker) };
}

/** Has the assignee change jobs, and returns the node's CPU microseconds per write. */
async function write(node, count, batch) {
  const [before, first] = [cpu(node.pid), node.written];
  const next = () => ({ id: `j${node.written % JOBS}`, body: { command: 'patch', fields: { hours: ++node.written } } });
  const caller = async () => {
    while (node.written < first + count) {
      if (batch === 1) {
        const { id, body } = next();
        await node.post(`job/${id}`, body);
      } else {
        const { results } = JSON.parse(await node.post('job', { commands: Array.from({ length: batch }, next) }));
        const failed = results.find((result) => !result.state);
        if (failed) throw new Error(`a write failed: ${JSON.stringify(failed)}`);
      }
    }
  };
  await Promise.all(Array.from({ length: CALLERS }, caller));
  await pause(1000); // the index of groups follows the writes, and is part of their cost
  return (cpu(node.pid) - before) / (node.written - first);
}

await run(async () => {
  const issuer = await startIssuer();
  const nodes = [await startNode('rules', issuer, true), await startNode('plain', issuer, false)];
  row('CPU µs per write', 'Rules and schema', 'Neither', 'Ratio');
  row('---', '---', '---', '---');
  for (const batch of [1, 64]) {
    const costs = nodes.map(() => []);
    for (const node of nodes) await write(node, WARM_UP, batch);
    for (let round = 0; round < ROUNDS; round++) {
      for (const [i, node] of nodes.entries()) costs[i].push(await write(node, WRITES, batch));
    }
    const [cost, baseline] = costs.map(median);
    row(
      batch === 1 ? 'One per request' : `Batches of ${batch}`,
      cost.toFixed(0),
      baseline.toFixed(0),
      (cost / baseline).toFixed(2),
    );
  }
});
