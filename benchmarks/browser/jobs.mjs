// A list of jobs in Chromium: the time to its first rows, an indexed query, a keystroke while the list is watched, and
// the heap. Converge runs with the jobs in memory and as a lazy type, beside Dexie, which does not sync. Needs `npm ci`
// in the root and a fresh `./converge local --nodes 1`.
//
//   node jobs.mjs [NODE [JOBS [ROUNDS]]]
//
// Each round opens a new page on the same IndexedDB. The time to the first rows includes loading the library's optional
// modules. A keystroke runs from the write until the list shows it; its CPU time is that of the page's main thread,
// including the sync.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launch } from '../../edge/js/test/chromium.js';

const [node = 'http://127.0.0.1:8551', count = 50_000, rounds = 3] = process.argv.slice(2);
const KEYS = 40;
const DEXIE = readFileSync(new URL('../../node_modules/dexie/dist/dexie.min.js', import.meta.url), 'utf8');
const prefix = `${Date.now().toString(36)}/`;
const jobs = Array.from({ length: count }, (_, n) => {
  const hash = (n * 2654435761) % 2 ** 32;
  const fields = {
    title: `Inspect pump ${hash.toString(36)}`,
    state: ['open', 'started', 'done'][n % 3],
    due: new Date(1.8e12 + hash).toISOString(),
    team: `team-${n % 20}`,
    assignee: `user-${n % 200}`,
    notes: `Check the seals and the pressure of unit ${n}, and record the readings. `.repeat(2),
    lines: [1, 2].map((line) => ({ id: `${n}-${line}`, part: `part-${(hash >>> line) % 999}`, quantity: line })),
  };
  return { id: prefix + n, fields };
});
const expected = jobs
  .filter(({ fields }) => fields.state === 'open')
  .sort((a, b) => (a.fields.due < b.fields.due ? -1 : 1))
  .slice(0, 50)
  .map(({ id }) => id);

/** Runs in the page. Defines the same operations for each library. */
async function install({ name, prefix }) {
  if (name === 'Dexie') {
    let table;
    const { Dexie } = globalThis;
    const list = () =>
      table.where('[state+due]').between(['open', Dexie.minKey], ['open', Dexie.maxKey]).limit(50).toArray();
    globalThis.app = {
      open() {
        const database = new Dexie(name, { cache: 'disabled' });
        database.version(1).stores({ jobs: 'id, [state+due]' });
        table = database.jobs;
      },
      fill: (jobs) => table.bulkPut(jobs.map(({ id, fields }) => ({ id, ...fields }))),
      settle() {},
      list,
      watch: (show) => Dexie.liveQuery(list).subscribe((rows) => show(rows[0].title)),
      type: (id, title) => table.update(id, { title }),
    };
    return;
  }
  const { EdgeClient } = await import('/client/index.js');
  const lazy = name.includes('lazy') ? ['profile'] : [];
  const query = { type: 'profile', where: { 'fields.state': 'open' }, orderBy: 'fields.due', limit: 50 };
  const indexes = { profile: [['fields.state', 'fields.due']] };
  let client;
  globalThis.app = {
    async open() {
      client = await EdgeClient.open({ name, documents: ['profile'], indexes, lazy });
    },
    fill: () => client.want({ type: 'profile', prefix }),
    async settle() {
      const { error } = await client.sync();
      if (error) throw new Error(error);
    },
    list: () => (lazy.length ? client.find(query) : client.query(query)),
    watch: (show) => client.watch(query, (rows) => show(rows[0].value.fields.title)),
    type: (id, title) => client.document('profile', id).patch({ title }),
  };
}

async function firstRows() {
  const began = performance.now();
  await app.open();
  const rows = await app.list();
  return { millis: performance.now() - began, ids: rows.map(({ id }) => id) };
}

/** Returns the mean, because the page's clock is too coarse for one query. */
async function queryTime() {
  const began = performance.now();
  for (let n = 0; n < 200; n++) await app.list();
  return (performance.now() - began) / 200;
}

function startWatching() {
  return new Promise((resolve) => {
    app.watch((title) => {
      resolve();
      if (title === app.awaited?.title) app.awaited.resolve();
    });
  });
}

async function keystrokes({ id, keys }) {
  const times = [];
  for (let title = `${Date.now()} `; times.length < keys; title += 'a') {
    const shown = new Promise((resolve) => {
      app.awaited = { title, resolve };
    });
    const began = performance.now();
    app.type(id, title);
    await shown;
    times.push(performance.now() - began);
    await new Promise((resolve) => setTimeout(resolve, 200)); // the pace of typing
  }
  return times.sort((a, b) => a - b);
}

for (let at = 0; at < jobs.length; at += 200) {
  const commands = jobs.slice(at, at + 200).map(({ id, fields }) => ({ id, body: { command: 'patch', fields } }));
  const request = { method: 'POST', body: JSON.stringify({ commands }), headers: { 'Content-Type': 'application/json' } };
  const answer = await fetch(`${node}/v1/entities/profile`, request);
  assert.ok(answer.ok, await answer.text());
}

const profile = mkdtempSync(join(tmpdir(), 'jobs-'));
const { browser, kill } = await launch(profile);

async function openPage(name) {
  const page = await browser.contexts()[0].newPage();
  await page.goto(`${node}/console/design.css`);
  if (name === 'Dexie') await page.evaluate(`${DEXIE}\n;undefined`);
  await page.evaluate(install, { name, prefix });
  return page;
}

async function measure(name) {
  const page = await openPage(name);
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const metric = async (wanted) =>
    (await session.send('Performance.getMetrics')).metrics.find((it) => it.name === wanted).value;
  const first = await page.evaluate(firstRows);
  assert.deepEqual(first.ids, expected);
  await page.evaluate(() => app.settle());
  const query = await page.evaluate(queryTime);
  await page.evaluate(startWatching);
  const before = await metric('TaskDuration');
  const keys = await page.evaluate(keystrokes, { id: expected[0], keys: KEYS });
  await page.evaluate(() => app.settle());
  const cpu = (((await metric('TaskDuration')) - before) * 1000) / KEYS;
  await session.send('HeapProfiler.collectGarbage');
  const heap = (await metric('JSHeapUsedSize')) / 1e6;
  await page.close();
  return [first.millis, query, keys[KEYS / 2], keys.at(-1), cpu, heap].map((figure) => figure.toFixed(2));
}

const CLIENTS = ['Converge', 'Converge lazy', 'Dexie'];
for (const name of CLIENTS) {
  const page = await openPage(name);
  await page.evaluate(() => app.open());
  for (let at = 0; at < (name === 'Dexie' ? jobs.length : 1); at += 2000)
    await page.evaluate((json) => app.fill(JSON.parse(json)), JSON.stringify(jobs.slice(at, at + 2000)));
  await page.evaluate(() => app.settle());
  await page.close();
}
console.log('client,round,first rows ms,query ms,keystroke median ms,keystroke max ms,keystroke CPU ms,heap MB');
for (let round = 1; round <= rounds; round++)
  for (const name of CLIENTS) console.log([name, round, ...(await measure(name))].join());
await kill();
rmSync(profile, { recursive: true, maxRetries: 10 });
process.exit();
