// Starts nodes with a given number of partitions, and PostgreSQL servers for them. Linux only.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { Links } from '../distance/links.mjs';
import { childrenOf, collectedHeap, folder, freePorts, launcher, request, start } from '../documents/servers.mjs';

const TICK_MICROS = 10_000;
let started = 0;

/** Returns the CPU time of a process and of its present and past children, in microseconds. */
function cpuOfTree(pid) {
  try {
    const fields = fs.readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
    const own = fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) * TICK_MICROS, 0);
    return childrenOf(pid).reduce((sum, child) => sum + cpuOfTree(child), own);
  } catch {
    return 0; // it has just ended, and its parent has its time
  }
}

/** Returns the bytes that a process has read and written, in files and on sockets. */
function bytesOf(pid) {
  const counts = fs.readFileSync(`/proc/${pid}/io`, 'utf8').matchAll(/^[rw]char: (\d+)$/gm);
  return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
}

function postgresqlProgram(name) {
  const debian = '/usr/lib/postgresql';
  const directory = process.env.PGBIN ?? path.join(debian, fs.readdirSync(debian).toSorted().at(-1), 'bin');
  return path.join(directory, name);
}

/** Starts a PostgreSQL server with default settings and any further options. As root, it runs as the user `nobody`. */
export async function startPostgresql(...options) {
  const name = `postgresql-${++started}`;
  const data = path.join(folder, name);
  const port = await freePorts(1);
  fs.chmodSync(folder, 0o711);
  fs.mkdirSync(data);
  const user = process.getuid() === 0 ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'] : ['env'];
  if (process.getuid() === 0) fs.chownSync(data, 65_534, 65_534);
  const [command, ...prefix] = [...user, 'env', '-C', data];
  execFileSync(command, [
    ...prefix,
    postgresqlProgram('initdb'),
    '-N',
    '-A',
    'trust',
    '-U',
    'postgres',
    '-E',
    'UTF8',
    data,
  ]);
  const query = (sql) =>
    execFileSync(postgresqlProgram('psql'), ['-h', '127.0.0.1', '-p', port, '-U', 'postgres', '-Atc', sql], {
      stdio: 'pipe',
    });
  const args = [
    ...prefix,
    postgresqlProgram('postgres'),
    '-D',
    data,
    '-p',
    port,
    '-k',
    '',
    '-h',
    '127.0.0.1',
    ...options,
  ];
  const { pid } = await start(name, command, args, {}, async () => query('SELECT 1'));
  return {
    settings: { kind: 'postgresql', url: `jdbc:postgresql://127.0.0.1:${port}/postgres`, user: 'postgres' },
    cpu: () => cpuOfTree(pid),
    query: (sql) => String(query(sql)).trim(),
    connections: () => Number(query("SELECT count(*) - 1 FROM pg_stat_activity WHERE backend_type = 'client backend'")),
  };
}

/**
 * Starts a cluster with a heap of 512 MB for each node.
 *
 * @param options `partitions`; the number of `nodes`; `isOnPostgresql`, with a server for each node; the `command`;
 *   its `env`; an operator's `headers`, if the nodes require a token; `isMetered`, for `linkBytes`, or the
 *   `links` that all nodes share; any further settings of `converge`, such as `documents`
 */
export async function startNodes({ partitions, nodes = 1, isOnPostgresql = false, command = launcher, ...settings }) {
  const port = await freePorts(2 * nodes);
  const at = (offset) => ({ host: '127.0.0.1', port: port + offset });
  const all = Array.from({ length: nodes }, (_, i) => ({
    name: `node-${i + 1}`,
    http: at(2 * i),
    remote: at(2 * i + 1),
  }));
  const servers = [];
  for (const _ of all) servers.push(isOnPostgresql ? await startPostgresql() : undefined);
  return Promise.all(all.map((self, i) => startNode(self, all, partitions, servers[i], command, settings)));
}

async function startNode(self, all, partitions, server, command, { headers, env, isMetered, links, ...settings }) {
  const relays = isMetered ? new Links() : links;
  const bindPort = relays && (await freePorts(1));
  await relays?.relay(self.remote.port, bindPort);
  const name = `${self.name}-${++started}`;
  const [data, config, gcLog] = [name, `${name}.conf`, `gc-${name}.log`].map((file) => path.join(folder, file));
  const converge = {
    http: self.http,
    remote: self.remote,
    peers: all.filter((peer) => peer !== self),
    database: server?.settings,
    link: { secret: 'the-benchmark-cluster' },
    ...settings,
    security: settings.security ?? { 'without-token': 'operate' },
    node: { ...settings.node, name: self.name, 'data-dir': data },
    partitions: partitions > 1 ? { count: partitions } : undefined,
  };
  // The relay has the node's own address, as NAT would.
  const pekko = relays && { remote: { artery: { bind: { port: bindPort } } } };
  fs.writeFileSync(config, JSON.stringify({ converge, pekko }));
  const url = `http://127.0.0.1:${self.http.port}`;
  const options = `-Xmx512m -XX:+UseG1GC -Xlog:gc,gc+heap:file=${gcLog}::filecount=0 ${process.env.CONVERGE_JAVA_OPTS ?? ''}`;
  const isActive = async () => /"phase":"active"/.test(await request('GET', `${url}/v1/replicas`, undefined, headers));
  const isUp = async () => (await request('GET', `${url}/health/ready`)) && isActive();
  const launch = (log) =>
    start(log, command, ['node', '--config', config], { ...env, CONVERGE_JAVA_OPTS: options }, isUp);
  let child = await launch(name);
  return {
    url,
    server,
    pid: () => child.pid,
    /** Sends a signal, and waits until the process has ended. */
    stop: (signal) => child.kill(signal) && once(child, 'close'),
    async startAgain() {
      child = await launch(`${name}-${++started}`);
    },
    /** Returns the CPU time of the node and of its database server, in microseconds. */
    cpu: () => cpuOfTree(child.pid) + (server?.cpu() ?? 0),
    /** Returns the bytes that the node has read and written: on links, in files, and to its database server. */
    bytes: () => bytesOf(child.pid),
    /** Returns the bytes on the connections that its peers have opened to it. */
    linkBytes: () => relays.bytes,
    gcLog: () => fs.readFileSync(gcLog, 'utf8'),
    threads: () => fs.readdirSync(`/proc/${child.pid}/task`).length,
    /** Forces a full collection, and returns the MB of heap that it leaves. */
    heap: () => collectedHeap(child.pid, gcLog),
  };
}
