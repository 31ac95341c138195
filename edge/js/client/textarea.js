/** @import { SharedText } from './entities.js' */
import { sequenceModel } from './sequences.js';

/** A textarea would drop carriage returns, and so shift all positions. @param {{ text: string }} state */
const displayed = ({ text }) => text.replaceAll('\r', '\u200b');

/**
 * Computes the replaced range. The caret position determines which of several equal characters is new.
 * @param {string} old @param {string} now
 */
export function difference(old, now, caret = 0) {
  let start = 0;
  let tail = 0;
  while (tail < Math.min(old.length, now.length - caret) && old.at(-1 - tail) === now.at(-1 - tail)) tail++;
  if (/[\udc00-\udfff]/.test(old.charAt(old.length - tail))) tail--;
  while (start < Math.min(old.length, now.length) - tail && old[start] === now[start]) start++;
  if (/[\ud800-\udbff]/.test(old.charAt(start - 1))) start--;
  return { start, count: old.length - tail - start, inserted: now.slice(start, now.length - tail) };
}

/**
 * Binds a textarea to a collaborative text and preserves the selection during remote edits. Returns a function that
 * removes the binding.
 * @param {HTMLTextAreaElement} area @param {SharedText} text
 */
export function bindTextarea(area, text) {
  let shown = text.view().value;
  let isComposing = false;
  const show = () => {
    if (isComposing) return; // setting the value would end the composition of an input method
    const { value } = text.view();
    if (area.value !== displayed(value)) {
      const direction = area.selectionDirection;
      const [start = 0, end = 0] = [area.selectionStart, area.selectionEnd].map((at) =>
        text.indexOf(text.anchor(at, shown)),
      );
      area.value = displayed(value);
      area.setSelectionRange(start, end, direction);
    }
    shown = value;
  };
  const listeners = {
    input() {
      const { start, count, inserted } = difference(displayed(shown), area.value, area.selectionEnd);
      if (!count && !inserted) return;
      try {
        const command = text.change(shown, start, count, inserted);
        text.write(command);
        if (isComposing) shown = sequenceModel('text').predict(shown, command);
      } finally {
        show();
      }
    },
    compositionstart() {
      isComposing = true;
    },
    compositionend() {
      isComposing = false;
      show();
    },
  };
  const bound = new AbortController();
  for (const [name, listener] of Object.entries(listeners))
    area.addEventListener(name, listener, { signal: bound.signal });
  bound.signal.onabort = text.watch(show);
  return () => bound.abort();
}
