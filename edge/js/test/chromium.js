import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chromium } from 'playwright-core';

// An exit by a signal would skip the handlers that end the browsers.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));

const FLAGS =
  '--headless --disable-gpu --disable-quic --disable-dev-shm-usage --no-first-run --disable-background-networking --disable-component-update --disable-sync --remote-debugging-port=0';

/** Starts a Chromium that can be killed. The variable CHROMIUM names another program. @param {string} profile */
export async function launch(profile) {
  const flags = [
    ...FLAGS.split(' '),
    `--user-data-dir=${profile}`,
    ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
    'about:blank',
  ];
  const child = spawn(process.env.CHROMIUM ?? 'chromium', flags, {
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const exited = once(child, 'exit');
  const killGroup = () => process.kill(-Number(child.pid), 'SIGKILL');
  process.once('exit', killGroup);
  child.once('exit', () => process.off('exit', killGroup));
  let log = '';
  const address = await new Promise((resolve, reject) => {
    exited.then(() => reject(new Error(`Chromium ended: ${log}`)), reject);
    child.stderr.on('data', (data) => {
      log += data;
      const found = /(ws:\S+)\n/.exec(log);
      if (found) resolve(found[1]);
    });
  });
  const browser = await chromium.connectOverCDP(address, { timeout: 120_000 });
  const kill = async () => {
    killGroup();
    await exited;
    child.stderr.destroy();
  };
  return { browser, kill };
}
