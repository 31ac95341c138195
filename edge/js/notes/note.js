/** @import { EdgeClient } from '../client/index.js' */

export const PREFIX = 'notes/';
export const TYPES = ['memo', 'text', 'list', 'value'];

export const randomId = () => crypto.randomUUID().slice(-12);

/** Returns the four entities of a note, which share its id. @param {EdgeClient} client @param {string} id */
export const noteOf = (client, id) => ({
  memo: client.document('memo', id),
  body: client.text(id),
  items: client.list(id),
  done: client.value(id),
});

/** @param {EdgeClient} client */
export const allNotes = (client) => client.query({ type: 'memo', prefix: PREFIX, descending: true });

/** Returns the id of a new note; ids sort by age. @param {EdgeClient} client */
export function createNote(client) {
  const id = `${PREFIX}${Date.now().toString(36)}-${randomId()}`;
  noteOf(client, id).memo.patch({ title: '' });
  return id;
}

const SAMPLES = [
  {
    title: 'About',
    text: 'The text is a CRDT: passages typed at one place stay whole. The checklist is a list, and its ticks are a set.\n\nThe title is a document with the resolver "manual", so concurrent titles wait for you.',
    items: ['Open this page in a second tab', 'Open it at another node'],
  },
  {
    title: 'Weekend at the lake',
    text: 'The train leaves on Saturday at 8:12.\nThere is no signal past the ridge.\nFor dinner: ',
    items: ['Book the cabin', 'Borrow a canoe', 'Print the trail map'],
  },
];

/** Writes the samples if the cluster never had them. Their ids are fixed, so two visitors write one text. @param {EdgeClient} client */
export function addSamples(client) {
  // The writing device opens the first that it gets, and the other one the first of its list.
  for (const [index, { title, text, items }] of [...SAMPLES.entries()].reverse()) {
    const note = noteOf(client, `${PREFIX}${index}-sample`);
    if (note.memo.view().isLoaded || note.memo.view().pending) continue;
    note.memo.patch({ title });
    note.body.write({ command: 'merge', runs: { 'sample:1': { text } } });
    note.items.write({
      command: 'merge',
      runs: { 'sample:1': { elements: items.map((label, id) => ({ id, label })) } },
    });
  }
}
