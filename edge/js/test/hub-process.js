// A hub that runs until it is killed, and prints its address. Without a gateway it is paused. AGE sets its clock back by
// that many milliseconds.
import { startHub } from './site.js';
import { openSqlite } from './sqlite.js';

const [file, gateway, token] = process.argv.slice(2);
const { now } = Date;
Date.now = () => now() - Number(process.env.AGE ?? 0);
process.stdin.on('end', () => process.exit()).resume();

const settings = { debounce: 0, firstBackoff: 50, longestBackoff: 500 };
const options = gateway ? { gateways: [gateway], token, settings } : undefined;
const { client, origin } = await startHub(openSqlite(file, { durability: 'strict' }), options);
for (const prefix of ['north/', 'south/']) await client.want({ type: 'profile', prefix });
console.log(origin);
