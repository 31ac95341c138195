/**
 * Attachments: immutable files, stored by entity and SHA-256. Events contain only references, and a
 * node stores a file only for an entity that references it.
 *
 * <pre>
 * FileService       assembles the parts, and serves the routes
 * References        finds the references in JSON
 * Catalog           which files an entity references
 * FileStore         complete files; DirectoryStore keeps them in a directory
 * WorkDirectory     partial files, and since when files are unused
 * LocalFiles        appends, verifies and deletes, within the quotas
 * Collector         erasure and garbage collection; Upkeep schedules it
 * PeerFiles         the requests between nodes
 * Replicator        copies a file from a peer; CatchUp finds the missing ones
 * Custody           the entities for which a worker does all that
 * RegionFiles       the requests between workers
 * </pre>
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.files;

import org.jspecify.annotations.NullMarked;
