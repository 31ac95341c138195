/**
 * The key-value store as a typed actor, with the messages of Pekko's Distributed Data. Start with
 * {@link dev.converge.node.replicator.Replicator}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.replicator;

import org.jspecify.annotations.NullMarked;
