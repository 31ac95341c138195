/**
 * The fold, which computes a state from a set of events. All replicas fold the same events in the
 * same total order, so they converge even if the event handler is not commutative.
 *
 * <p>{@link dev.converge.engine.internal.fold.NaiveFold} is the specification. {@link
 * dev.converge.engine.internal.fold.IndexedFold} computes the same results incrementally, and
 * replaces events that are no longer needed with a snapshot ({@link
 * dev.converge.engine.internal.fold.FoldCheckpoint}).
 */
@NullMarked
package dev.converge.engine.internal.fold;

import org.jspecify.annotations.NullMarked;
