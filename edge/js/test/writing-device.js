// A device for ValuesAsSentTest: sends the writes of a JSON file, each as [type, id, command], to a gateway.
import { readFileSync } from 'node:fs';
import { EdgeClient } from '../client/index.js';
import { newFile, openSqlite } from './sqlite.js';

const [gateway = '', file = ''] = process.argv.slice(2);
const types = { witness: { empty: {}, predict: () => ({}) } };
const client = await EdgeClient.open({ gateways: [gateway], types, store: openSqlite(newFile(), {}) });
for (const [type, id, command] of JSON.parse(readFileSync(file, 'utf8'))) {
  await client.verdict(await client.entity(type, id).write(command));
}
await client.close();
