// By default CodeMirror turns \r\n into one position, which would shift all later positions against the text. Here a
// carriage return stays in the document, and forms a unit with its line feed.
/** @import { Text } from '@codemirror/state' */
import { EditorSelection, EditorState, Prec } from '@codemirror/state';
import { Decoration, EditorView, MatchDecorator, ViewPlugin } from '@codemirror/view';

const PAIR = Decoration.mark({});

/** @param {Text} doc @param {number} at */
const isInPair = (doc, at) => at > 0 && doc.sliceString(at - 1, at + 1) === '\r\n';

/** Lets cursor motion and deletion skip the middle of a pair. */
const atomicPairs = EditorView.atomicRanges.of(({ state }) => {
  const pairs = state.selection.ranges.flatMap(({ head }) =>
    [head - 2, head - 1, head]
      .filter((from) => isInPair(state.doc, from + 1))
      .map((from) => PAIR.range(from, from + 2)),
  );
  return Decoration.set(pairs, true);
});

/** The End key and clicks go to the end of a line, which is behind its carriage return. */
const caretBeforePair = EditorState.transactionFilter.of((transaction) => {
  const { selection, newDoc } = transaction;
  /** @param {number} at */
  const outside = (at) => (isInPair(newDoc, at) ? at - 1 : at);
  if (!selection?.ranges.some(({ anchor, head }) => outside(anchor) !== anchor || outside(head) !== head))
    return transaction;
  const ranges = selection.ranges.map((it) =>
    EditorSelection.range(outside(it.anchor), outside(it.head), it.goalColumn),
  );
  return [transaction, { selection: EditorSelection.create(ranges, selection.mainIndex), sequential: true }];
});

const returns = new MatchDecorator({ regexp: /\r$/g, decoration: Decoration.replace({}) });

/** `highlightSpecialChars` would otherwise draw a symbol at the end of each line. */
const hiddenReturns = ViewPlugin.define(
  (view) => ({
    hidden: returns.createDeco(view),
    update(update) {
      if (update.docChanged || update.viewportChanged) this.hidden = returns.createDeco(view);
    },
  }),
  { decorations: (plugin) => plugin.hidden },
);

export const exactLineBreaks = [
  Prec.highest(EditorState.lineSeparator.of('\n')),
  EditorView.clipboardInputFilter.of((pasted) => pasted.replace(/\r\n?/g, '\n')),
  atomicPairs,
  caretBeforePair,
  Prec.highest(hiddenReturns),
];
