// Starts the servers under test on loopback, in a temporary folder, and ends them with the script. Linux only.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

export const launcher = process.env.CONVERGE ?? fileURLToPath(new URL('../../converge', import.meta.url));
export const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'converge-documents-'));
/** The full JIT compiler, whatever the number of cores. Unlike --compiler, this option also works for releases. */
const LOCAL_OPTIONS = `-XX:TieredStopAtLevel=4 ${process.env.CONVERGE_JAVA_OPTS ?? ''}`;
const agent = new http.Agent({ keepAlive: true });
const children = new Set();

/** Runs a benchmark and cleans up. Any error fails the run. */
export async function run(benchmark) {
  const end = async (code) => {
    await stopAll();
    // The data can have gigabytes, but a failure's logs are needed to find its cause.
    const removed = code === 1 ? fs.readdirSync(folder).filter((name) => !name.endsWith('.log')) : ['.'];
    for (const name of removed) fs.rmSync(path.join(folder, name), { recursive: true, force: true });
    if (code === 1) console.error(`The logs are in ${folder}`);
    process.exit(code);
  };
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => end(130));
  try {
    await benchmark();
  } catch (error) {
    console.error(error);
    for (const log of fs.readdirSync(folder).filter((name) => /^(?!gc).*\.log$/.test(name))) {
      console.error(`The end of ${log}:\n${fs.readFileSync(path.join(folder, log), 'utf8').slice(-6000)}`);
    }
    await end(1);
  }
  await end(process.exitCode ?? 0);
}

export async function stopAll() {
  await Promise.all([...children].map((child) => child.kill() && once(child, 'close')));
}

/** Returns the size of a file in MB. */
export const megabytes = (file) => Math.round(fs.statSync(file).size / 2 ** 20);

/** Returns the MB of heap after each full collection in a JVM's GC log file. */
export function liveHeaps(gcLog) {
  const heaps = [...fs.readFileSync(gcLog, 'utf8').matchAll(/Pause Full.*->(\d+)M/g)].map(([, mb]) => Number(mb));
  if (heaps.length === 0) throw new Error(`${gcLog} has no full collection; jcmd must be on the PATH`);
  return heaps;
}

/** Forces a full collection, and returns the MB of heap that it leaves. */
export function collectedHeap(pid, gcLog) {
  execFileSync('jcmd', [String(pid), 'GC.run']);
  return liveHeaps(gcLog).at(-1);
}

/**
 * Clones this repository at a commit, and returns its launcher, which builds it on first use. If BASELINE names the
 * launcher of an existing checkout, returns that instead.
 */
export function checkOut(commit) {
  if (process.env.BASELINE) return process.env.BASELINE;
  const source = path.join(folder, 'release');
  execFileSync('git', ['clone', '-q', '--no-checkout', fileURLToPath(new URL('../..', import.meta.url)), source]);
  execFileSync('git', ['-C', source, 'checkout', '-q', commit]);
  return path.join(source, 'converge');
}

/** Sends a request and returns the body; rejects unless the status is 2xx. */
export function request(method, url, body, headers = {}) {
  return new Promise((resolve, reject) => {
    const options = { method, agent, headers: { 'content-type': 'application/json', ...headers } };
    const sent = http.request(url, options, (response) => {
      const chunks = [];
      response.on('data', (chunk) => chunks.push(chunk)).on('error', reject);
      response.on('end', () => {
        const text = Buffer.concat(chunks).toString();
        if (response.statusCode < 300) resolve(text);
        else reject(new Error(`${method} ${url}: ${response.statusCode} ${text.slice(0, 500)}`));
      });
    });
    sent.on('error', reject).end(body);
  });
}

/** Returns the CPU time of a process in microseconds. */
export function cpu(pid) {
  const fields = fs.readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10_000;
}

/** Returns the peak resident memory of a process in MB. */
export function peakResident(pid) {
  return Number(/VmHWM:\s*(\d+)/.exec(fs.readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1024;
}

/** Returns the present resident memory of a process in MB. */
export function resident(pid) {
  return Number(/VmRSS:\s*(\d+)/.exec(fs.readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1024;
}

/** Returns the first of some consecutive free ports, below those that the system gives to connections. */
export async function freePorts(count) {
  const isFree = (port) =>
    new Promise((resolve) => {
      const server = net.createServer().on('error', () => resolve(false));
      server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
    });
  const first = 10_000 + Math.floor(Math.random() * 20_000);
  const free = await Promise.all(Array.from({ length: count }, (_, i) => isFree(first + i)));
  return free.every(Boolean) ? first : freePorts(count);
}

export function childrenOf(pid) {
  const ofThread = (id) => {
    try {
      return fs.readFileSync(`/proc/${pid}/task/${id}/children`, 'utf8');
    } catch {
      return ''; // the thread has ended
    }
  };
  const lists = fs.readdirSync(`/proc/${pid}/task`).map(ofThread);
  return lists.join(' ').split(' ').filter(Boolean).map(Number);
}

/** Starts a process and waits until `isUp` yields true. */
export async function start(name, command, args, env, isUp) {
  const log = path.join(folder, `${name}.log`);
  const output = fs.openSync(log, 'w');
  const child = spawn(command, args, { env: { ...process.env, ...env }, stdio: ['ignore', output, output] });
  await once(child, 'spawn');
  children.add(child);
  child.on('close', () => children.delete(child));
  const deadline = Date.now() + 3_600_000;
  while (!(await isUp().catch(() => false))) {
    if (!children.has(child) || Date.now() > deadline) {
      throw new Error(`${name} did not start:\n${fs.readFileSync(log, 'utf8').slice(-2000)}`);
    }
    await pause(100);
  }
  return child;
}

const isActive = async (url) => /"phase":"active"/.test(await request('GET', `${url}/v1/replicas`));

/** Starts `converge local` with one node and the full compiler, and any further options of both kinds. */
export async function startConverge({ name = 'converge', options = [], javaOptions = '', command = launcher } = {}) {
  const httpPort = await freePorts(2);
  const remotePort = httpPort + 1;
  const url = `http://127.0.0.1:${httpPort}`;
  const data = path.join(folder, name);
  const gcLog = path.join(folder, 'gc.log');
  const args = ['local', '--nodes', '1', '--data', data, '--http-port', httpPort, '--remote-port', remotePort];
  const jvm = `${LOCAL_OPTIONS} ${javaOptions} -Xlog:gc:file=${gcLog}::filecount=0`;
  const supervisor = await start(name, command, [...args, ...options], { CONVERGE_JAVA_OPTS: jvm }, () =>
    isActive(url),
  );
  const [pid] = childrenOf(supervisor.pid);
  const pauses = () =>
    [...fs.readFileSync(gcLog, 'utf8').matchAll(/Pause .* ([\d.]+)ms$/gm)].map((match) => Number(match[1]));
  return { url, pid, httpPort, remotePort, pauses };
}

/**
 * Starts one node that requires tokens, with the JVM options of `converge local`. It ends if it runs out of memory.
 *
 * @param tokens lines of its file of tokens
 */
export async function startGuardedNode(heap, tokens, settings = '') {
  const httpPort = await freePorts(2);
  const remotePort = httpPort + 1;
  const url = `http://127.0.0.1:${httpPort}`;
  const [config, tokensFile, gcLog] = ['node.conf', 'tokens.conf', 'gc.log'].map((name) => path.join(folder, name));
  fs.writeFileSync(tokensFile, tokens.join('\n'));
  fs.writeFileSync(
    config,
    `include required(classpath("local-cluster.conf"))
    converge {
      peers = []
      node { name = node-1, data-dir = ${JSON.stringify(path.join(folder, 'node-1'))} }
      http { host = 127.0.0.1, port = ${httpPort} }
      remote { host = 127.0.0.1, port = ${remotePort} }
      security { tokens-file = ${JSON.stringify(tokensFile)}, audit = none }
    }
    ${settings}`,
  );
  const local =
    '-XX:+UseG1GC -XX:G1HeapRegionSize=4m -XX:FreqInlineSize=70 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6';
  const options = `-Xmx${heap} ${local} -Xlog:gc:file=${gcLog}::filecount=0 ${process.env.CONVERGE_JAVA_OPTS ?? ''}`;
  const isReady = () => request('GET', `${url}/health/ready`).then(() => true);
  const child = await start('node-1', launcher, ['node', '--config', config], { CONVERGE_JAVA_OPTS: options }, isReady);
  return {
    url,
    isAlive: () => children.has(child),
    gcLog: () => fs.readFileSync(gcLog, 'utf8'),
    log: () => fs.readFileSync(path.join(folder, 'node-1.log'), 'utf8'),
  };
}

/** Starts `converge local` with three nodes and the full compiler. */
export async function startCluster() {
  const [httpPort, remotePort] = [await freePorts(3), await freePorts(3)];
  const urls = [0, 1, 2].map((i) => `http://127.0.0.1:${httpPort + i}`);
  const args = ['local', '--data', path.join(folder, 'converge'), '--http-port', httpPort, '--remote-port', remotePort];
  const env = { CONVERGE_JAVA_OPTS: `${LOCAL_OPTIONS} -Xlog:gc:file=${folder}/gc-%p.log::filecount=0` };
  const supervisor = await start('converge', launcher, args, env, async () =>
    (await Promise.all(urls.map(isActive))).every(Boolean),
  );
  const nodes = urls.map((url, i) => {
    const name = `node-${i + 1}`;
    const find = () =>
      childrenOf(supervisor.pid).find((child) => fs.readFileSync(`/proc/${child}/cmdline`, 'utf8').includes(name));
    let pid = find();
    return {
      name,
      url,
      /** Fails if the supervisor has replaced the process, as it does after an OutOfMemoryError. */
      pid() {
        if (find() !== pid) throw new Error(`${name} has died`);
        return pid;
      },
      /** Forces a full collection, and returns the MB of heap that it leaves. */
      heap() {
        return collectedHeap(this.pid(), `${folder}/gc-${this.pid()}.log`);
      },
      /** Kills the node, and waits until the supervisor's new one is active. */
      async restart() {
        process.kill(pid, 'SIGKILL');
        while (fs.existsSync(`/proc/${pid}`) || !(await isActive(url).catch(() => false))) await pause(100);
        pid = find();
      },
    };
  });
  return { nodes };
}

/** Starts an empty node with the JVM options of `first`; returns when it has joined and holds all data. */
export async function joinConverge(first) {
  const httpPort = await freePorts(2);
  const remotePort = httpPort + 1;
  const url = `http://127.0.0.1:${httpPort}`;
  const config = path.join(folder, 'node-2.conf');
  const at = (port) => `{ host = 127.0.0.1, port = ${port} }`;
  fs.writeFileSync(
    config,
    `include required(classpath("local-cluster.conf"))
    converge {
      node { name = node-2, data-dir = ${JSON.stringify(path.join(folder, 'node-2'))} }
      http ${at(httpPort)}
      remote ${at(remotePort)}
      peers = [{ name = node-1, remote ${at(first.remotePort)}, http ${at(first.httpPort)} }]
    }`,
  );
  const options = fs.readFileSync(`/proc/${first.pid}/cmdline`, 'utf8').split('\0');
  const env = { CONVERGE_JAVA_OPTS: options.filter((option) => /^-X(m|X:(?!ErrorFile))/.test(option)).join(' ') };
  const { pid } = await start('node-2', launcher, ['node', '--config', config], env, () => isActive(url));
  return { url, pid };
}

/** Starts CouchDB with its default settings, as a single node without Erlang distribution or a request log. */
export async function startCouchDb(name) {
  const command =
    process.env.COUCHDB ??
    process.env.PATH.split(':')
      .map((dir) => `${dir}/couchdb`)
      .find(fs.existsSync);
  if (!command) throw new Error('couchdb is not on the PATH; set COUCHDB to its bin/couchdb');
  const defaults = path.join(path.dirname(fs.realpathSync(command)), '../etc/default.ini');
  const port = await freePorts(1);
  const [data, ini, vmArgs] = ['', '.ini', '.args'].map((suffix) => path.join(folder, name + suffix));
  fs.writeFileSync(vmArgs, '-kernel error_logger silent\n-sasl sasl_error_logger false\n+SDio 16\n+Bd -noinput\n');
  fs.writeFileSync(
    ini,
    `[couchdb]\nsingle_node = true\ndatabase_dir = ${data}\nview_index_dir = ${data}\n` +
      `[chttpd]\nbind_address = 127.0.0.1\nport = ${port}\n[log]\nlevel = warning\n[admins]\nadmin = benchmark\n`,
  );
  const url = `http://127.0.0.1:${port}`;
  const admin = `http://admin:benchmark@127.0.0.1:${port}`;
  const env = { COUCHDB_ARGS_FILE: vmArgs, COUCHDB_INI_FILES: `${defaults} ${ini}` };
  const isNew = !fs.existsSync(data);
  const { pid } = await start(name, command, [], env, () => request('GET', `${url}/_up`));
  if (isNew) await request('PUT', `${admin}/documents`);
  // Open to all, like the node: checking a password for each request would count against CouchDB.
  await request('PUT', `${admin}/documents/_security`, '{}');
  return { url, admin, pid };
}
