// @ts-check
// The rows of compare.mjs.
import { randomBytes } from 'node:crypto';

/**
 * A request. Each `#` stands for the number of a random entity or key; two make one that no request repeats.
 *
 * @typedef {object} Request
 * @property {string} path
 * @property {object} [body] makes it a POST
 * @property {Request} [first] is sent once for each number, before the load
 */

/**
 * @typedef {object} Workload
 * @property {number} connections to the first node
 * @property {number} ids the number of entities or keys
 * @property {Request} converge
 * @property {Request} [etcd] its nearest equivalent
 */

/** The settings of the nodes, beside the defaults. */
export const SETTINGS =
  'converge { documents { order {}, quota.resolver = linearizable }, indexes.order.by-shop = [fields.shop] }';

const large = randomBytes(15_000).toString('base64');
const increment = { command: 'increment' };
/** Keys and values are in base64. */
const pair = (prefix = 'a2V5', value = 'dmFsdWU=') => ({ key: `${prefix}#`, value });
const put = { path: '/v3/kv/put', body: pair() };
const counter = { path: '/v1/entities/counter/c#', body: increment };
const majority = { converge: { ...counter, path: `${counter.path}?write=majority` }, etcd: put };
/** @param {object} fields */
const patch = (fields) => ({ command: 'patch', fields });
/** @param {number} count @param {object} each */
const times = (count, each) => Array(count).fill(each);
const take = { command: 'take', amount: 1 };
const stocked = { path: '/v1/entities/escrow/e#', body: { command: 'add', amount: 1e9 } };

/** @type {Record<string, Workload>} */
export const WORKLOADS = {
  counters: { connections: 256, ids: 1_000, converge: counter, etcd: put },
  'majority-32': { connections: 32, ids: 1_000, ...majority },
  'majority-256': { connections: 256, ids: 1_000, ...majority },
  store: {
    connections: 256,
    ids: 10_000,
    converge: { path: '/v1/data/k#', body: { type: 'gcounter', op: 'increment' } },
    etcd: put,
  },
  documents: {
    connections: 32,
    ids: 100_000,
    converge: { path: '/v1/entities/note/n#', body: patch({ title: 'Pump #', done: false }) },
    etcd: put,
  },
  'large-documents': {
    connections: 32,
    ids: 100_000,
    converge: { path: '/v1/entities/note/large#', body: patch({ text: large }) },
    etcd: { path: put.path, body: pair('Ymln', large) },
  },
  batches: {
    connections: 32,
    ids: 100_000_000,
    converge: { path: '/v1/batch', body: { commands: times(10, { type: 'counter', id: 'bank/##', body: increment }) } },
    etcd: { path: '/v3/kv/txn', body: { success: times(10, { requestPut: pair('YmFu#') }) } },
  },
  escrows: {
    connections: 32,
    ids: 1_000,
    converge: { path: stocked.path, body: take, first: stocked },
    etcd: {
      path: '/v3/kv/txn',
      body: { compare: [{ target: 'VALUE', ...pair() }], success: [{ requestPut: pair() }] },
      first: put,
    },
  },
  bulk: {
    connections: 8,
    ids: 1_000,
    converge: { path: '/v1/entities/counter', body: { commands: times(100, { id: 'c#', body: increment }) } },
    etcd: { path: '/v3/kv/txn', body: { success: times(100, { requestPut: pair('YnVs###') }) } },
  },
  'bulk-escrow': {
    connections: 8,
    ids: 1,
    converge: { path: '/v1/entities/escrow', body: { commands: times(100, { id: 'e#', body: take }) }, first: stocked },
  },
  leases: {
    connections: 32,
    ids: 100_000_000,
    converge: {
      path: '/v1/entities/lease/l##',
      body: { command: 'acquire', owner: 'worker', durationMillis: 3_600_000 },
    },
    etcd: { path: '/v3/lease/grant', body: { TTL: 3_600 } },
  },
  reads: {
    connections: 32,
    ids: 1_000,
    converge: { path: counter.path, first: counter },
    etcd: { path: '/v3/kv/range', body: { key: 'a2V5#', serializable: true }, first: put },
  },
  queries: {
    connections: 32,
    ids: 100,
    converge: {
      path: '/v1/entities/order?index=by-shop&states=true&limit=100',
      first: { path: '/v1/entities/order/o#', body: patch({ shop: 'oslo', total: 19.9 }) },
    },
    etcd: {
      path: '/v3/kv/range',
      body: { key: 'b3Jk', range_end: 'b3Jl', limit: 100, serializable: true },
      first: { path: put.path, body: pair('b3Jk') },
    },
  },
  feed: { connections: 32, ids: 100, converge: { path: '/v1/feed?limit=100', first: counter } },
};
