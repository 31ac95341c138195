// References that an application has copied from one entity into another. Nodes store files by entity, so the device
// has to upload the content again.
/** @import { Files } from './files.js' */
/** @import { LazyStore } from './lazy-store.js' */
/** @import { Tab } from './tab.js' */
/** @import { Named } from './types.js' */
import { failure } from './errors.js';
import { referencesOf } from './files-refs.js';
import { keyOf } from './queue.js';

const PAGE = 500;

/** Lists the confirmed states, including those of lazy types that are only on disk. @param {Tab} tab */
async function* statesOf({ leader, mirror, store }) {
  yield* [...mirror.states.values()];
  const onDisk = [...(leader?.states.values() ?? [])].filter((known) => mirror.lazy?.lacks(known));
  for (let start = 0; start < onDisk.length; start += PAGE)
    yield* (await /** @type {LazyStore} */ (store).read(onDisk.slice(start, start + PAGE))).states;
}

/** Downloads a file from another entity that references it. @param {Tab} tab @param {Files} files @param {Named & { hash: string }} copy */
export async function downloadOriginal(tab, files, copy) {
  const why = `file ${copy.hash} is in no other entity that this device can read; attach it again, or remove its reference`;
  let error = failure('file-missing', why);
  for await (const known of statesOf(tab)) {
    const size = known && keyOf(known) !== keyOf(copy) ? referencesOf(known.state).get(copy.hash) : undefined;
    if (!known || size === undefined) continue;
    try {
      return await files.download(known, copy.hash, size);
    } catch (thrown) {
      // A refusal concerns the original, and must not be taken for one of the copy.
      const { code, message } = /** @type {typeof error} */ (thrown);
      if (code === 'offline' || code === 'overloaded') error = failure(code, message);
    }
  }
  throw error;
}
