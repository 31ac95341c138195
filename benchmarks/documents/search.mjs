// Text search and sums: one node of Converge with a 512 MB heap, then plain SQLite. Prints a table.
// Needs sqlite3, with FTS5, on the PATH. A failed request or a wrong result fails the run.
//
//   node benchmarks/documents/search.mjs [DOCUMENTS [QUERY_SECONDS]]    1000000 and 6 by default
//
// PARTITIONS=4 sets the number of the node's partitions.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import readline from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { cpu, folder, peakResident, request, run, startConverge, stopAll } from './servers.mjs';
import { idOf, load } from './workload.mjs';

const ROWS = 20;
const SHOPS = 10;
const VOCABULARY = 100_000;
const count = Number(process.argv[2] ?? 1_000_000);
const seconds = Number(process.argv[3] ?? 6);
if (count < 10_000 || count % SHOPS !== 0) throw new Error(`use a multiple of ${SHOPS} documents, and at least 10000`);

/** Returns a number from 0 up to 1 that depends only on the arguments. */
function noise(n, salt) {
  let x = Math.imul(n + 1, 0x9e3779b1) ^ Math.imul(salt + 1, 0x85ebca6b);
  x = Math.imul(x ^ (x >>> 16), 0x7feb352d);
  x = Math.imul(x ^ (x >>> 15), 0x846ca68b);
  return ((x ^ (x >>> 16)) >>> 0) / 2 ** 32;
}

const WORDS = Array.from({ length: VOCABULARY }, (_, rank) =>
  Array.from({ length: 5 + (rank % 4) }, (_, i) => String.fromCharCode(97 + noise(rank, 100 + i) * 26)).join(''),
);

/** Returns words whose frequencies follow Zipf's law, as in natural language: the first is in 2 of 3 documents. */
const words = (n, salt, length) =>
  Array.from({ length }, (_, i) => WORDS[Math.floor(VOCABULARY ** noise(n, salt + i)) - 1]);

const fieldsOf = (n) => ({
  title: words(n, 10, 2 + (n % 3)).join(' '),
  body: words(n, 20, 10 + (n % 11)).join(' '),
  shop: n % SHOPS,
  amount: Math.floor(noise(n, 0) * 1_000_000) / 100,
});
const centsOf = (n) => Math.round(fieldsOf(n).amount * 100);

const below = (limit) => Math.floor(Math.random() * limit);
/** Returns words that follow each other in a random document, so common words come up most often. */
function passage(length) {
  const start = below(8);
  return fieldsOf(below(count))
    .body.split(' ')
    .slice(start, start + length);
}

const SEARCHES = {
  'one of the 10 most common words': () => ({ match: 'words', terms: [WORDS[below(10)]] }),
  'a rare word': () => ({ match: 'words', terms: [WORDS[VOCABULARY / 10 + below(VOCABULARY / 2)]] }),
  'two words': () => ({ match: 'words', terms: passage(2) }),
  'a prefix of 2 or 3 letters': () => ({ match: 'prefix', terms: [passage(1)[0].slice(0, 2 + below(2))] }),
  'a prefix of 4 or 5 letters': () => ({ match: 'prefix', terms: [passage(1)[0].slice(0, 4 + below(2))] }),
  'a phrase of two words': () => ({ match: 'phrase', terms: passage(2) }),
};

function checkRows(name, { match, terms }, rows) {
  const has = ({ title, body }) =>
    (match === 'phrase' ? [terms.join(' ')] : terms).every((term) =>
      ` ${title} | ${body} `.includes(match === 'prefix' ? ` ${term}` : ` ${term} `),
    );
  const least = name.includes('common') ? ROWS : name.includes('rare') ? 0 : 1;
  if (rows.length < least || rows.length > ROWS || !rows.every(has))
    throw new Error(`wrong result for ${match} ${terms}: ${JSON.stringify(rows).slice(0, 500)}`);
}

async function converge() {
  const settings = path.join(folder, 'indexes.conf');
  fs.writeFileSync(
    settings,
    'converge.indexes.note { words = [text(fields.title), text(fields.body)], sales = [fields.shop, fields.amount] }',
  );
  const server = await startConverge({
    options: ['--partitions', process.env.PARTITIONS ?? '1'],
    javaOptions: `-Xmx512m -Dconfig.file=${settings}`,
  });
  const notes = `${server.url}/v1/entities/note`;
  const write = async (_, numbers) => {
    const commands = numbers.map((n) => ({ id: idOf(n), body: { command: 'replace', fields: fieldsOf(n) } }));
    const body = await request('POST', notes, JSON.stringify({ commands }), { prefer: 'return=minimal' });
    if (body === '') return;
    const problems = JSON.parse(body).results.filter((result) => result.status);
    throw new Error(`a batch had ${problems.length} errors, the first of which is ${JSON.stringify(problems[0])}`);
  };
  // A count waits until the index includes every write, and times out while it is far behind.
  const catchUp = () =>
    request('GET', `${notes}?index=sales&equal=null&count=true`).catch(async (error) => {
      if (!/: 503 /.test(error.message)) throw error;
      await pause(100);
      return catchUp();
    });
  return {
    pid: server.pid,
    load: () => load(server, write, 0, count).then(catchUp),
    search: ({ match, terms }) =>
      request('GET', `${notes}?index=words&match=${match}&search=${terms.join('+')}&states=true&limit=${ROWS}`),
    rows: (body) => JSON.parse(body).entities.map((entity) => entity.state.fields),
    sum: (shop) => request('GET', `${server.url}/v1/aggregates/note?index=sales&equal=${shop}`),
    cents: (body) => Math.round(JSON.parse(body).groups[0].sum * 100),
    stop: stopAll,
  };
}

/** SQLite as an application would use it: FTS5 ranked by BM25, and amounts in cents. */
async function sqlite() {
  const shell = spawn('sqlite3', ['-bail', path.join(folder, 'peer.db')], { stdio: ['pipe', 'pipe', 'inherit'] });
  await once(shell, 'spawn');
  const lines = readline.createInterface({ input: shell.stdout })[Symbol.asyncIterator]();
  const query = async (sql) => {
    shell.stdin.write(`${sql};\n`);
    const line = await lines.next();
    if (line.done) throw new Error(`sqlite3 ended at: ${sql.slice(0, 200)}`);
    return line.value;
  };
  await query('PRAGMA journal_mode = WAL');
  await query(`PRAGMA synchronous = NORMAL; PRAGMA cache_size = -65536;
    CREATE TABLE note (n INTEGER PRIMARY KEY, title, body, shop, cents);
    CREATE INDEX sales ON note (shop, cents);
    CREATE VIRTUAL TABLE words USING fts5(title, body, content=note, content_rowid=n, prefix='2 3'); SELECT 1`);
  return {
    pid: shell.pid,
    async load() {
      for (let first = 0; first < count; first += 5000) {
        const rows = Array.from({ length: Math.min(5000, count - first) }, (_, i) => {
          const { title, body, shop, amount } = fieldsOf(first + i);
          return `(${first + i},'${title}','${body}',${shop},${Math.round(amount * 100)})`;
        });
        await query(`BEGIN; INSERT INTO note VALUES ${rows};
          INSERT INTO words (rowid, title, body) SELECT n, title, body FROM note WHERE n >= ${first};
          COMMIT; SELECT 1`);
      }
    },
    search({ match, terms }) {
      const expression =
        match === 'phrase' ? `"${terms.join(' ')}"` : terms.join(' ') + (match === 'prefix' ? '*' : '');
      return query(`SELECT json_group_array(json_object('title', title, 'body', body))
        FROM (SELECT title, body FROM words('${expression}') ORDER BY rank LIMIT ${ROWS})`);
    },
    rows: JSON.parse,
    sum: (shop) => query(`SELECT sum(cents), count(*), min(cents), max(cents) FROM note WHERE shop = ${shop}`),
    cents: (line) => Number(line.split('|')[0]),
    stop: () => shell.stdin.end() && once(shell, 'close'),
  };
}

/** Sends one query after the other. The time of each ends with its last byte, before it is checked. */
async function timed(duration, next, send, check) {
  const [end, times] = [performance.now() + duration * 1000, []];
  while (performance.now() < end) {
    const query = next();
    const started = performance.now();
    const result = await send(query);
    times.push(performance.now() - started);
    check(query, result);
  }
  times.sort((a, b) => a - b);
  const at = (share) => times[Math.ceil(share * times.length) - 1].toFixed(1);
  return `${at(0.5)} / ${at(0.99)} (${times.length})`;
}

async function measure(side, sums, duration) {
  const [started, before] = [performance.now(), cpu(side.pid)];
  await side.load();
  const results = {
    'Load and index: seconds': ((performance.now() - started) / 1000).toFixed(0),
    'Load and index: CPU µs per document': ((cpu(side.pid) - before) / count).toFixed(0),
  };
  console.error(results);
  const warmed = async (...query) => {
    await timed(duration / 4, ...query);
    return timed(duration, ...query);
  };
  for (const [name, next] of Object.entries(SEARCHES))
    results[`Search for ${name}`] = await warmed(next, side.search, (it, body) => checkRows(name, it, side.rows(body)));
  results[`Sum of ${(count / SHOPS).toLocaleString('en')} entries`] = await warmed(
    () => below(SHOPS),
    side.sum,
    (shop, body) => {
      if (side.cents(body) !== sums[shop]) throw new Error(`wrong sum for shop ${shop}: ${body}`);
    },
  );
  results['Peak resident memory, MB'] = peakResident(side.pid).toFixed(0);
  console.error(results);
  await side.stop();
  return results;
}

await run(async () => {
  const sums = Array(SHOPS).fill(0);
  for (let n = 0; n < count; n++) sums[n % SHOPS] += centsOf(n);
  const ours = await measure(await converge(), sums, seconds);
  const theirs = await measure(await sqlite(), sums, seconds / 2);
  console.log(`| ${count.toLocaleString('en')} documents; p50 / p99 in ms (queries) | Converge | SQLite |`);
  console.log('| --- | --- | --- |');
  for (const row of Object.keys(ours)) console.log(`| ${row} | ${ours[row]} | ${theirs[row]} |`);
});
