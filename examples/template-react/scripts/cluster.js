import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

export const PORT = Number(process.env.PORT ?? 8700);

const LAUNCHER = existsSync('converge.local') ? readFileSync('converge.local', 'utf8').trim() : 'converge';

/** @param {string[]} args */
function launch(args) {
  /** @type {['pipe', 'pipe', 'inherit']} */
  const stdio = ['pipe', 'pipe', 'inherit'];
  if (process.platform !== 'win32') return spawn(LAUNCHER, args, { stdio });
  // Only cmd.exe runs a batch file.
  return spawn([LAUNCHER, ...args].map((word) => `"${word}"`).join(' '), { stdio, shell: true });
}

/**
 * Runs `converge local` with one node and the development sign-in, and resolves when they are ready.
 * @param {number} port the first of three ports @param {string[]} options further options of the command
 */
export async function startCluster(port, ...options) {
  const ports = [`--dev-users=${port}`, `--http-port=${port + 1}`, `--remote-port=${port + 2}`];
  // With --supervised, the cluster stops when its standard input closes, and so also when this process ends.
  const child = launch(['local', '--supervised', '--nodes=1', '--config=node.conf', ...ports, ...options]);
  const exited = new Promise((resolve) => child.once('close', resolve));
  await new Promise((resolve, reject) => {
    child.once('error', ({ message }) =>
      reject(new Error(`Cannot run Converge: ${message}. Write the path of its script into the file converge.local.`)),
    );
    exited.then(() => reject(new Error('Converge did not start; see above. To use other ports, set PORT.')));
    createInterface(child.stdout).on('line', (line) => {
      console.log(line);
      if (line.startsWith('Console:')) resolve(undefined);
    });
  });
  return {
    signIn: `http://127.0.0.1:${port}`,
    node: `http://127.0.0.1:${port + 1}`,
    async stop() {
      child.stdin.end();
      await exited;
    },
  };
}
