// Work on large states, on many readable documents and on a large store.
import assert from 'node:assert/strict';
import { AS_OPERATOR } from '../access/callers.mjs';
import { get, inBulk, patch, post, range, sessionOf, until, write } from './requests.mjs';
import { startTeams } from './teams.mjs';
import { SMALL_BUDGET } from './trial.mjs';

const CHANGES = 500;

/** Creates a large document, and returns a function that changes one of its fields. */
async function largeDocument(node, type, size) {
  const send = (fields) => write(node, type, 1, () => ({ id: 'large', body: patch(fields) }));
  await send(Object.fromEntries(range(size, (n) => [`field${n}`, `value ${n}`])));
  return (n) => send({ [`field${(n * 7919) % size}`]: `change ${n}` });
}

async function patches(trial, size) {
  const node = await trial.start();
  const change = await largeDocument(node, 'doc', size);
  const alone = await trial.repeated(CHANGES, change);
  const next = await sessionOf(node, 'reader', { type: 'doc' });
  await next();
  const sent = await trial.repeated(CHANGES, async (n) => {
    const [page] = await Promise.all([next(25_000), change(2 * CHANGES + n)]);
    assert.ok(page.items[0].patch, 'the device got no patch');
  });
  return [alone, sent];
}

const wholePatches = async (trial, size) => trial.repeated(100, await largeDocument(await trial.start(), 'note', size));

async function cart(trial, size) {
  const node = await trial.start();
  const set = (n) => ({ id: 'large', body: { command: 'setQuantity', item: `item${n % size}`, quantity: n + 1 } });
  await write(node, 'cart', size, set);
  return trial.repeated(CHANGES, (n) => write(node, 'cart', 1, () => set(n * 7919)));
}

async function query(trial, size) {
  const { node, as } = await startTeams(trial, 1, { indexes: { doc: { 'by-rank': ['fields.rank'] } } });
  // As many documents of another team come first in the index.
  await write(
    node,
    'doc',
    2 * size,
    (n) => ({ id: `d${n}`, body: patch({ team: n < size ? 'other' : 't0', rank: n }) }),
    AS_OPERATOR,
  );
  const user = as(0);
  const find = () => get(node, 'entities/doc?index=by-rank&limit=20', user);
  const count = () => get(node, 'entities/doc?index=by-rank&count=true', AS_OPERATOR);
  await until('the indexes', () =>
    count()
      .then(find)
      .catch(() => false),
  );
  return trial.repeated(100, async () =>
    assert.deepEqual(
      (await find()).ids,
      range(20, (n) => `d${size + n}`),
    ),
  );
}

/** Each shop has 100 orders a day, so more orders mean more days, and a query of one week has the same result. */
async function sorted(trial, size) {
  const columns = ['shop', 'status', 'day', 'total'].map((name) => `fields.${name}`);
  const node = await trial.start({ indexes: { doc: { list: columns } } });
  const order = (n) => ({
    shop: n % 10,
    status: ['open', 'paid', 'void'][n % 3],
    day: Math.floor(n / 1000),
    total: (n * 7919) % 100_003,
  });
  await write(node, 'doc', size, (n) => ({ id: `d${n}`, body: patch(order(n)) }));
  await until('the index', () => get(node, 'entities/doc?index=list&count=true').catch(() => false));

  const measure = (where, sort, matches) => {
    const conditions = encodeURIComponent(JSON.stringify({ 'fields.status': ['open', 'paid'], ...where }));
    const route = `entities/doc?index=list&states=true&limit=20&where=${conditions}&sort=fields.${sort}`;
    const expected = range(20_000, order)
      .filter((it) => it.status !== 'void' && matches(it))
      .map((it) => it[sort])
      .sort((a, b) => a - b)
      .slice(0, 20);
    return trial.repeated(500, async () =>
      assert.deepEqual(
        (await get(node, route)).entities.map((it) => it.state.fields[sort]),
        expected,
      ),
    );
  };
  const week = { 'fields.day': { '>=': 7, '<': 14 } };
  const isInWeek = (it) => it.day >= 7 && it.day < 14;
  return [
    await measure({ 'fields.shop': 3, ...week }, 'total', (it) => it.shop === 3 && isInWeek(it)),
    await measure(week, 'total', isInWeek),
    await measure({ 'fields.shop': 3 }, 'day', (it) => it.shop === 3),
  ];
}

async function store(trial, size) {
  const node = await trial.start(SMALL_BUDGET);
  const increment = (n) => ({ key: `counter-${n}`, type: 'gcounter', op: 'increment' });
  await inBulk(size, increment, (operations) => post(node, 'data', { operations }, { prefer: 'return=minimal' }));
  const restart = await trial.restart();
  assert.equal((await get(node, `data/counter-${size - 1}`)).value, 1);
  return [restart, node.heap()];
}

export const STATES = {
  patch: { units: ['Patch, `field-merge`', 'The same, sent to a device'], n: 500, of: 'fields', measure: patches },
  'patch-whole': { units: ['Patch, `last-writer-wins`'], n: 500, of: 'fields', measure: wholePatches },
  cart: { units: ['Cart change'], n: 500, of: 'items', measure: cart },
  query: { units: ["User's first 20 query results"], n: 1000, of: 'readable documents', measure: query },
  sorted: {
    units: ["20 of a shop's week, by amount", "20 of all shops' week, by amount", '20 of two statuses, by date'],
    n: 100_000,
    of: 'documents',
    measure: sorted,
  },
  store: { units: ['Restart', 'Live heap, in MB'], n: 30_000, of: 'store counters', measure: store },
};
