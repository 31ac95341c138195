/** @import { EdgeClient } from './index.js' */
/** @import { Tab } from './tab.js' */
/** @import { Batch } from './typed.js' */
/** @import { Json } from './types.js' */
/** @import { Draft, Writer } from './writer.js' */
import { demand } from './errors.js';
import { plain } from './json.js';
import { keyOf } from './queue.js';

const MAX_PARTS = 100;

/**
 * Collects the commands that `build` gives to its handles, and writes them together.
 * @param {EdgeClient} client @param {Tab} tab @param {(batch: Batch) => unknown} build
 */
export async function writeBatch(client, tab, build) {
  /** @type {Map<string, Draft>} */
  const drafts = new Map();
  /** @type {Promise<unknown>[]} calls that write later; without them the batch would be incomplete */
  const calls = [];
  let isOpen = true;
  /** @type {Pick<Writer, 'write' | 'track'>} */
  const writer = {
    /** @returns {Json} */
    write(entity, command, files) {
      const { isLoaded, seen } = tab.mirror.view(entity);
      demand(isOpen, 'the batch has ended; write before its function returns');
      demand(!drafts.has(keyOf(entity)), `a batch must have one command for ${entity.type} '${entity.id}'`);
      // The command rests on the present state, even if a newer one comes before the batch ends.
      drafts.set(keyOf(entity), {
        entity,
        command: plain(command, 16),
        files,
        seen: isLoaded ? seen : undefined,
        basis: tab.mirror.seq,
      });
    },
    /** @param {Json} call */
    track(call) {
      if (call?.then) {
        calls.push(call);
        if (isOpen) call.then(Boolean, Boolean); // the batch reports it
      }
      return call;
    },
  };
  const handles = /** @type {const} */ (['entity', 'document', 'value', 'text', 'list']).map((kind) => [
    kind,
    (/** @type {[string, string]} */ ...names) =>
      Object.assign(/** @type {Json} */ (client)[kind](...names), { writer }),
  ]);
  try {
    writer.track(build(Object.fromEntries(handles)));
    for (const call of calls) await call;
  } finally {
    isOpen = false;
  }
  demand(drafts.size && drafts.size <= MAX_PARTS, `a batch must have 1 to ${MAX_PARTS} commands, not ${drafts.size}`);
  const all = [...drafts.values()];
  const write = await tab.writer.writeAll(all);
  if (all.some((it) => it.files)) tab.announce('files', undefined);
  return write;
}
