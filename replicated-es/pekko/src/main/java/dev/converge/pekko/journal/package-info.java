/**
 * A replica's database: its schema, its identity and its log. A single thread writes the events of
 * all entities to one table, numbered in commit order. The Pekko journal plugin is an adapter for
 * this log.
 *
 * <p>The replica id is created together with the database, so an empty database is always a new
 * writer.
 *
 * <p>{@code journal.database} contains the underlying connections and locks, and {@code
 * journal.row} the row formats. Both are internal to this package.
 */
@NullMarked
package dev.converge.pekko.journal;

import org.jspecify.annotations.NullMarked;
