import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { EditorView, keymap, placeholder } from '@codemirror/view';
import { sharedText } from '@converge/edge/codemirror';
import { useClient } from '@converge/edge/react';
import { useEffect, useRef } from 'react';
import { useToast } from '../../web/Toasts';

const basics = [
  history(),
  keymap.of([...defaultKeymap, ...historyKeymap]),
  placeholder('Write what the team should know…'),
  EditorView.lineWrapping,
  EditorView.contentAttributes.of({ 'aria-label': 'Shared note' }),
];

/** Edits the text that has the same id as a job, and therefore the same readers. */
export function Note({ id }: { id: string }) {
  const client = useClient();
  const toast = useToast();
  const parent = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const shared = sharedText(client.text(id), { onError: (error) => toast(error.message) });
    const editor = new EditorView({ parent: parent.current ?? undefined, extensions: [basics, shared] });
    return () => editor.destroy();
  }, [client, id, toast]);
  return <div className="note" ref={parent} />;
}
