// Writes until it is killed. Prints the number of each write that has resolved, and `sent` for each upload.
import { writeSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { EdgeClient } from '../client/index.js';
import { openSqlite } from './sqlite.js';

const [gateway = '', file, id = ''] = process.argv.slice(2);
const store = openSqlite(file, { durability: 'strict' });
const client = await EdgeClient.open({ gateways: [gateway], documents: ['profile'], store, settings: { debounce: 0 } });
client.on('traffic', ({ frames }) => frames.includes('write') && writeSync(1, 'sent\n'));
for (let number = 0; ; number++) {
  await client.document('profile', id).edit({ op: 'increment', path: `w${number}`, value: 1 });
  writeSync(1, `${number}\n`);
  if (number % 3 === 2) await setTimeout(20);
}
