// What a device keeps with a failed write: the entity as its author saw it, and its files.
/** @import { Ledger } from './ledger.js' */
/** @import { Mirror } from './mirror.js' */
/** @import { Tab } from './tab.js' */
/** @import { Change, Confirmed, Json, Named, Write } from './types.js' */
import { stringify } from './json.js';
import { commandOf, hasFailed, isDone, isEmptied, isFlagged, isLeftOver, isOnTop, keyOf } from './queue.js';

/** @param {Write | undefined} write */
const isUndone = (write) => !!write && (hasFailed(write) || isFlagged(write));
/** @param {Confirmed | null | undefined} known */
const hasContents = (known) => !!known?.time && known.erased === undefined && !known.state?.deleted;

/**
 * Gives a draft to the last write of each entity that fails in a step, or whose state leaves before its outcome is known.
 * @param {Ledger} ledger @param {Mirror} mirror before the step @param {Write[]} changed the step's writes
 */
export async function keepDrafts(ledger, mirror, changed) {
  const { queue } = ledger;
  /** @type {Set<Write | undefined>} */
  const holders = new Set();
  const failed = changed.filter((write) => isUndone(write) && !isUndone(mirror.queue.get(write.seq)));
  for (const write of new Map(failed.sort((a, b) => a.seq - b.seq).map((it) => [keyOf(it), it])).values())
    holders.add(write);
  for (const [key, known] of ledger.change.states ?? []) {
    if (known?.erased !== undefined) erase(ledger, known);
    else if (known && !hasContents(known) && hasContents(mirror.states.get(key)))
      holders.add(queue.findLast(known, (it) => isOnTop(it) || (!!known.isGone && isLeftOver(it))));
  }
  for (const write of holders) {
    if (!write || write.draft || isEmptied(write) || write.rule === 'erased') continue;
    if (mirror.lazy?.lacks(write)) await mirror.lazy.load([write]);
    const later = queue.of(write, write.seq).find(({ draft }) => draft);
    ledger.update(write, { draft: later?.draft ?? draftOf(ledger, mirror, write) });
  }
  for (const write of changed) {
    if (write.draft && isDone(write) && !isUndone(write) && ledger.states.get(keyOf(write))?.time)
      ledger.update(write, { draft: undefined });
  }
}

/** Removes an erased entity from the drafts, including those of others with its id. @param {Ledger} ledger @param {Named} entity */
function erase(ledger, { type, id }) {
  for (const other of ledger.types.keys()) {
    for (const write of ledger.queue.of({ type: other, id })) {
      if (!write.draft) continue;
      const { [type]: _, ...rest } = write.draft;
      ledger.update(write, { draft: other === type ? undefined : rest });
    }
  }
}

/** Returns the values by type: of the write's entity, and of the documents with its id. @param {Ledger} ledger @param {Mirror} mirror @param {Write} write */
function draftOf({ queue }, mirror, write) {
  const { type, id } = write;
  const model = mirror.model(type);
  const known = mirror.states.get(keyOf(write));
  const earlier = queue.findLast(write, ({ draft }) => !!draft);
  const base = hasContents(known) ? undefined : earlier;
  let value = base?.draft?.[type] ?? (hasContents(known) ? known?.state : model.empty);
  for (const other of queue.of(write, base ? base.seq + 1 : 0)) {
    const command = commandOf(other);
    // The state may still have a lost write, which must not count twice.
    const isRepeatable = !command.edits?.some((/** @type {Json} */ it) => it.op === 'increment') && 'fields' in value;
    const isMissing = !mirror.queue.get(other.seq)?.isIn || (isFlagged(other) && isRepeatable);
    try {
      if (isMissing && command.command !== 'delete') value = (model.include ?? model.predict)(value, command, mirror);
    } catch {
      // It did not fit the view either.
    }
  }
  // A note or a description has no title of its own.
  const related = [...mirror.models.keys()].flatMap((other) => {
    const view = mirror.states.has(keyOf({ type: other, id })) ? mirror.view({ type: other, id }) : undefined;
    return view?.value?.deleted === false && hasContents(mirror.states.get(keyOf(view))) ? [[other, view.value]] : [];
  });
  return { ...earlier?.draft, ...Object.fromEntries(related), [type]: value };
}

/**
 * Marks the files of lost writes as unsent, because the nodes no longer give them out. They would leave with the state.
 * @param {Change} change @param {Tab} tab @param {Write[]} flagged
 */
export async function keepFiles(change, { store }, flagged) {
  for (const write of flagged) {
    const text = stringify(write.command);
    if (!text.includes('$file')) continue;
    for (const [key, row] of (await store.files?.(`${keyOf(write)}\0`)) ?? []) {
      if (!row.isUnsent && text.includes(row.hash))
        change.files = (change.files ?? new Map()).set(key, { ...row, isUnsent: true });
    }
  }
}
