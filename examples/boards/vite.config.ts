import { configOf } from '../web/build.ts';

export default configOf(import.meta.dirname, 8610, {
  'dnd-kit': /node_modules[\\/]@dnd-kit[\\/]/,
  yjs: /node_modules[\\/](yjs|y-protocols|lib0)[\\/]/,
  tiptap: /node_modules[\\/](@tiptap|prosemirror-|linkifyjs|orderedmap|rope-sequence|w3c-keyname)/,
});
