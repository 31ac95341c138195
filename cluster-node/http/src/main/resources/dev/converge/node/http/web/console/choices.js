// The sides of a conflict as choices: what each one writes, and the label of its button.

/** @import { Side } from './types.js' */
import { changesOf, needsName, summaryOf, unquoted, writeOf } from './documents.js';
import { shortened } from './format.js';
import { alignFields } from './json.js';

const LONGEST_VALUE = 40;
const LONGEST_LABEL = 80;

/** @param {string} json */
const spoken = (json) => {
  const text = shortened(unquoted(json), LONGEST_VALUE);
  return json.startsWith('"') ? `“${text}”` : text;
};

/**
 * Names the values that set one side's changes apart from those of all sides.
 * @type {(all: unknown[], position: number) => string}
 */
function difference(all, position) {
  const rows = alignFields(all).filter(({ path }) => path.length > 0);
  const differing = rows.filter(({ differs }) => differs);
  /** @param {typeof rows} some */
  const own = (some) => some.filter(({ texts }) => texts[position] !== undefined);
  const isOneField = differing.length === 1 && !differing[0]?.texts.includes(undefined);
  return (own(differing).length > 0 ? own(differing) : own(rows))
    .map(({ path, texts }) => {
      const text = texts[position] ?? '';
      return (isOneField && !needsName(text) ? '' : `${path.at(-1)}: `) + spoken(text);
    })
    .join(', ');
}

/**
 * Describes each side. "Keep" chooses a write that is in the state, and "Take" one that is held back.
 * @type {(conflict: {applied: boolean, sides: Pick<Side, 'event' | 'decision'>[]}) => {kind: string, content: unknown, label: string}[]}
 */
export function choicesOf({ applied, sides }) {
  const writes = sides.map(({ event }) => writeOf(event));
  const changes = writes.map(changesOf);
  return sides.map(({ decision }, position) => {
    const event = writes[position];
    const [kind, values] = summaryOf({ event });
    const isHeld = decision === 'discarded' || (decision === 'escalated' && !applied);
    const summary = kind === 'deleted' && !values ? 'the deletion' : `“${`${kind} ${values}`.trim()}”`;
    const what = (changes[position] && difference(changes, position)) || summary;
    const label = shortened(`${isHeld ? 'Take' : 'Keep'} ${what}`, LONGEST_LABEL);
    return { kind, content: changes[position] ?? event, label };
  });
}
