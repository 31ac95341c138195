// @ts-check
// Builds packages, and installs them as their users do: unpacked, and with the cache of `converge prepare`.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { checkOut, folder } from '../documents/servers.mjs';

const ROOT = path.join(import.meta.dirname, '../..');
const RELEASES = 'multinode-tests/src/test/java/dev/converge/multinode/release/Release.java';
const CACHE = path.join(process.env.XDG_CACHE_HOME ?? path.join(os.homedir(), '.cache'), 'converge/package');

/** @param {string} command @param {string[]} args @param {string} cwd */
const execute = (command, args, cwd) => execFileSync(command, args, { cwd, stdio: ['ignore', 2, 2] });

/** @param {string} source @param {string} directory */
function install(source, directory) {
  console.error(`Building and installing ${directory}`);
  execute('mvn', ['-B', '-q', '-Prun', 'package', '-pl', 'cluster-node/distribution', '-am'], source);
  const [archive = ''] = fs.globSync('cluster-node/distribution/target/converge-*.tar.gz', { cwd: source });
  fs.mkdirSync(directory, { recursive: true });
  execute('tar', ['-xzf', archive, '-C', directory, '--strip-components=1'], source);
  execute('bin/converge', ['prepare'], directory);
}

/**
 * Returns the launcher of a package. That of a release is built once.
 *
 * @param {string} name `checkout`, `release` for the last one, or the path of a launcher
 */
export function launcherOf(name) {
  if (name === 'checkout') {
    const directory = path.join(folder, 'package');
    if (!fs.existsSync(directory)) install(ROOT, directory);
    return path.join(directory, 'bin/converge');
  }
  if (name === 'release') {
    const commits = fs.readFileSync(path.join(ROOT, RELEASES), 'utf8').matchAll(/ = new Release\("(\w+)"\)/g);
    const commit = [...commits].at(-1)?.[1] ?? '';
    const directory = path.join(CACHE, commit);
    if (fs.globSync('lib/*.jsa', { cwd: directory }).length === 0) install(path.dirname(checkOut(commit)), directory);
    return path.join(directory, 'bin/converge');
  }
  return name;
}
