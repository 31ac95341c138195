// The callers and the data of the fuzzer's node.
import { createHash } from 'node:crypto';
import { request } from '../documents/servers.mjs';

export const SMALL_NOTES = 5000;
export const LARGE_NOTES = 24;
export const DENSE_NOTES = 6;
export const KEYS = 5000;

export const INDEXES = 'converge.indexes.note { by-n = [fields.n], by-tag = [fields.tags] }';

const SCOPES = 'types = ["note:shared/"], keys = ["shared/"]';
const CALLERS = {
  operator: 'role = operate',
  reader: `role = read, ${SCOPES}`,
  writer: 'role = write, types = ["note:shared/w/"], keys = ["shared/w/"]',
  second: 'role = write, types = ["note:own/"], keys = ["own/"]',
};

export const tokenOf = (name) => `fuzz-secret-of-${name}`;
export const bearer = (token) => ({ authorization: `Bearer ${token}` });
export const range = (count, each) => Array.from({ length: count }, (_, i) => each(i));
export const notePath = (id) => `/v1/entities/note/${encodeURIComponent(id)}`;

export const tokenLines = Object.entries(CALLERS).map(([name, rights]) => {
  const hash = createHash('sha256').update(tokenOf(name)).digest('hex');
  return `{ name = ${name}, ${rights}, hash = "sha256:${hash}" }`;
});

/** Fills the node, and returns the token of a device that may read the shared notes and write nothing. */
export async function load(url) {
  const headers = { ...bearer(tokenOf('operator')), prefer: 'return=minimal' };
  const post = async (path, body) => {
    const response = await request('POST', url + path, JSON.stringify(body), headers);
    const failed = JSON.parse(response || '{}').results?.find((result) => result.status);
    if (failed) throw new Error(`a batch at ${path} had errors: ${JSON.stringify(failed)}`);
  };
  const patch = (id, fields) => post(notePath(id), { command: 'patch', fields });
  const text = (seed, length) =>
    createHash('shake256', { outputLength: length / 2 })
      .update(seed)
      .digest('hex');

  for (let from = 0; from < SMALL_NOTES; from += 1000) {
    const note = (i) => ({ id: `shared/small/${from + i}`, body: { command: 'patch', fields: { n: i } } });
    await post('/v1/entities/note', { commands: range(1000, note) });
  }
  for (let i = 0; i < LARGE_NOTES; i++) {
    await patch(`shared/large/${i}`, { text: text(`${i}`, i % 2 === 0 ? 200_000 : 900_000) });
  }
  for (let i = 0; i < DENSE_NOTES; i++) {
    await patch(`shared/dense/${i}`, { rows: range(20_000, (n) => ({ n: [n] })) });
  }
  // Each has the most index entries that an entity may have, and a state too large to be copied into the index.
  for (let i = 0; i < 4; i++) await patch(`shared/tagged/${i}`, { tags: range(10_000, (n) => n) });
  for (let i = 0; i < 100; i++) await patch('shared/long', { text: text(`long ${i}`, 500_000) });
  await patch('shared/w/large', { text: text('w', 800_000) });

  for (let from = 0; from < KEYS; from += 1000) {
    const counter = (i) => ({ key: `shared/key/${from + i}`, type: 'gcounter', op: 'increment' });
    await post('/v1/data', { operations: range(1000, counter) });
  }
  for (let from = 0; from < 30_000; from += 1000) {
    const add = (i) => ({ key: 'shared/set', type: 'orset', op: 'add', element: text(`${from + i}`, 60) });
    await post('/v1/data', { operations: range(1000, add) });
  }
  const enrolment = { device: 'fuzzer', types: ['note:shared/'], writes: [] };
  return JSON.parse(await request('POST', `${url}/v1/devices`, JSON.stringify(enrolment), bearer(tokenOf('operator'))))
    .token;
}
