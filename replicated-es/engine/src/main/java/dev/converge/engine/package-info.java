/**
 * The replication engine, which computes the same state on every replica from the same set of
 * events, regardless of delivery order. It uses no threads, clocks or I/O; time, randomness and ids
 * are passed as arguments.
 *
 * <p>Most users need two classes: {@link dev.converge.engine.fold.EntityModel}, which defines the
 * semantics of events, and {@link dev.converge.engine.internal.replica.EntityReplica}, which holds
 * one entity on one replica. The packages, from the lowest layer up, are:
 *
 * <ul>
 *   <li>{@link dev.converge.engine.event}: replicated events and their metadata.
 *   <li>{@link dev.converge.engine.conflict}: conflict resolution.
 *   <li>{@link dev.converge.engine.fold}: computing state from events in the total order.
 *   <li>{@link dev.converge.engine.view}: building blocks for entity states.
 *   <li>{@link dev.converge.engine.internal.causal}: causal delivery.
 *   <li>{@link dev.converge.engine.internal.sync}: anti-entropy and batch validation.
 *   <li>{@link dev.converge.engine.internal.replica}: the state machine that combines these layers.
 *   <li>{@link dev.converge.engine.internal.frontier}: finality, stability and retention.
 *   <li>{@link dev.converge.engine.testkit}: tools for testing custom entities.
 * </ul>
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.engine;

import org.jspecify.annotations.NullMarked;
