// A list of jobs in Chromium: the time to its first rows, an indexed query, a keystroke while the list is watched, and
// the heap. Converge runs with the jobs in memory, as a lazy type, and as a lazy type with `preload`, beside Dexie, which
// does not sync. Needs `npm ci` in the root and a fresh `./converge local --nodes 1`.
//
//   node jobs.mjs [NODE [JOBS [ROUNDS]]]
//
// Each round opens a new page on the same IndexedDB. The time to the first rows includes loading the library's optional
// modules. A keystroke runs from the write until the list shows it; its CPU time is that of the page's main thread,
// including the sync.
//
// Each timed query reads another page of 50 rows. "early" queries follow the first rows at once, while Converge still
// reads the database in the background. The others follow the first sync: 200 pages for the first time, and then again.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launch } from '../../edge/js/test/chromium.js';

const [node = 'http://127.0.0.1:8551', count = 50_000, rounds = 3] = process.argv.slice(2);
const KEYS = 40;
const QUERIES = { early: 20, settled: 200 };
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
const open = jobs
  .filter(({ fields }) => fields.state === 'open')
  .sort((a, b) => (a.fields.due < b.fields.due ? -1 : 1));
const idsFrom = (at) => open.slice(at, at + 50).map(({ id }) => id);
const expected = idsFrom(0);
// From 33,150 jobs on, no two pages share a row.
const pages = Array.from({ length: QUERIES.early + QUERIES.settled }, (_, n) => {
  const at = Math.floor(((n + 1) * open.length) / (QUERIES.early + QUERIES.settled + 1));
  return { from: open[at].fields.due, ids: idsFrom(at) };
});

/** Runs in the page. Defines the same operations for each library. */
async function install({ name, prefix }) {
  if (name === 'Dexie') {
    let table;
    const { Dexie } = globalThis;
    const list = (from = Dexie.minKey) =>
      table.where('[state+due]').between(['open', from], ['open', Dexie.maxKey]).limit(50).toArray();
    globalThis.app = {
      open() {
        const database = new Dexie(name, { cache: 'disabled' });
        database.version(1).stores({ jobs: 'id, [state+due]' });
        table = database.jobs;
      },
      fill: (jobs) => table.bulkPut(jobs.map(({ id, fields }) => ({ id, ...fields }))),
      settle() {},
      list,
      watch: (show) => Dexie.liveQuery(() => list()).subscribe((rows) => show(rows[0].title)),
      type: (id, title) => table.update(id, { title }),
    };
    return;
  }
  const { EdgeClient } = await import('/client/index.js');
  const [lazy, preload] = ['lazy', 'preload'].map((option) => (name.includes(option) ? ['profile'] : []));
  const query = { type: 'profile', where: { 'fields.state': 'open' }, orderBy: 'fields.due', limit: 50 };
  const indexes = { profile: [['fields.state', 'fields.due']] };
  let client;
  globalThis.app = {
    async open() {
      client = await EdgeClient.open({ name, documents: ['profile'], indexes, lazy, preload });
    },
    fill: () => client.want({ type: 'profile', prefix }),
    async settle() {
      const { error } = await client.sync();
      if (error) throw new Error(error);
    },
    list(from) {
      const page = from ? { ...query, where: { ...query.where, 'fields.due': { gte: from } } } : query;
      return lazy.length ? client.find(page) : client.query(page);
    },
    watch: (show) => client.watch(query, (rows) => show(rows[0].value.fields.title)),
    type: (id, title) => client.document('profile', id).patch({ title }),
  };
}

async function firstRows() {
  app.openedAt = performance.now();
  await app.open();
  const rows = await app.list();
  return { millis: performance.now() - app.openedAt, ids: rows.map(({ id }) => id) };
}

/** Returns the mean, because the page's clock is too coarse for one query. */
async function queryTime(starts) {
  const ids = [];
  const began = performance.now();
  for (const from of starts) ids.push((await app.list(from)).map(({ id }) => id));
  return { millis: (performance.now() - began) / starts.length, ids };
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
  const request = {
    method: 'POST',
    body: JSON.stringify({ commands }),
    headers: { 'Content-Type': 'application/json' },
  };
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
  const query = async (wanted) => {
    const starts = wanted.map(({ from }) => from);
    const { millis, ids } = await page.evaluate(queryTime, starts);
    assert.deepEqual(
      ids,
      wanted.map((it) => it.ids),
    );
    return millis;
  };
  const early = await query(pages.slice(0, QUERIES.early));
  await page.evaluate(() => app.settle());
  const settled = await page.evaluate(() => performance.now() - app.openedAt);
  const queries = [await query(pages.slice(QUERIES.early)), await query(pages.slice(QUERIES.early))];
  await page.evaluate(startWatching);
  const before = await metric('TaskDuration');
  const keys = await page.evaluate(keystrokes, { id: expected[0], keys: KEYS });
  await page.evaluate(() => app.settle());
  const cpu = (((await metric('TaskDuration')) - before) * 1000) / KEYS;
  await session.send('HeapProfiler.collectGarbage');
  const heap = (await metric('JSHeapUsedSize')) / 1e6;
  await page.close();
  const figures = [first.millis, early, settled, ...queries, keys[KEYS / 2], keys.at(-1), cpu, heap];
  return figures.map((figure) => figure.toFixed(2));
}

const CLIENTS = ['Converge', 'Converge lazy', 'Converge lazy preload', 'Dexie'];
for (const name of CLIENTS) {
  const page = await openPage(name);
  await page.evaluate(() => app.open());
  for (let at = 0; at < (name === 'Dexie' ? jobs.length : 1); at += 2000)
    await page.evaluate((json) => app.fill(JSON.parse(json)), JSON.stringify(jobs.slice(at, at + 2000)));
  await page.evaluate(() => app.settle());
  await page.close();
}
console.log(
  'client,round,first rows ms,early query ms,synced after ms,first-time query ms,repeated query ms,' +
    'keystroke median ms,keystroke max ms,keystroke CPU ms,heap MB',
);
for (let round = 1; round <= rounds; round++)
  for (const name of CLIENTS) console.log([name, round, ...(await measure(name))].join());
await kill();
rmSync(profile, { recursive: true, maxRetries: 10 });
process.exit();
