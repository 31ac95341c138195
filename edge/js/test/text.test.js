// The incremental order of long texts and lists, checked against arranging all runs.
/** @import { Command, JsonObject, Piece, Splice } from '../client/types.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { arrange, idOf, readId, readRuns } from '../client/fugue.js';
import { arrangeLikeBefore, mergeInto } from '../client/increments.js';
import { EdgeClient } from '../client/index.js';
import { MemoryStore } from '../client/memory.js';
import { piecesOf, sequenceModel, splice } from '../client/sequences.js';
import { splicesBetween } from '../client/splices.js';
import { eventually } from './node.js';
import { randomOf } from './random.js';

const { empty, predict } = sequenceModel('text');

/** Lists every element with its neighbours, which does not depend on where pieces are cut. @param {Piece[]} pieces */
const elementsOf = (pieces) =>
  pieces.flatMap((piece) =>
    Array.from({ length: piece.length }, (_, at) =>
      [idOf(piece, at), at ? idOf(piece, at - 1) : piece.after, piece.before, piece.content?.[at]].join(' '),
    ),
  );

/** @param {Command} command */
const rangesOf = ({ deletions = {} }) => Object.keys(deletions).map((id) => ({ ...readId(id), length: deletions[id] }));

/** Returns the runs as a node sends them: joined wherever possible, and in any order. @param {Piece[]} pieces */
function runsOf(pieces) {
  /** @type {Piece[]} */
  const runs = [];
  for (const piece of pieces.toSorted((a, b) => a.author.localeCompare(b.author) || a.start - b.start)) {
    const last = runs.at(-1);
    const follows = last && idOf(last, last.length) === idOf(piece) && piece.after === idOf(piece, -1);
    if (follows && last.before === piece.before && !last.content === !piece.content) {
      last.length += piece.length;
      last.content = last.content?.concat(piece.content);
    } else runs.push({ ...piece });
  }
  return Object.fromEntries(
    runs.map((it) => [
      idOf(it),
      { after: it.after, before: it.before, ...(it.content ? { text: it.content.join('') } : { deleted: it.length }) },
    ]),
  );
}

/** Returns the commands of three writers, each of whom sees the others' commands late. @param {number} seed */
function history(seed) {
  const random = randomOf(seed);
  /** @type {Command[]} */
  const commands = [];
  const writers = ['a', 'b', 'c'].map((author) => ({ author, state: empty, seen: 0, next: 1, caret: 0 }));
  while (commands.length < 60) {
    const writer = writers[random(3)] ?? assert.fail();
    while (writer.seen < commands.length && random(4))
      writer.state = predict(writer.state, commands[writer.seen++] ?? assert.fail());
    const { length } = [...writer.state.text];
    const at = random(2) ? Math.min(writer.caret, length) : random(length + 1);
    const count = random(3) ? 0 : random(Math.min(6, length - at + 1));
    const content = [...'x😀yz'].slice(random(5));
    const command = splice(writer.state, at, count, content, `${writer.author}:${writer.next}`);
    writer.state = predict(writer.state, command);
    writer.next += content.length;
    writer.caret = at + content.length;
    commands.push(command);
  }
  return commands;
}

/** @param {string} text @param {Splice[]} splices */
const applied = (text, splices) =>
  splices.reduce((now, { index, count, inserted }) => now.slice(0, index) + inserted + now.slice(index + count), text);

test('commands merge into the order that arranging all runs gives', () => {
  const paths = { incremental: 0, arranged: 0 };
  for (let seed = 1; seed <= 12; seed++) {
    /** @type {Piece[]} */
    let pieces = [];
    for (const command of history(seed)) {
      const [runs, ranges, before] = [readRuns(command.runs), rangesOf(command), elementsOf(pieces)];
      const expected = arrange([...pieces, ...runs], ranges);
      const merged = mergeInto(pieces, runs, ranges);
      assert.deepEqual(elementsOf(pieces), before, `seed ${seed}: the earlier state has changed`);
      paths[merged ? 'incremental' : 'arranged']++;
      pieces = merged ?? expected;
      assert.deepEqual(elementsOf(pieces), elementsOf(expected), `seed ${seed}`);
      const repeated = mergeInto(pieces, runs, ranges) ?? pieces;
      assert.deepEqual(elementsOf(repeated), elementsOf(expected), `seed ${seed}, repeated`);
    }
  }
  assert.ok(paths.arranged > 0 && paths.incremental > 4 * paths.arranged, JSON.stringify(paths));
});

test('states from nodes get the same order after newer, older and unrelated states', () => {
  for (let seed = 1; seed <= 8; seed++) {
    const random = randomOf(seed);
    /** @type {Piece[]} */
    let pieces = [];
    const states = history(seed).map((command) => {
      pieces = arrange([...pieces, ...readRuns(command.runs)], rangesOf(command));
      return runsOf(pieces);
    });
    for (let at = 0; at < states.length; at = Math.max(0, at + random(7) - 2)) {
      const expected = elementsOf(arrange(readRuns(states[at])));
      assert.deepEqual(elementsOf(arrangeLikeBefore(states[at])), expected, `seed ${seed}, state ${at}`);
    }
  }
  for (const text of ['one', 'two', 'three'])
    assert.equal(arrangeLikeBefore({ 'ada:1': { text } })[0]?.content?.join(''), text);
});

/** Returns a state from a node with many runs, once the client has loaded the module for such texts. */
async function longText() {
  /** @type {JsonObject} */
  const runs = {};
  for (let n = 1; n <= 300; n++) runs[`w${n}:1`] = { text: 'abcd', after: n > 1 ? `w${n - 1}:4` : undefined };
  const copy = () => structuredClone({ text: 'abcd'.repeat(300), runs });
  await eventually(() => new Set([copy(), copy()].map((state) => piecesOf(state)[0])).size, 1);
  return copy();
}

test('a key replaces only the pieces at the caret, also when a node confirms it', async () => {
  const state = await longText();
  const old = new Set(piecesOf(state));
  const typed = predict(state, splice(state, 602, 0, ['!'], 'me:1'));
  const confirmed = structuredClone({ text: typed.text, runs: runsOf(piecesOf(typed)) });
  for (const next of [typed, confirmed]) {
    const fresh = piecesOf(next).filter((piece) => !old.has(piece));
    assert.deepEqual(
      fresh.map((piece) => piece.content?.join('')),
      ['ab', '!', 'cd'],
    );
    assert.deepEqual(splicesBetween(state, next), [{ index: 602, count: 0, inserted: '!' }]);
  }
  assert.deepEqual(splicesBetween(typed, confirmed), []);
});

test('a long text refuses commands with unknown ids', async () => {
  const state = await longText();
  for (const command of [
    { runs: { 'me:1': { text: '!', after: 'nobody:1' } } },
    { runs: { 'me:1': { text: '!', after: 'w300:4', before: 'nobody:1' } } },
    { deletions: { 'w1:3': 3 } },
  ])
    assert.throws(() => predict(state, { command: 'merge', ...command }), /unknown elements/);
});

test('splices lead from any state of a history to any other', async () => {
  await longText();
  const random = randomOf(1);
  const states = [empty];
  for (const command of history(1)) states.push(predict(states.at(-1), command));
  for (let round = 0; round < 150; round++) {
    const [before, after] = [states[random(states.length)], states[random(states.length)]];
    assert.equal(applied(before.text, splicesBetween(before, after)), after.text);
  }
});

test('a predicted state is frozen, and a copy of it has its runs', () => {
  const { predict, empty } = sequenceModel('elements');
  const state = predict(empty, splice(empty, 0, 0, [{ n: 1 }], 'me:1'));
  assert.ok([state, state.elements, state.elements[0], state.runs['me:1']].every(Object.isFrozen));
  assert.deepEqual(JSON.parse(JSON.stringify(state)), {
    elements: [{ n: 1 }],
    runs: { 'me:1': { elements: [{ n: 1 }] } },
  });
});

test('watch tells which of several equal characters or elements has changed', async (t) => {
  const client = await EdgeClient.open({ gateways: ['http://unused.invalid'], paused: true, store: new MemoryStore() });
  t.after(() => client.close());
  const [text, list] = [client.text('t'), client.list('l')];
  await Promise.all([text.splice(0, 0, 'aaaa'), list.push(1, 1, 1)]);
  /** @type {unknown[]} */
  const calls = [];
  text.watch((view, splices) => splices.length && calls.push([view.value.text, splices]));
  list.watch((view, splices) => splices.length && calls.push([view.value.elements, splices]));
  await Promise.all([text.splice(2, 0, 'a'), list.splice(1, 1)]);
  assert.deepEqual(calls, [
    ['aaaaa', [{ index: 2, count: 0, inserted: 'a' }]],
    [[1, 1], [{ index: 1, count: 1, inserted: [] }]],
  ]);
});
