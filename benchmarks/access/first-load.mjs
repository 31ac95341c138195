// Measures a user's first load under access rules with few and with many documents on one node. Each user may read the
// same 1,000 jobs at both sizes. The target is a ratio of at most 1.5. Any failed request or wrong result fails the run.
//
//   node benchmarks/access/first-load.mjs [DOCUMENTS]    1000000 by default
import { setTimeout as pause } from 'node:timers/promises';
import { request, run, startGuardedNode, stopAll } from '../documents/servers.mjs';
import { fieldsOf } from '../documents/workload.mjs';
import { startIssuer, TOKENS, write } from './callers.mjs';

const FEW = 10_000;
const MANY = Number(process.argv[2] ?? 1_000_000);
const PER_TEAM = 1_000;
const BATCH = 500;

const settings = (issuer) => `converge {
  security.jwt { issuer = "${issuer.url}", audience = converge }
  documents { job.resolver = field-merge, member { resolver = field-merge, on-create-create = first-wins } }
  access {
    member { readers = "['team:' + doc.team]", grants = "{doc.user: ['team:' + doc.team]}" }
    job.readers = "['team:' + doc.team]"
  }
}`;

/** Creates jobs and their teams' members. Ids are scattered, so a team's jobs are not neighbors in the journal. */
async function grow(node, from, to) {
  for (let first = from; first < to; first += BATCH) {
    const team = `t${Math.floor(first / PER_TEAM)}`;
    if (first % PER_TEAM === 0) await write(node, 'member', [[team, { team, user: `user-${team}` }]]);
    const job = (n) => [`job-${(n * 61_803_399) % 100_000_000}`, { ...fieldsOf(n), team }];
    await write(
      node,
      'job',
      Array.from({ length: BATCH }, (_, i) => job(first + i)),
    );
  }
}

/** Syncs a new device to the end; returns the milliseconds, and the ids that it got. */
async function firstLoad(node, token) {
  const headers = { authorization: `Bearer ${token}` };
  const ask = async (frame) => {
    const last = JSON.parse(await request('POST', `${node.url}/v1/sync`, JSON.stringify([frame]), headers)).at(-1);
    if (last.frame === 'problem') throw new Error(`${last.code}: ${last.detail}`);
    return last;
  };
  const started = performance.now();
  const hello = { frame: 'hello', protocol: [1, 1], device: 'benchmark', run: 'r', now: Date.now(), can: ['groups'] };
  headers['x-session-id'] = (await ask({ ...hello, want: [{ type: 'job', prefix: '' }] })).sync;
  const ids = new Set();
  let page = { more: true };
  while (page.more) {
    page = await ask({ frame: 'got', ask: 1, from: page.from });
    for (const item of page.items) ids.add(item.k);
  }
  return { millis: performance.now() - started, ids };
}

async function awaitIndex(node, issuer) {
  const deadline = Date.now() + 1_800_000;
  for (;;) {
    try {
      return await firstLoad(node, issuer.token('nobody'));
    } catch (error) {
      if (!error.message.startsWith('overloaded') || Date.now() > deadline) throw error;
      await pause(500);
    }
  }
}

await run(async () => {
  if (!(MANY > FEW && MANY % PER_TEAM === 0)) throw new Error('DOCUMENTS must be a multiple of 1000, above 10000');
  const issuer = await startIssuer();
  const start = () => startGuardedNode('1g', TOKENS, settings(issuer));
  let node = await start();
  const medians = [];
  console.log('| documents on the node | first load of 1,000 jobs, median ms | all five users |\n| --- | --- | --- |');
  for (const [from, to] of [
    [0, FEW],
    [FEW, MANY],
  ]) {
    await grow(node, from, to);
    await awaitIndex(node, issuer);
    // A restart gives both sizes the same empty caches and the same warm-up: the first five users.
    await stopAll();
    node = await start();
    await awaitIndex(node, issuer);
    const times = [];
    for (let team = 0; team < FEW / PER_TEAM; team++) {
      const { millis, ids } = await firstLoad(node, issuer.token(`user-t${team}`));
      if (ids.size !== PER_TEAM) throw new Error(`user-t${team} got ${ids.size} jobs instead of ${PER_TEAM}`);
      if (team >= 5) times.push(millis);
    }
    medians.push(times.toSorted((a, b) => a - b)[2]);
    console.log(`| ${to} | ${medians.at(-1).toFixed(0)} | ${times.map(Math.round).join(', ')} |`);
  }
  console.log(`\nratio ${(medians[1] / medians[0]).toFixed(2)}; the target is at most 1.5`);
});
