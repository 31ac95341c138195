// Prints random histories of rich text with the text that Yjs gives them, for the node's `PlainTextTest`:
//
//   node edge/js/test/yjs-texts.js 12 > cluster-node/http/src/test/resources/yjs-texts.json
import * as Y from 'yjs';
import { encode } from '../yjs/chunks.js';
import { plainText, readYdoc } from '../yjs/index.js';
import { randomOf } from './random.js';

const VALUES = [null, true, -70_000, 0.5, 0.1, 'x', [1, { a: [] }], new Uint8Array(2)];

/** @param {number} seed */
function historyOf(seed) {
  const random = randomOf(seed * 7919);
  /** @template T @param {T[]} all */
  const any = (all) => /** @type {T} */ (all[random(all.length)]);
  /** @type {Map<string, string>} */
  const chunks = new Map();
  let number = 0;
  const editors = [3, 2 ** 32 - 1, 70].map((clientID) => {
    const editor = { doc: Object.assign(new Y.Doc(), { clientID }), has: new Set() };
    editor.doc.on('update', (update, origin) => {
      if (origin === 'remote') return;
      chunks.set(`${++number}`, encode({ version: 1, update }));
      editor.has.add(`${number}`);
    });
    return editor;
  });

  for (let step = 0; step < 60; step++) {
    const { doc, has } = any(editors);
    const root = doc.getXmlFragment('default');
    const nodes = [...root.createTreeWalker(() => true)];
    const element = any(nodes.filter((it) => it instanceof Y.XmlElement));
    const text = any(nodes.filter((it) => it instanceof Y.XmlText));
    const at = () => any([0, text.length, random(text.length + 1)]);
    const addBlock = () => {
      const [parent, block] = [any([root, root, element ?? root]), new Y.XmlElement(any(['paragraph', 'item']))];
      parent.insert(random(parent.length + 1), [block]);
      block.insert(0, [new Y.XmlText(`é${step}`)]);
    };
    const type = () => text.insert(at(), `<${step}€>`);
    const receive = () => {
      const other = any(editors);
      Y.applyUpdate(doc, Y.encodeStateAsUpdate(other.doc), 'remote');
      for (const id of other.has) has.add(id);
    };
    const compact = () => {
      for (const id of has) chunks.delete(id);
      chunks.set(`-${++number}`, encode({ version: 2, update: Y.encodeStateAsUpdateV2(doc) }));
      has.add(`-${number}`);
    };
    const rare = [
      addBlock,
      compact,
      () => root.delete(random(root.length)),
      () => text.format(at(), 2, { bold: any([true, null]) }),
      () => text.insertEmbed(at(), { image: step }),
      () => element.setAttribute('level', `${step}`),
      () => doc.getArray('other').push([any(VALUES), 1]),
      () => doc.getMap('map').set('key', any([new Y.Text('hidden'), new Y.Doc({ guid: 'a' })])),
    ];
    (text
      ? any([type, type, type, receive, receive, () => text.delete(at(), 1 + random(4)), any(rare), any(rare)])
      : any([addBlock, receive]))();
  }

  /** @type {Record<string, (string | null)[]>} */
  const stored = {};
  for (const [id, bytes] of chunks) stored[id] = [bytes.slice(0, 8), bytes.slice(8)];
  // An incomplete chunk hides what builds on it.
  if (seed % 4 === 0) any(Object.values(stored))[1] = null;
  return { seed, text: plainText(readYdoc({ chunks: stored })), state: { chunks: stored } };
}

const histories = Array.from({ length: Number(process.argv[2]) }, (_, at) => JSON.stringify(historyOf(at + 1)));
console.log(`[\n${histories.join(',\n')}\n]`);
