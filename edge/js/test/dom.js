// Gives React and CodeMirror a document on Node.js. Import it before them. The client still sees no browser.
import { after } from 'node:test';
import { Window } from 'happy-dom';

const window = new Window();
for (const name of ['window', 'document', 'navigator', 'Window', 'HTMLElement', 'MutationObserver', 'getComputedStyle'])
  Object.defineProperty(globalThis, name, { value: Reflect.get(window, name), configurable: true });
after(() => window.happyDOM.close());
