// A device with the default settings, for DevicePowerLossTest. Given a number, it makes so many writes offline, and
// notes each that has resolved in the file `said`. Otherwise it prints how many it has.
import { openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { EdgeClient } from '../client/index.js';
import { openSqlite } from './sqlite.js';

const [folder = '', writes] = process.argv.slice(2);
const store = openSqlite(join(folder, 'edge.db'), {});
const client = await EdgeClient.open({ gateways: ['http://unused.invalid'], paused: true, store });
const counter = client.entity('counter', 'sales');
if (writes) {
  const said = openSync(join(folder, 'said'), 'w');
  for (let number = 1; number <= Number(writes); number++) {
    await counter.write({ command: 'increment' });
    writeSync(said, `writes ${number}\n`);
  }
} else console.log(String(counter.view().value.value));
await client.close();
