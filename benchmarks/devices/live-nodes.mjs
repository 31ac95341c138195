// The nodes of the fleet benchmark, with their teams and access rules.
import fs from 'node:fs';
import path from 'node:path';
import { AS_OPERATOR, startIssuer, TOKENS, write } from '../access/callers.mjs';
import { folder, request } from '../documents/servers.mjs';
import { until } from '../growth/requests.mjs';
import { startNodes } from '../partitions/nodes.mjs';
import { LiveDevice } from './live-device.mjs';
import { TEAM } from './live-fleet.mjs';

/** The main options that `converge local` gives to nodes that share a machine. */
const JVM =
  '-XX:G1HeapRegionSize=4m -XX:FreqInlineSize=70 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6 ' +
  '-XX:Tier4InvocationThreshold=3000 -XX:Tier4LoadFeedback=20';
const REGION_BYTES = 4 << 20;
const CAPABILITIES = ['batches', 'delta', 'groups', 'held', 'history', 'patch', 'problems'];
const BATCH = 200;
const DOCUMENTS = {
  member: { resolver: 'field-merge', 'on-create-create': 'first-wins' },
  team: { resolver: 'field-merge' },
  profile: { resolver: 'field-merge' },
};
const ACCESS = {
  member: { readers: "['team:' + doc.team]", grants: "{doc.user: ['team:' + doc.team]}" },
  team: { readers: "['team:' + doc.name]" },
  profile: { parent: { type: 'team', id: 'doc.team' }, update: 'old.user == user.id' },
};

function guarded(issuer) {
  const tokens = path.join(folder, 'tokens.conf');
  fs.writeFileSync(tokens, TOKENS.join('\n'));
  const jwt = { issuer: issuer.url, audience: 'converge' };
  return { headers: AS_OPERATOR, access: ACCESS, security: { 'tokens-file': tokens, audit: 'none', jwt } };
}

/** Creates each device's team, membership and profile, and waits until all nodes have them. */
async function fill(nodes, devices) {
  const documents = { team: [], member: [], profile: [] };
  for (let n = 0; n < devices; n++) {
    const team = `team-${Math.floor(n / TEAM)}`;
    const [id, user] = [`${team}/${n % TEAM}`, `${team}-${n % TEAM}`];
    if (n % TEAM === 0) documents.team.push([team, { name: team }]);
    documents.member.push([id, { team, user }]);
    documents.profile.push([id, { team, user, active: true, stop: 0 }]);
  }
  for (const [type, all] of Object.entries(documents)) {
    for (let at = 0; at < all.length; at += BATCH) await write(nodes[0], type, all.slice(at, at + BATCH));
  }
  await write(nodes[0], 'team', [['last', { name: 'filled' }]]);
  for (const { url } of nodes) {
    const read = () => request('GET', `${url}/v1/entities/team/last`, undefined, AS_OPERATOR).catch(() => '');
    await until('replication', async () => (await read()).includes('filled'));
  }
}

/** Returns the bytes that the nodes have allocated and promoted until their last collections, in whole regions. */
function collected(nodes) {
  const log = nodes.map((node) => node.gcLog()).join('');
  const sum = (pattern, of) =>
    [...log.matchAll(pattern)].reduce((total, [, before, after]) => total + Math.max(0, of(before, after)), 0);
  const allocated = sum(/Eden regions: (\d+)->(\d+)/g, (before, after) => before - after);
  const promoted = sum(/Old regions: (\d+)->(\d+)/g, (before, after) => after - before);
  return [allocated * REGION_BYTES, promoted * REGION_BYTES];
}

export async function startFleetNodes(command, options) {
  const issuer = options.rules === 'on' ? await startIssuer() : undefined;
  const settings = { documents: DOCUMENTS, env: { JAVA_TOOL_OPTIONS: JVM }, ...(issuer && guarded(issuer)) };
  const nodes = await startNodes({ partitions: 1, nodes: options.nodes, command, ...settings });
  await fill(nodes, options.devices);
  const can = options.push === 'on' ? [...CAPABILITIES, 'push'] : CAPABILITIES;
  let opened = 0;
  return {
    isJvm: true,
    pids: () => nodes.map((node) => node.pid()),
    collected: () => collected(nodes),
    open(team, index, fleet) {
      const { port } = new URL(nodes[opened++ % nodes.length].url);
      const want = [{ type: 'profile', prefix: issuer ? '' : `${team.name}/`, where: { 'fields.active': true } }];
      return new LiveDevice({ port, token: issuer?.token(`${team.name}-${index}`), can, want }, team, index, fleet);
    },
    async restart() {
      await nodes[0].stop('SIGKILL');
      await nodes[0].startAgain();
    },
  };
}
