/**
 * SQLite files that are derived from a partition's journal outside its commits, and that can be
 * deleted at any time: the secondary indexes, the index of access groups, and the scope index.
 *
 * <pre>
 * DerivedFile      the name and path of a file; DerivedTables are its connections
 * ManagedFile      opens it, reports its failures, and replaces it when outdated or damaged
 * LogPage          the entities that a page of a log has changed
 * JournalFollower  keeps a file of entity states up to date, and lets requests wait for that
 * PendingChanges   the entities with new rows, and their states if they were in memory
 * IndexHandover    passes a file to the partition's next host
 * </pre>
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.derived;

import org.jspecify.annotations.NullMarked;
