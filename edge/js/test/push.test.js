import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addTag, tagsOf, World } from './world.js';

for (const pushes of [false, true])
  test(`eight changes cost a reader ${pushes ? 'two polls with' : 'eight polls without'} push`, async (t) => {
    const world = new World(t, 1, pushes);
    const [reader, writer] = [await world.open(), await world.open()];
    await reader.want({ type: 'tags', prefix: '' });
    await world.until(reader.sync());
    await world.pass(1000);
    let polls = 0;
    reader.on('traffic', ({ frames }) => frames.includes('got') && polls++);
    for (let n = 1; n <= 8; n++) {
      await addTag(writer, 'a', `t${n}`);
      await world.until(writer.sync());
      await world.pass(1000);
      assert.equal(tagsOf(reader, 'a').length, n);
    }
    assert.equal(polls, pushes ? 2 : 8);
    await Promise.all([reader.close(), writer.close()]);
  });
