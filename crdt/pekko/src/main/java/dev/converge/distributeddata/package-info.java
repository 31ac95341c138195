/**
 * Integrates the {@code converge-crdt} types with the Replicator of Pekko Distributed Data. Start
 * with {@link dev.converge.distributeddata.ReplicatedValue}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.distributeddata;

import org.jspecify.annotations.NullMarked;
