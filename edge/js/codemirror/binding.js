/** @import { ChangeSet } from '@codemirror/state' */
/** @import { EditorView, ViewUpdate } from '@codemirror/view' */
/** @import { SharedText } from '../client/entities.js' */
/** @import { Command, TextState } from '../client/types.js' */
/** @import { SharedTextOptions } from './index.js' */
import { Annotation, Transaction } from '@codemirror/state';
import { logException } from '@codemirror/view';
import { splicesBetween } from '../client/differences.js';
import { sequenceModel } from '../client/sequences.js';
import { difference } from '../client/textarea.js';
import { CursorRoom } from './cursors.js';

/** Some browsers deliver the last input of a composition after `compositionend`. */
const COMPOSITION_GRACE = 100;
const { empty, predict } = sequenceModel('text');

/** Marks the transactions that show the text, which must not be written back. */
const fromText = Annotation.define();

/**
 * Connects one editor to a text. The editor may lag behind the text, so its edits are translated to ids in the state
 * that it shows, and the text's changes are the splices from that state.
 */
export class Binding {
  /** @type {TextState | undefined} the state whose text is the editor's document, if there is one */
  #shown;
  #isDue = false;
  #isDestroyed = false;
  #view;
  #text;
  #onError;
  #room;
  #stop;

  /** @param {EditorView} view @param {SharedText} text @param {SharedTextOptions} options */
  constructor(view, text, { cursors, name, onError }) {
    const content = view.state.doc.toString();
    this.#view = view;
    this.#text = text;
    this.#onError = onError ?? ((/** @type {Error} */ error) => logException(view.state, error, 'sharedText'));
    this.#shown = [text.view().value, empty].find((state) => state.text === content);
    this.#room = cursors ? new CursorRoom(text, name, () => this.#schedule()) : undefined;
    this.#stop = text.watch(() => this.#schedule());
  }

  /** @param {ViewUpdate} update */
  update({ transactions, state, focusChanged }) {
    const own = transactions.filter((transaction) => transaction.annotation(fromText) !== this);
    for (const { changes } of own) if (!changes.empty) this.#write(changes);
    const hasMoved = focusChanged || own.some(({ docChanged, selection }) => docChanged || selection);
    if (!hasMoved) return;
    if (this.#shown) this.#room?.share(state.selection.main, this.#shown);
    this.#schedule();
  }

  /** Writes all ranges of a transaction as one command, so that they are applied or refused together. @param {ChangeSet} changes */
  #write(changes) {
    const shown = this.#shown;
    // After a failure the document has positions that no state has, until it is reverted.
    if (!shown) return;
    try {
      /** @type {Command} */
      const command = { command: 'merge' };
      changes.iterChanges((from, to, _, __, inserted) => {
        const { runs, deletions } = this.#text.change(shown, from, to - from, inserted.toString());
        if (runs) command.runs = Object.assign(command.runs ?? {}, runs);
        if (deletions) command.deletions = Object.assign(command.deletions ?? {}, deletions);
      });
      const before = this.#text.view();
      this.#text.write(command).catch(this.#onError);
      const after = this.#text.view();
      const isInStep = before.value === shown && after.pending === before.pending + 1;
      this.#shown = isInStep ? after.value : predict(shown, command);
    } catch (error) {
      this.#shown = undefined;
      // The callback may use the editor, which is in the middle of an update.
      queueMicrotask(() => this.#onError(/** @type {Error} */ (error)));
    }
  }

  /** An editor cannot dispatch while it is created or updated, which is when its own writes are reported. */
  #schedule() {
    if (this.#isDue) return;
    this.#isDue = true;
    queueMicrotask(() => {
      this.#isDue = false;
      try {
        if (!this.#isDestroyed) this.#show();
      } catch (error) {
        this.#onError(/** @type {Error} */ (error));
      }
    });
  }

  #show() {
    const { state, compositionStarted } = this.#view;
    const { value } = this.#text.view();
    const changes = state.changes(this.#changesTo(value));
    // Changing the line of a composition would end it or duplicate its characters.
    const line = state.doc.lineAt(state.selection.main.head);
    if (compositionStarted && this.#shown && changes.touchesRange(line.from, line.to)) return;
    this.#shown = value;
    const effects = this.#room?.effects(!changes.empty) ?? [];
    if (changes.empty && !effects.length) return;
    const annotations = [fromText.of(this), Transaction.remote.of(true), Transaction.addToHistory.of(false)];
    this.#view.dispatch({ changes, effects, annotations, filter: false });
  }

  /** Returns changes whose positions all refer to the present document. @param {TextState} value */
  #changesTo(value) {
    if (value === this.#shown) return [];
    if (!this.#shown) {
      const { start, count, inserted } = difference(this.#view.state.doc.toString(), value.text);
      return [{ from: start, to: start + count, insert: inserted }];
    }
    let growth = 0;
    return splicesBetween(this.#shown, value).map(({ index, count, inserted }) => {
      const from = index - growth;
      growth += inserted.length - count;
      return { from, to: from + count, insert: inserted };
    });
  }

  compositionEnded() {
    setTimeout(() => this.#schedule(), COMPOSITION_GRACE);
  }

  destroy() {
    this.#isDestroyed = true;
    this.#stop();
    this.#room?.leave();
  }
}
