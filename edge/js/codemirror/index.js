// The CodeMirror 6 binding of collaborative texts.
/** @import { Extension } from '@codemirror/state' */
/** @import { SharedText } from '../client/entities.js' */
import { ViewPlugin } from '@codemirror/view';
import { demand, demandNoMore } from '../client/errors.js';
import { Binding } from './binding.js';
import { peerCursors } from './cursors.js';
import { exactLineBreaks } from './line-breaks.js';

/**
 * @typedef {object} SharedTextOptions
 * @property {boolean} [cursors] Whether to share the selection and show those of others. True by default.
 * @property {string} [name] The label of this cursor on other devices, unless the node reports the user.
 * @property {(error: Error) => void} [onError] Called if an edit cannot be stored; the editor then reverts it. By
 * default, the error goes to `EditorView.exceptionSink`.
 */

/**
 * Returns an extension that binds an editor to a collaborative text, which replaces the editor's document. Remote edits
 * preserve the selection and stay out of the undo history. Destroying the editor removes the binding.
 * @param {SharedText} text @param {SharedTextOptions} options @returns {Extension}
 */
export function sharedText(text, { cursors = true, name, onError, ...others } = {}) {
  demand(typeof text?.anchor === 'function', 'sharedText requires a text handle; pass client.text(id)');
  demand(
    name === undefined || (typeof name === 'string' && name.length <= 100),
    'name must have at most 100 characters',
  );
  demandNoMore(others);
  const binding = ViewPlugin.define((view) => new Binding(view, text, { cursors, name, onError }), {
    eventObservers: {
      compositionend() {
        this.compositionEnded();
      },
    },
  });
  return [exactLineBreaks, cursors ? peerCursors : [], binding];
}
