import { test } from 'node:test';
import { checkQueryVector } from './query-vectors.js';

test('arrays sort by their text and before objects, also in an index', () => {
  const rows = { a: { v: { toString: 1 } }, b: { v: ['y'] }, c: { v: ['x', 'z'] }, d: { v: ['x'] }, e: { v: {} } };
  checkQueryVector({ rows, query: { orderBy: ['v'] }, ids: ['d', 'c', 'b', 'a', 'e'], count: 5 });
  checkQueryVector({ rows, query: { orderBy: ['v'], limit: 1 }, ids: ['d'], count: 5 });
  checkQueryVector({ rows, query: { orderBy: ['v'], after: 'd', limit: 2 }, ids: ['c', 'b'], count: 4 });
});
