// The Yjs provider. The model does not import Yjs, so a bundler can load that later.
export { ydoc } from './chunks.js';
export { readYdoc } from './documents.js';
export { YjsProvider } from './provider.js';
export { plainText, watchPlainText } from './text.js';
