// The failed writes of a device, grouped for showing them to their author.
/** @import { FileRef } from './files-types.js' */
/** @import { EdgeClient } from './index.js' */
/** @import { Json, Named, Write } from './types.js' */
/** @typedef {Pick<EdgeClient, 'queue' | 'entity' | 'retry' | 'drop' | 'dropUpload'>} Client */
import { isRef, referencesOf } from './files-refs.js';
import { commandOf, needsAttention } from './queue.js';

/**
 * The refused, asked and lost writes to the entities with one id, such as a job and its note, and the rest of their
 * batches.
 * @typedef {object} LostWork
 * @property {string} id
 * @property {readonly Write[]} writes Oldest first.
 * @property {Write} cause The write whose `refusalCode`, `rule` and `why` explain the loss.
 * @property {Record<string, Json>} drafts By type, the values of the written entities and of the
 * documents with their id, as the author last saw them.
 * @property {{ entity: Named, ref: FileRef }[]} files The attachments that the writes name. The entity's handle reads them.
 * @property {() => Promise<void>} retry Writes all of it again.
 * @property {() => Promise<void>} dismiss Deletes all of it from the device.
 */

/** @param {Json} value @returns {FileRef[]} */
const refsIn = (value) =>
  isRef(value) ? [value] : Object(value) === value ? Object.values(value).flatMap(refsIn) : [];

/**
 * Returns the work that did not take effect, oldest first. It stays on the device, also across restarts, until the
 * application retries or dismisses it. A `change` event follows each change of the result.
 * @param {Client} client @returns {LostWork[]}
 */
export function lostWork(client) {
  const failed = client.queue().filter(needsAttention);
  /** @param {Write} write */
  const batchOf = ({ seq, batch }) => seq - (batch?.index ?? 0);
  const idsOfBatches = new Map(failed.flatMap((it) => (it.rule === 'batch' ? [] : [[batchOf(it), it.id]])));
  /** @type {Map<string, [Write, ...Write[]]>} */
  const groups = new Map();
  for (const write of failed) {
    const id = idsOfBatches.get(batchOf(write)) ?? write.id;
    if (!groups.get(id)?.push(write)) groups.set(id, [write]);
  }
  return [...groups].map(([id, writes]) => workOf(client, id, writes));
}

/** @param {Client} client @param {string} id @param {[Write, ...Write[]]} writes @returns {LostWork} */
function workOf(client, id, writes) {
  const own = writes.filter((write) => write.id === id);
  const causes = own.filter(({ rule }) => rule !== 'batch' && rule !== 'needs');
  const named = writes.flatMap((it) =>
    refsIn(commandOf(it)).map((ref) => ({ entity: { type: it.type, id: it.id }, ref })),
  );
  const files = [...new Map(named.map((file) => [file.ref.$file, file])).values()];
  return {
    id,
    writes,
    cause: causes.find(({ refusalCode }) => refusalCode === 'deleted') ?? causes[0] ?? own[0] ?? writes[0],
    // The draft of an entity's own write has its failed changes, which its copy in another's draft lacks.
    drafts: Object.assign(
      {},
      ...own.map(({ draft }) => draft),
      ...own.map(({ type, draft }) => draft?.[type] && { [type]: draft[type] }),
    ),
    files,
    async retry() {
      for (const write of writes) await client.retry(write);
    },
    async dismiss() {
      for (const write of writes) await client.drop(write);
      for (const { entity, ref } of files) {
        const commands = client.queue().flatMap((it) => (it.id === entity.id && !it.isIn ? it.command : []));
        const users = [client.entity(entity.type, entity.id).view().value, ...commands];
        if (!users.some((it) => referencesOf(it).has(ref.$file)))
          await client.dropUpload({ ...entity, hash: ref.$file });
      }
    },
  };
}
