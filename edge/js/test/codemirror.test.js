/** @import { TestContext } from 'node:test' */
/** @import { Extension } from '@codemirror/state' */
/** @import { EdgeClient } from '../client/index.js' */
/** @import { SharedTextOptions } from '../codemirror/index.js' */
import './dom.js';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deleteCharBackward, deleteCharForward, history, redo, undo, undoDepth } from '@codemirror/commands';
import { Compartment, EditorState } from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import { sharedText } from '../codemirror/index.js';
import { MemoryGateway } from './memory-gateway.js';
import { eventually } from './node.js';
import { randomOf } from './random.js';
import { Disk } from './world.js';

/** Opens an editor whose exceptions fail the test. @param {TestContext} t @param {Extension} extension */
function editorWith(t, extension, doc = '') {
  /** @type {unknown[]} */
  const errors = [];
  const extensions = [extension, history(), EditorView.exceptionSink.of((error) => errors.push(error))];
  const view = new EditorView({ doc, parent: document.body, extensions });
  t.after(() => {
    view.destroy();
    assert.deepEqual(errors, []);
  });
  return view;
}

/** @param {TestContext} t @param {EdgeClient} client @param {SharedTextOptions} [options] */
const editorOf = (t, client, options) => editorWith(t, sharedText(client.text('t'), options));
/** @param {EditorView} view @param {string} expected */
const shows = (view, expected) => eventually(() => view.state.doc.toString(), expected);
/** @param {EditorView} view @param {number} from @param {string} insert */
const type = (view, from, insert) =>
  view.dispatch({ changes: { from, insert }, selection: { anchor: from + insert.length }, userEvent: 'input.type' });

/** Opens an editor on one device, and the same text on another. @param {TestContext} t @param {string} content @param {SharedTextOptions} [options] */
async function setUp(t, content, options) {
  const gateway = new MemoryGateway(t);
  const disk = new Disk();
  const [ada, bob] = [await gateway.open({ device: 'ada', store: disk }), await gateway.open({ device: 'bob' })];
  const remote = bob.text('t');
  remote.watch(() => {});
  await remote.splice(0, 0, content);
  const view = editorOf(t, ada, options);
  await shows(view, content);
  return { gateway, disk, ada, bob, remote, view };
}

test('a remote edit among equal characters leaves the caret at its character', async (t) => {
  const { remote, view } = await setUp(t, 'aaaa');
  view.dispatch({ selection: { anchor: 2 } });
  await remote.splice(0, 0, 'a');
  await shows(view, 'aaaaa');
  assert.equal(view.state.selection.main.head, 3);
  await remote.splice(5, 0, 'a');
  await shows(view, 'aaaaaa');
  assert.equal(view.state.selection.main.head, 3);
});

test('a sign-out empties the editor and removes the cursors of others', async (t) => {
  const { ada, bob, view } = await setUp(t, 'secret');
  const other = editorOf(t, bob, { name: 'bob' });
  await shows(other, 'secret');
  other.dispatch({ selection: { anchor: 2 } });
  await eventually(() => view.dom.textContent?.includes('bob'), true);
  await ada.signOut({ discardUnsent: true });
  await shows(view, '');
  await eventually(() => view.dom.textContent?.includes('bob'), false);
});

test('undo takes back only local edits, on all devices', async (t) => {
  const { remote, view } = await setUp(t, 'one');
  assert.equal(undoDepth(view.state), 0);
  type(view, 3, ' two');
  await remote.splice(0, 0, '😀 ');
  await shows(view, '😀 one two');
  assert.deepEqual([undo(view), undo(view), view.state.doc.toString()], [true, false, '😀 one']);
  await eventually(() => remote.view().value.text, '😀 one');
  redo(view);
  await eventually(() => remote.view().value.text, '😀 one two');
});

test('several ranges of a transaction are one write', async (t) => {
  const { ada, remote, view } = await setUp(t, '😀 cat, 😀 cat, dog');
  const changes = [
    { from: 3, to: 6, insert: 'tiger' },
    { from: 11, to: 14, insert: 'ox' },
    { from: 14, to: 19 },
    { from: 0, insert: '>' },
  ];
  view.dispatch({ changes });
  assert.deepEqual([ada.text('t').view().value.text, ada.text('t').view().pending], ['>😀 tiger, 😀 ox', 1]);
  await eventually(() => remote.view().value.text, '>😀 tiger, 😀 ox');
});

test('a carriage return keeps its position, and stays with its line feed', async (t) => {
  const { remote, view } = await setUp(t, 'a\r\nb\r\nc\r\nd');
  view.dispatch({ selection: { anchor: view.state.doc.line(1).to } });
  view.dispatch(view.state.replaceSelection('!'));
  view.dispatch({ selection: { anchor: view.state.doc.line(3).from } });
  deleteCharBackward(view);
  await eventually(() => remote.view().value.text, 'a!\r\nbc\r\nd');
  view.dispatch({ selection: { anchor: 6 } });
  deleteCharForward(view);
  await eventually(() => remote.view().value.text, 'a!\r\nbcd');
  await remote.splice(7, 0, '\r\ne\rf');
  await shows(view, 'a!\r\nbcd\r\ne\rf');
  const pasted = view.state
    .facet(EditorView.clipboardInputFilter)
    .reduce((it, clean) => clean(it, view.state), 'x\r\ny');
  assert.equal(pasted, 'x\ny');
});

test('remote edits of the line wait for the end of a composition, and others do not', async (t) => {
  const { ada, remote, view } = await setUp(t, 'one\ntwo');
  view.dispatch({ selection: { anchor: 7 } });
  view.contentDOM.dispatchEvent(new window.Event('compositionstart'));
  type(view, 7, 'k');
  await remote.splice(0, 0, '1 ');
  await shows(view, '1 one\ntwok');
  await remote.splice(6, 0, '2 ');
  await eventually(() => ada.text('t').view().value.text, '1 one\n2 twok');
  assert.equal(view.state.doc.toString(), '1 one\ntwok');
  view.dispatch({ changes: { from: 9, to: 10, insert: 'か' }, userEvent: 'input.type.compose' });
  await eventually(() => remote.view().value.text, '1 one\n2 twoか');
  assert.equal(view.state.doc.toString(), '1 one\ntwoか');
  view.contentDOM.dispatchEvent(new window.Event('compositionend'));
  await shows(view, '1 one\n2 twoか');
});

test('a refused edit leaves with the edits inside it, and later ones elsewhere stay', async (t) => {
  const { gateway, ada, remote, view } = await setUp(t, 'one two');
  gateway.refuses = (command) => JSON.stringify(command).includes('bad');
  await ada.pause();
  // A command of this size is not merged with later ones.
  type(view, 3, ` bad${'.'.repeat(16_000)}`);
  type(view, 5, 'inside');
  await ada.resume();
  await shows(view, 'one two');
  await ada.pause();
  type(view, 3, ` bad${'.'.repeat(16_000)}`);
  type(view, view.state.doc.length, ' three');
  await ada.resume();
  await shows(view, 'one two three');
  assert.equal(view.state.selection.main.head, 13);
  type(view, 13, '!');
  await eventually(() => remote.view().value.text, 'one two three!');
  assert.equal(ada.queue().filter(({ status }) => status === 'refused').length, 3);
});

test('an edit that cannot be stored is reported and reverted', async (t) => {
  /** @type {unknown[]} */
  const codes = [];
  const { disk, remote, view } = await setUp(t, 'one', { onError: (error) => codes.push(Reflect.get(error, 'code')) });
  type(view, 1, '\ud800');
  await shows(view, 'one');
  disk.isFull = true;
  type(view, 1, 'lost');
  await shows(view, 'one');
  disk.isFull = false;
  assert.deepEqual(codes, ['invalid-value', 'storage-full']);
  type(view, 3, '!');
  await eventually(() => remote.view().value.text, 'one!');
});

test('cursors show the user that the node reports, follow edits, and leave with their editor', async (t) => {
  const { gateway, bob, view } = await setUp(t, 'one two');
  const other = editorOf(t, bob, { name: '<b>Bob</b>' });
  await shows(other, 'one two');
  const seen = () => {
    const [caret, selection] = ['caret', 'selection'].map((it) => view.dom.querySelector(`.cm-peer-${it}`));
    return caret && [caret.textContent, view.posAtDOM(caret), selection?.textContent];
  };
  other.dispatch({ selection: { anchor: 7, head: 4 } });
  await eventually(seen, ['<b>Bob</b>', 4, 'two']);
  type(view, 0, '0 ');
  assert.deepEqual(seen(), ['<b>Bob</b>', 6, 'two']);
  await shows(other, '0 one two');
  gateway.users.set('bob', 'bob@example.org');
  type(other, 9, '!');
  await eventually(seen, ['bob@example.org', 10, undefined]);
  other.destroy();
  await eventually(seen, null);
});

test('a cursor in text that has not arrived stays where it was, and other presence is ignored', async (t) => {
  const { remote, view } = await setUp(t, 'one');
  const seen = () => [...view.dom.querySelectorAll('.cm-peer-caret')].map((it) => [it.textContent, view.posAtDOM(it)]);
  /** @param {string} name @param {unknown} at */
  const stateOf = (name, at) => ({ name, selection: { anchor: at, head: at } });
  const room = remote.join(stateOf('a', remote.anchor(2)), () => {});
  await eventually(seen, [['a', 2]]);
  room.update(stateOf('b', 'later:1'));
  await eventually(seen, [['b', 2]]);
  await remote.write({ command: 'merge', runs: { 'later:1': { text: '!', after: remote.anchor(3) } } });
  await eventually(seen, [['b', 4]]);
  room.update(stateOf('c', 7));
  await eventually(seen, [['c', 4]]);
  room.update(null);
  await eventually(() => seen().some(([name]) => name), false);
});

test('the text replaces the document, also of a read-only editor and after switching texts', async (t) => {
  const gateway = new MemoryGateway(t);
  const client = await gateway.open();
  await Promise.all([client.text('a').splice(0, 0, 'first'), client.text('b').splice(0, 0, 'second')]);
  const slot = new Compartment();
  const locked = EditorState.changeFilter.of(() => false);
  const view = editorWith(t, [slot.of(sharedText(client.text('a'), { cursors: false })), locked], 'placeholder');
  await shows(view, 'first');
  await client.sync();
  assert.deepEqual(gateway.members('text', 'a'), []);
  view.dispatch({ effects: slot.reconfigure(sharedText(client.text('b'))) });
  await client.text('a').splice(0, 0, 'not shown ');
  await shows(view, 'second');
  assert.equal(client.text('b').view().value.text, 'second');
  assert.throws(() => sharedText(/** @type {never} */ (client.list('a'))), /client\.text/);
  assert.throws(() => sharedText(client.text('a'), /** @type {object} */ ({ cursor: false })), /unknown property/);
});

test('editors on one device and on another converge after random edits', async (t) => {
  const { gateway, ada, bob, view } = await setUp(t, 'start');
  const views = [view, editorOf(t, ada), editorOf(t, bob)];
  const random = randomOf(1);
  for (let step = 0; step < 120; step++) {
    const editor = views[random(3)] ?? assert.fail();
    const { length } = editor.state.doc;
    const from = random(length + 1);
    if (random(10)) editor.dispatch({ changes: { from, to: Math.min(length, from + random(3)), insert: `${step}\n` } });
    else undo(editor);
    if (!random(4)) await Promise.resolve();
    if (!random(20)) await Promise.all([ada.sync(), bob.sync()]);
  }
  await eventually(() => [ada, bob].map((client) => client.text('t').view().pending), [0, 0]);
  for (const editor of views) await shows(editor, gateway.state('text', 't').text);
  assert.deepEqual(
    [...ada.queue(), ...bob.queue()].filter(({ status }) => status === 'refused'),
    [],
  );
});
