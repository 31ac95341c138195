/**
 * A replica's database: its schema, its identity and its log. A single thread writes the events of
 * all entities to one table, numbered in commit order. The Pekko journal plugin is an adapter for
 * this log.
 *
 * <p>The replica id is created together with the database, so an empty database is always a new
 * writer.
 *
 * <p>Four subpackages are internal to this one: {@code database} has the connections and locks,
 * {@code row} the row formats, {@code index} the indexes by entity, and {@code write} the contents
 * of a transaction. {@code history} and {@code tables} are also used from outside.
 */
@NullMarked
package dev.converge.replica.journal;

import org.jspecify.annotations.NullMarked;
