// The chunks of the Yjs provider. `yjs-acceptance.js` tests the provider against a node.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stringify } from '../client/json.js';
import { chunksOf, commandsFor, completedBy, isDue, ydoc } from '../yjs/chunks.js';
import { build } from '../yjs/documents.js';

test('stored chunks stay readable', () => {
  // A snapshot in two pieces, two joined edits, and an incomplete chunk.
  const chunks = {
    '-1.ada': ['AgAAAC4AAgACAkEBAgAKAAUGAIQAhhIN', 'Ym9sZEhlbGxvYm9sZAAEBQQBAQAAAQMAeH4A'],
    '2.ada': ['AQAAAA0BAQEHhAEGBCB5b3UAAQAAAAoBAQELhAEKASEA'],
    '3.bob': [null, 'AAAA'],
  };
  const { doc, failed } = build(chunksOf({ chunks }));
  assert.deepEqual(doc.getText().toDelta(), [{ insert: 'Hello', attributes: { bold: true } }, { insert: ' you!' }]);
  assert.equal(failed.size, 0);
});

test('pieces fit into a write, and together have all bytes and all replaced ids', () => {
  const ids = Array.from({ length: 3000 }, (_, at) => `${at}.author`);
  for (const length of [4, 14_336, 300_000]) {
    for (const replaces of [[], ids.slice(0, 1), ids]) {
      const bytes = 'ABCD'.repeat(length / 4);
      const commands = commandsFor('id', bytes, replaces, 16_384);
      for (const command of commands) {
        assert.ok(stringify(['ydoc', '"'.repeat(512), command]).length <= 16_384);
        assert.equal(!!command.replaces?.length, replaces.length > 0);
      }
      assert.deepEqual([...new Set(commands.flatMap((it) => it.replaces ?? []))], replaces);
      assert.equal(chunksOf(ydoc.empty, commands).get('id'), bytes);
      assert.equal(chunksOf(ydoc.empty, commands.slice(1)).size, 0);
    }
  }
});

test('a chunk is complete while some pieces are confirmed and the others are pending', () => {
  const state = { chunks: { a: ['AAAA'], b: ['BBBB', null], c: [null, null] } };
  const commands = ['b', 'c'].map((id) => ({ command: 'add', id, piece: 1, pieces: 2, bytes: 'CCCC' }));
  assert.deepEqual([...completedBy(state, commands)], [['b', 'BBBBCCCC']]);
});

test('one author compacts at the threshold, and all with an update at twice the threshold', () => {
  /** @param {Record<string, number>} kibibytes */
  const due = (kibibytes) => {
    const chunks = new Map(Object.entries(kibibytes).map(([id, size]) => [id, 'A'.repeat(size << 10)]));
    return ['ada', 'bob', 'cy'].filter((author) => isDue(chunks, author));
  };
  assert.deepEqual(due({ '1.ada': 31 }), []);
  assert.deepEqual(due({ '1.ada': 31, '2.bob': 2, '3.ada': 2 }), ['bob']);
  assert.deepEqual(due({ '-1.cy': 200, '2.ada': 99 }), []);
  assert.deepEqual(due({ '-1.cy': 200, '2.gone': 101, '3.ada': 50, '4.bob': 50 }), ['ada', 'bob']);
  // If all authors of concurrent snapshots compacted, they would produce concurrent snapshots again.
  assert.deepEqual(due({ '-1.ada': 200, '-2.bob': 200, '-3.cy': 200 }), ['bob']);
});
