/**
 * All that a node keeps, in one file that any node can begin with. One idea: the file has rows and
 * states in the forms in which nodes give them to each other, so that it belongs to no database and
 * to no machine.
 *
 * <pre>
 * NodeBackup     writes it, at a node that runs
 * BackupExport   the store, then a section for each partition
 * FileExport     then the attachments, which FileImport restores
 * BackupWriter   blocks, each with a checksum; and a digest of all
 * BackupReader   the same, the other way
 * BackupContents what is in it, after a look at everything
 * Cut            which rows of it are kept to go back to a moment
 * </pre>
 */
@NullMarked
package dev.converge.node.backup;

import org.jspecify.annotations.NullMarked;
