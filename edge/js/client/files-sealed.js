/** @import { SharedDocument } from './entities.js' */
/** @import { FileBytes, FileRef } from './files-types.js' */
/** @import { Tab } from './tab.js' */
/** @import { Change, Command, Edit, Named, View, Write } from './types.js' */
import { checkRef, markerOf, prepareFile } from './files-refs.js';

/** Stores a write in one transaction with its files. @param {object} stored a document @param {Command} command @param {Change['files']} files */
export async function writeWithFiles(stored, command, files) {
  const { tab, name, writer } = /** @type {{ tab: Tab, name: Named, writer: Tab['writer'] }} */ (stored);
  const write = await writer.write(name, command, files);
  tab.announce('files', undefined);
  return write;
}

/** @param {object} stored a document */
const tabOf = (stored) => /** @type {{ tab: Tab }} */ (stored).tab;

/**
 * Returns the methods for files of a document with sealed fields. Files of such fields are encrypted on the device.
 * @param {SharedDocument} stored @param {(field: string) => boolean} isSealed
 * @param {(make: (view: View) => Promise<Command>, files?: Change['files']) => Promise<Write | undefined>} writeFrom
 */
export function sealedFiles(stored, isSealed, writeFrom) {
  /** @param {Edit[]} edits @param {Change['files']} [rows] */
  const edit = (edits, rows) =>
    writeFrom(async (view) => {
      // A sealed array is assigned as a whole, so its elements must be known.
      if (!view.isLoaded) await stored.update(() => {});
      return { command: 'edit', edits };
    }, rows);
  return {
    /** @param {string} field @param {Blob | FileBytes} file @returns {Promise<FileRef>} */
    async attach(field, file) {
      if (!isSealed(field)) return stored.attach(field, file);
      const tab = tabOf(stored);
      const { ref, rows } = await prepareFile(stored.name, file, true, tab.mirror.progress.largestFile, tab);
      await edit(
        [
          { op: 'push', path: [field], value: ref },
          { op: 'set', path: [markerOf(ref)], value: true },
        ],
        rows,
      );
      return ref;
    },
    /** @param {string} field @param {FileRef} ref */
    async detach(field, ref) {
      if (!isSealed(field)) return stored.detach(field, ref);
      checkRef(ref);
      return edit([
        { op: 'pull', path: [field], value: { id: ref.id } },
        { op: 'unset', path: [markerOf(ref)] },
      ]);
    },
    /** @param {FileRef} ref @param {{ signal?: AbortSignal }} [options] */
    file: (ref, options) => stored.file(ref, options),
    /** @param {FileRef} ref @param {{ signal?: AbortSignal }} [options] */
    fileBytes: (ref, options) => stored.fileBytes(ref, options),
  };
}
