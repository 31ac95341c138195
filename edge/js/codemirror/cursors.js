// The selections of other devices, shared as anchors in the text's presence room.
/** @import { SelectionRange } from '@codemirror/state' */
/** @import { SharedText } from '../client/entities.js' */
/** @import { Peer, TextState } from '../client/types.js' */
/** @typedef {{ anchor: string, head: string }} Anchors */
/** @typedef {{ anchor: number, head: number, label: string, hue: number }} Cursor */
import { StateEffect, StateField } from '@codemirror/state';
import { Decoration, EditorView, WidgetType } from '@codemirror/view';

/** The shortest time between two updates of the presence. */
const INTERVAL = 100;

/** @type {import('@codemirror/state').StateEffectType<Cursor[]>} */
const setCursors = StateEffect.define();

/** Shares this editor's selection, and locates those of the others. */
export class CursorRoom {
  /** @type {Peer[]} */
  #peers = [];
  #isStale = true;
  /** @type {Map<string, Anchors>} each peer's last selection that this device could locate */
  #located = new Map();
  /** @type {[SelectionRange, TextState] | undefined} */
  #unsent;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #text;
  #name;
  #room;

  /** @param {SharedText} text @param {string | undefined} name @param {() => void} onChange */
  constructor(text, name, onChange) {
    this.#text = text;
    this.#name = name;
    this.#room = text.join({ name }, (peers) => {
      this.#peers = peers;
      this.#isStale = true;
      onChange();
    });
  }

  /** @param {SelectionRange} range @param {TextState} shown the state to which the positions refer */
  share(range, shown) {
    this.#unsent = [range, shown];
    if (!this.#timer) this.#send();
  }

  #send() {
    this.#timer = this.#unsent && setTimeout(() => this.#send(), INTERVAL);
    if (!this.#unsent) return;
    const [range, shown] = this.#unsent;
    this.#unsent = undefined;
    const [anchor, head] = [range.anchor, range.head].map((at) => this.#text.anchor(at, shown));
    this.#room.update({ name: this.#name, selection: { anchor, head } });
  }

  /** Returns the effects that place the cursors in the text's present state. @param {boolean} hasTextChanged */
  effects(hasTextChanged) {
    if (!this.#isStale && !(hasTextChanged && this.#peers.length)) return [];
    this.#isStale = false;
    const previous = this.#located;
    this.#located = new Map();
    return [setCursors.of(this.#peers.flatMap((peer) => this.#cursorOf(peer, previous) ?? []))];
  }

  /** @param {Peer} peer @param {Map<string, Anchors>} previous @returns {Cursor | undefined} */
  #cursorOf({ device, run, user, state }, previous) {
    const key = `${device} ${run}`;
    // Presence is faster than writes, so it often names characters that have not arrived yet.
    for (const anchors of [state?.selection, previous.get(key)]) {
      if (typeof anchors?.anchor !== 'string' || typeof anchors.head !== 'string') continue;
      const anchor = this.#text.indexOf(anchors.anchor);
      const head = anchors.head === anchors.anchor ? anchor : this.#text.indexOf(anchors.head);
      if (anchor < 0 || head < 0) continue;
      this.#located.set(key, anchors);
      const label = user ?? (typeof state?.name === 'string' ? state.name : '');
      return { anchor, head, label, hue: hueOf(user ?? device) };
    }
  }

  leave() {
    clearTimeout(this.#timer);
    this.#room.leave();
  }
}

/** @param {string} name */
const hueOf = (name) => [...name].reduce((hue, letter) => (hue * 31 + letter.charCodeAt(0) * 47) % 360, 0);

class Caret extends WidgetType {
  /** @param {Cursor} cursor */
  constructor({ label, hue }) {
    super();
    this.label = label;
    this.hue = hue;
  }

  /** @param {Caret} other */
  eq(other) {
    return other.label === this.label && other.hue === this.hue;
  }

  /** @param {EditorView} view */
  toDOM({ dom: { ownerDocument } }) {
    const caret = Object.assign(ownerDocument.createElement('span'), { className: 'cm-peer-caret' });
    caret.style.setProperty('--peer-hue', `${this.hue}`);
    caret.setAttribute('aria-hidden', 'true');
    if (this.label)
      caret.append(
        Object.assign(ownerDocument.createElement('span'), { className: 'cm-peer-name', textContent: this.label }),
      );
    return caret;
  }
}

/** @param {Cursor} cursor */
function decorationsOf(cursor) {
  const { anchor, head, hue } = cursor;
  // An anchor belongs to the character on its left, so text that is typed at the caret goes behind it.
  const caret = Decoration.widget({ widget: new Caret(cursor), side: -1 }).range(head);
  if (anchor === head) return [caret];
  const mark = Decoration.mark({ class: 'cm-peer-selection', attributes: { style: `--peer-hue: ${hue}` } });
  return [caret, mark.range(Math.min(anchor, head), Math.max(anchor, head))];
}

const decorations = StateField.define({
  create: () => Decoration.none,
  update(old, { effects, changes }) {
    for (const effect of effects)
      if (effect.is(setCursors)) return Decoration.set(effect.value.flatMap(decorationsOf), true);
    return old.map(changes);
  },
  provide: (field) => EditorView.decorations.from(field),
});

const COLOR = 'hsl(var(--peer-hue) 70% 30%)';
const theme = EditorView.baseTheme({
  '.cm-peer-selection': { backgroundColor: 'hsl(var(--peer-hue) 70% 50% / 25%)' },
  '.cm-peer-caret': { position: 'relative', margin: '0 -1px', borderLeft: `2px solid ${COLOR}`, pointerEvents: 'none' },
  '&dark .cm-peer-caret': { borderLeftColor: 'hsl(var(--peer-hue) 70% 65%)' },
  '.cm-peer-name': {
    position: 'absolute',
    bottom: '100%',
    left: '-2px',
    maxWidth: '12em',
    padding: '0 3px',
    overflow: 'hidden',
    borderRadius: '3px 3px 3px 0',
    backgroundColor: COLOR,
    color: 'white',
    font: '10px/1.3 system-ui, sans-serif',
    textOverflow: 'ellipsis',
    whiteSpace: 'nowrap',
    userSelect: 'none',
  },
  // The scroller would clip a label above the first line.
  '.cm-line:first-child .cm-peer-name': { top: '100%', bottom: 'auto', borderRadius: '0 3px 3px 3px' },
});

export const peerCursors = [decorations, theme];
