// The editor of a card's description. It is loaded on demand, with Tiptap.
import { useClient } from '@converge/edge/react';
import { YjsProvider } from '@converge/edge/yjs';
import { Editor } from '@tiptap/core';
import { Collaboration } from '@tiptap/extension-collaboration';
import { CollaborationCaret } from '@tiptap/extension-collaboration-caret';
import { StarterKit } from '@tiptap/starter-kit';
import { use, useEffect, useRef, useState } from 'react';
import * as Y from 'yjs';
import { DemoContext, nameOf, UserContext } from '../../web/demo';
import { reasonOf, useToast } from '../../web/Toasts';

const COLORS = ['#4146d0', '#0b7a63', '#a8500b'];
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

export default function Description({ id, mayEdit }: { id: string; mayEdit: boolean }) {
  const client = useClient();
  const toast = useToast();
  const user = use(UserContext);
  const color = COLORS[Object.keys(use(DemoContext).users).indexOf(user)];
  const element = useRef<HTMLDivElement>(null);
  const [{ editor }, setShown] = useState<{ editor?: Editor }>({});

  useEffect(() => {
    const provider = new YjsProvider(client, id, new Y.Doc(), { readOnly: !mayEdit });

    function open() {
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
      setShown({ editor });
      return editor;
    }

    let editor = open();
    provider.on('error', (error) => toast(reasonOf(error)));
    provider.on('reset', () => {
      editor.destroy();
      editor = open();
    });
    return () => {
      editor.destroy();
      provider.destroy();
    };
  }, [client, id, mayEdit, user, color, toast]);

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
