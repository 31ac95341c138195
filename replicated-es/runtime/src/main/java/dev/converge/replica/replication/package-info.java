/**
 * The interfaces between a node's replication components: the link (package {@code peer}), the
 * replica set (package {@code membership}) and the journal. State machines make all decisions, on
 * one thread.
 */
@NullMarked
package dev.converge.replica.replication;

import org.jspecify.annotations.NullMarked;
