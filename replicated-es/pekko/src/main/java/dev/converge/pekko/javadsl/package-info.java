/**
 * Replicated entities as typed actors, in the style of Pekko Persistence's Java DSL. Start with
 * {@link dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior}.
 */
@NullMarked
package dev.converge.pekko.javadsl;

import org.jspecify.annotations.NullMarked;
