// Valid but expensive sync messages and HTTP requests, drawn from a seed.
import { DENSE_NOTES, KEYS, LARGE_NOTES, notePath, range, SMALL_NOTES } from './data.mjs';

/** Returns a generator of random values (mulberry32). */
export function seeded(seed) {
  let state = seed | 0;
  const below = (bound) => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) % bound;
  };
  return { below, pick: (values) => values[below(values.length)] };
}

const largeNote = (random) =>
  random.pick([
    `shared/large/${random.below(LARGE_NOTES)}`,
    `shared/dense/${random.below(DENSE_NOTES)}`,
    'shared/long',
    'shared/w/large',
  ]);
const anyNote = (random) =>
  random.pick([largeNote(random), `shared/small/${random.below(SMALL_NOTES)}`, `shared/none/${random.below(1e9)}`]);
const prefixes = (count, random) => range(count, () => ({ type: 'note', prefix: `shared/small/${random.below(1e5)}` }));
const ids = (count, random) => [{ type: 'note', ids: [...new Set(range(count, () => anyNote(random)))] }];
const times = (count, frame) => range(count, () => frame);

const filters = (random) =>
  random.pick([
    () => [{ type: 'note', prefix: random.pick(['', 'shared/', 'shared/large/', 'shared/dense/']) }],
    () => [{ type: 'note', prefix: 'shared/', where: { n: range(1000, (i) => -1 - i) } }],
    () => prefixes(random.pick([2000, 2000, 25_000]), random),
    () => ids(random.pick([100, 10_000]), random),
  ])();

export function hello(random, device, want = filters(random)) {
  const ofDevice = ['batches', 'groups', 'held', 'history', 'patch', 'problems'];
  const can = [['gzip'], ofDevice].filter(() => random.below(3) > 0).flat();
  const run = random.below(1e9).toString(36);
  return { frame: 'hello', protocol: [1, 1], device, run, now: 1, types: { note: 1 }, want, can };
}

function write(random, items, own) {
  const item = (i) => ({
    n: i + 1,
    t: 'note',
    k: random.pick(['shared/w/large', `shared/w/${random.below(1000)}`]),
    c: { command: 'patch', fields: { f: i } },
    at: 1,
    sum: '',
    ...(own > 0 && { own: i === 0 ? range(own, (run) => `r${run.toString(36)}.1`) : [i] }),
  });
  const run = random.below(1e9).toString(36);
  return { frame: 'write', batch: 1, until: Date.now() + 15_000, run, seen: [''], items: range(items, item) };
}

/** The kinds of sync message. Each returns the frames that follow a `hello`. */
export const MESSAGES = {
  reads: (random) => times(random.pick([31, 31, 15_000]), { frame: 'read', ask: 1, t: 'note', k: largeNote(random) }),
  'cold reads': (random) => range(31, () => ({ frame: 'read', ask: 1, t: 'note', k: anyNote(random) })),
  hellos: (random, device) => times(random.pick([30, 10_500]), hello(random, device, [])),
  'first loads': (random) => times(random.pick([1, 31]), { frame: 'got', ask: 1 }),
  behind: (random) => [{ frame: 'got', ask: 1, behind: ids(10_000, random) }],
  polls: (random) => [
    { frame: 'got', ask: 1, delay: 50_000 },
    { frame: 'part', ask: 2, sum: '0'.repeat(64), size: 250_000, at: 0, bytes: 'AAAA'.repeat(random.below(80_000)) },
  ],
  presence: (random) =>
    range(31, () => ({
      frame: 'presence',
      t: 'note',
      k: `shared/w/room-${random.below(16)}`,
      state: range(330, () => ({})),
    })),
  writes: (random) => [write(random, 500, random.pick([0, 0, 1000, 100_000]))],
};

const get = (path, headers) => ({ method: 'GET', path, headers });
const post = (path, body) => ({ method: 'POST', path, body: JSON.stringify(body) });
const EVENTS = { accept: 'text/event-stream' };
const numbers = (random) => random.pick(['', '&numbers=text']);
/** The last prefix matches nothing, so a query reads its whole range. */
const listPrefix = (random) => random.pick(['', 'shared/large/', 'shared/dense/', 'shared/small/', 'shared/none/']);
const indexQuery = (random) => {
  const index = random.pick(['by-n', 'by-n&equal=null', 'by-n&from=0', 'by-tag', 'by-tag&from=0']);
  return `/v1/entities/note?index=${index}&order=${random.pick(['asc', 'desc'])}&prefix=${listPrefix(random)}`;
};
const patch = (fields) => ({ command: 'patch', fields });

/** The kinds of HTTP request. Some are refused to some of the callers, which must be cheap too. */
export const REQUESTS = {
  state: (random) => get(`${notePath(largeNote(random))}?read=local${numbers(random)}`),
  history: (random) => get(`${notePath(largeNote(random))}/history?limit=10000&from=${random.pick([0, 50, -10_000])}`),
  ids: () => get('/v1/entities/note?limit=10000'),
  'ids with states': (random) =>
    get(`/v1/entities/note?limit=10000&states=true&prefix=${listPrefix(random)}${numbers(random)}`),
  'index query': (random) => get(`${indexQuery(random)}&limit=1000&states=${random.below(4) > 0}${numbers(random)}`),
  'index count': (random) => get(`${indexQuery(random)}&count=true`),
  feed: (random) => get(`/v1/feed?limit=5000${numbers(random)}`),
  conflicts: () => get('/v1/conflicts?limit=1000'),
  value: (random) => get(`/v1/data/shared%2Fset?read=local${numbers(random)}`),
  keys: (random) => get(`/v1/data?limit=10000&values=true&prefix=${random.pick(['', 'shared/s'])}`),
  'entity stream': (random) => get(`${notePath(largeNote(random))}/changes`),
  'value stream': () => get('/v1/data/shared%2Fset/changes'),
  'prefix stream': () => get('/v1/data?prefix=shared/', EVENTS),
  'feed stream': () => get('/v1/feed', EVENTS),
  'sync stream': (random) => get(`/v1/sync?type=note&prefix=shared/${random.pick(['', 'large/', 'w/'])}`),
  pages: (random) => get(random.pick(['/metrics', '/v1/status', '/v1/openapi.json', '/manual/operations.html'])),
  batch: (random) => {
    const id = (i) => random.pick(['shared/w/large', `shared/w/${i}`]);
    return post('/v1/entities/note', { commands: range(1000, (i) => ({ id: id(i), body: patch({ f: i }) })) });
  },
  'large command': (random) =>
    post(notePath(`shared/w/new/${random.below(8)}`), patch({ rows: range(random.below(40_000), (n) => [n]) })),
  operations: () =>
    post('/v1/data', { operations: range(1000, (i) => ({ key: `shared/w/${i}`, type: 'gcounter', op: 'increment' })) }),
};

/** Returns the messages that subscribe to much at `/v1/stream`. */
export function subscriptions(random) {
  const target = random.pick([
    () => ({ type: 'note', id: largeNote(random) }),
    () => ({ type: 'note', id: anyNote(random) }),
    () => ({ key: random.pick(['shared/set', `shared/key/${random.below(KEYS)}`]) }),
    () => ({ prefix: random.pick(['shared/', 'shared/w/']) }),
  ]);
  return range(random.pick([100, 10_000]), (i) => JSON.stringify({ subscribe: `s${i}`, ...target() }));
}
