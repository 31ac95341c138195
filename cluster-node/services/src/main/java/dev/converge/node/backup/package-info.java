/**
 * Backup and restore: all data of a node in one file, from which any node can be restored. The file
 * has rows and states in their replication formats, so it depends on no database or machine.
 *
 * <pre>
 * NodeBackup      writes a backup of a running node
 * BackupExport    the store, then a section for each partition
 * FileExport      then the attachments, which FileImport restores
 * BackupWriter    writes blocks with checksums, and a digest of all
 * BackupReader    reads and verifies them
 * BackupContents  a summary of a backup that was read in full
 * RestoreCutoff   the rows that a point-in-time restore keeps
 * </pre>
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.backup;

import org.jspecify.annotations.NullMarked;
