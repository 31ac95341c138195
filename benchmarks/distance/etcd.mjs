// Starts three members of etcd with default settings. Needs etcd (Debian: etcd-server).
import path from 'node:path';
import { folder, freePorts, request, start } from '../documents/servers.mjs';

export const base64 = (text) => Buffer.from(text).toString('base64');
let clusters = 0;

/** Returns the members, which reach each other through the relays of `links`, or directly without it. */
export async function startEtcd(links) {
  const port = await freePorts(9);
  const at = (number) => `http://127.0.0.1:${number}`;
  const members = [];
  clusters++;
  for (let i = 0; i < 3; i++) {
    await links?.relay(port + 6 + i, port + 3 + i);
    const [url, listen] = [at(port + i), at(port + 3 + i)];
    members.push({ name: `etcd-${clusters}-${i + 1}`, url, listen, relay: links ? at(port + 6 + i) : listen });
  }
  const cluster = members.map(({ name, relay }) => `${name}=${relay}`).join();
  return Promise.all(
    members.map(async ({ name, url, listen, relay }) => {
      const options = {
        name,
        'data-dir': path.join(folder, name),
        'initial-cluster': cluster,
        'listen-client-urls': url,
        'advertise-client-urls': url,
        'listen-peer-urls': listen,
        'initial-advertise-peer-urls': relay,
      };
      const args = Object.entries(options).map(([option, value]) => `--${option}=${value}`);
      return { url, process: await start(name, 'etcd', args, {}, () => request('GET', `${url}/health`)) };
    }),
  );
}

export async function leaderOf(members) {
  for (const member of members) {
    const status = JSON.parse(await request('POST', `${member.url}/v3/maintenance/status`, '{}'));
    if (status.leader === status.header.member_id) return member;
  }
  throw new Error('etcd has no leader');
}
