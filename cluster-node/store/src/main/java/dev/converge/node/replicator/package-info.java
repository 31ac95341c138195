/**
 * The key-value store as a typed actor, with the messages of Pekko's Distributed Data. Start with
 * {@link dev.converge.node.replicator.Replicator}.
 */
@NullMarked
package dev.converge.node.replicator;

import org.jspecify.annotations.NullMarked;
