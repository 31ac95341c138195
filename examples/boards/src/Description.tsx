// The editor of a card's description. It is loaded on demand, with Tiptap and Yjs.
import { type Client, useClient } from '@converge/edge/react';
import { YjsProvider } from '@converge/edge/yjs';
import { Editor } from '@tiptap/core';
import { Collaboration } from '@tiptap/extension-collaboration';
import { CollaborationCaret } from '@tiptap/extension-collaboration-caret';
import { StarterKit } from '@tiptap/starter-kit';
import { use, useEffect, useRef, useState } from 'react';
import * as Y from 'yjs';
import { DemoContext, nameOf, UserContext } from '../../web/demo';
import { reasonOf, useToast } from '../../web/Toasts';
import type { Card } from './documents';

const COLORS = ['#4146d0', '#0b7a63', '#a8500b'];
const SUMMARY_DELAY = 500;
const TOOLS = [
  { label: 'Bold', icon: 'M7 12h7a4 4 0 0 1 0 8H7V4h6a4 4 0 0 1 0 8', name: 'bold', command: 'toggleBold' },
  { label: 'Italic', icon: 'M10 4h8M6 20h8m0-16-4 16', name: 'italic', command: 'toggleItalic' },
  {
    label: 'Bulleted list',
    icon: 'M4 6h.5M4 12h.5M4 18h.5M9 6h11M9 12h11M9 18h11',
    name: 'bulletList',
    command: 'toggleBulletList',
  },
  {
    label: 'Numbered list',
    icon: 'm4 5 2-1v6m-2 5c1-2 4-1 3 1l-3 4h3m5-13h8m-8 10h8',
    name: 'orderedList',
    command: 'toggleOrderedList',
  },
] as const;

/** Turns a plain description into an update. Equal texts give equal updates, so several devices insert it only once. */
function updateOf(text: string) {
  const doc = new Y.Doc();
  doc.clientID = [...text].reduce((hash, it) => Math.imul(hash ^ (it.codePointAt(0) ?? 0), 16777619) >>> 0, 2166136261);
  for (const line of text.split(/\r?\n/)) {
    const paragraph = new Y.XmlElement('paragraph');
    if (line) paragraph.push([new Y.XmlText(line)]);
    doc.getXmlFragment('default').push([paragraph]);
  }
  return Y.encodeStateAsUpdate(doc);
}

/** Copies the text into the card, because tiles and public links do not read Yjs documents. */
function summarize(client: Client, id: string, text: string, converted?: string) {
  const card = client.document('card', id);
  const { board, summary, description } = card.view().value.fields;
  const next = text.slice(0, 2000).replace(/\p{Cs}$/u, '');
  // The plain description goes only once a node has accepted the edits that contain it.
  const hasFailed = client.queue().some((write) => write.id === id && ['refused', 'asked'].includes(write.status));
  const isAccepted = !hasFailed && !client.entity('ydoc', id).view().pending;
  const isObsolete = isAccepted && converted && converted === description;
  if (board && (next !== (summary ?? description ?? '') || isObsolete))
    return card.patch({ summary: next, ...(isObsolete && { description: null }) });
}

export default function Description({ card, mayEdit }: { card: Card; mayEdit: boolean }) {
  const client = useClient();
  const toast = useToast();
  const user = use(UserContext);
  const color = COLORS[Object.keys(use(DemoContext).users).indexOf(user)];
  const element = useRef<HTMLDivElement>(null);
  const [plain] = useState(card.description);
  const [{ editor }, setShown] = useState<{ editor?: Editor }>({});
  const { id } = card;

  useEffect(() => {
    const options = { initial: plain ? updateOf(plain) : undefined, readOnly: !mayEdit };
    const provider = new YjsProvider(client, id, new Y.Doc(), options);

    function open() {
      let hasEdited = false;
      let timer: number | undefined;
      const editor = new Editor({
        element: element.current,
        editable: mayEdit,
        editorProps: { attributes: { role: 'textbox', 'aria-multiline': 'true', 'aria-label': 'Description' } },
        extensions: [
          // Collaboration has its own undo history. A trailing paragraph would be added by every device.
          StarterKit.configure({ undoRedo: false, trailingNode: false }),
          Collaboration.configure({ document: provider.doc }),
          CollaborationCaret.configure({ provider, user: { name: nameOf(user), color } }),
        ],
        onTransaction: ({ editor }) => setShown({ editor }),
      });
      function flush() {
        clearTimeout(timer);
        timer = undefined;
        const text = editor.getText({ blockSeparator: '\n' }).replace(/\n+/g, '\n').trim();
        // After a sign-out, the client throws instead of rejecting.
        (async () => summarize(client, id, text, plain))().catch((error) => toast(reasonOf(error)));
      }
      // Whoever has edited also summarizes the edits that are merged with theirs.
      provider.doc.on('update', (_, origin) => {
        hasEdited ||= mayEdit && origin !== provider;
        clearTimeout(timer);
        if (hasEdited) timer = window.setTimeout(flush, SUMMARY_DELAY);
      });
      setShown({ editor });
      return (isRejected = false) => {
        if (timer && !isRejected) flush();
        clearTimeout(timer);
        editor.destroy();
      };
    }

    let close = open();
    provider.on('error', (error) => toast(reasonOf(error)));
    provider.on('reset', () => {
      close(true);
      close = open();
    });
    return () => {
      close();
      provider.destroy();
    };
  }, [client, id, plain, mayEdit, user, color, toast]);

  return (
    <div className="editor">
      {mayEdit && (
        <div className="tools" role="toolbar" aria-label="Formatting">
          {TOOLS.map(({ label, icon, name, command }) => (
            <button
              key={name}
              type="button"
              className="quiet"
              aria-label={label}
              title={label}
              aria-pressed={!!editor && !editor.isDestroyed && editor.isActive(name)}
              onMouseDown={(event) => event.preventDefault()}
              onClick={() => editor?.chain().focus()[command]().run()}
            >
              <svg className="icon" viewBox="0 0 24 24" aria-hidden="true">
                <path d={icon} />
              </svg>
            </button>
          ))}
          <small>Saved as you type</small>
        </div>
      )}
      <div ref={element} />
    </div>
  );
}
