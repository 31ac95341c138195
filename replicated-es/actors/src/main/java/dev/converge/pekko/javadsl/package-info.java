/**
 * Replicated entities as typed actors, in the style of Pekko Persistence's Java DSL. Start with
 * {@link dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.pekko.javadsl;

import org.jspecify.annotations.NullMarked;
