/** Uses a {@code converge-crdt} type in an existing Pekko cluster, without a Converge node. */
@NullMarked
package dev.converge.examples.distributeddata;

import org.jspecify.annotations.NullMarked;
