import { useClient } from '@converge/edge/react';
import { watchPlainText } from '@converge/edge/yjs';
import { useEffect, useState } from 'react';

/** Returns the plain text of a card's description. It is derived from the merged document, and stored nowhere. */
export function useDescription(id: string) {
  const client = useClient();
  const [text, setText] = useState('');
  useEffect(() => watchPlainText(client, id, setText), [client, id]);
  return text;
}
