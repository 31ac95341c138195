import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isCheapToScan } from '../../main/resources/dev/converge/node/http/web/console/feed-tail.js';

test('the console scans a journal unasked only if all its logs together are small', () => {
  assert.equal(isCheapToScan({}), true);
  assert.equal(isCheapToScan({ a: 50_000, b: 50_000 }), true);
  assert.equal(isCheapToScan({ a: 50_000, b: 50_001 }), false);
});
