// The Yjs provider. Only `provider.js` imports Yjs, so a bundler can load it later than the model.
export { ydoc } from './chunks.js';
export { YjsProvider } from './provider.js';
