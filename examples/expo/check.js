// Checks all that needs the Expo toolchain but no phone. Run `npm ci` in the root of the repository first.
const { execFileSync } = require('node:child_process');
const { cpSync, rmSync } = require('node:fs');
const { join } = require('node:path');

const EDGE = join(__dirname, '../../edge/js');
const TSC = join(__dirname, '../../node_modules/.bin/tsc');
const env = { SEEDS: '20', ...process.env, EXPO_OFFLINE: '1', EXPO_NO_TELEMETRY: '1' };
const run = (command, ...args) => execFileSync(command, args, { cwd: __dirname, env, stdio: 'inherit' });

// The installed client is a copy, so its declarations must exist before.
run(TSC, '-p', join(EDGE, 'tsconfig.package.json'));
run('npm', 'ci', '--ignore-scripts', '--no-audit', '--no-fund');

// Only here can the client's own module for Expo be checked against the declarations of the native modules.
rmSync(join(__dirname, 'target'), { recursive: true, force: true });
for (const path of ['client', 'sqlite', 'expo/index.js'])
  cpSync(join(EDGE, path), join(__dirname, 'target/edge', path), { recursive: true });
run(TSC, '-p', '.');

run('npx', 'expo', 'export', '--platform', 'ios', '--platform', 'android', '--output-dir', 'target/export');
for (const file of ['vectors.test.js', 'simulation.test.js']) run(process.execPath, 'hermes/run.js', file);
