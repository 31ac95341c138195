/**
 * Membership of the replica set and the handling of retired replicas. The replica set changes in
 * epochs. A majority decides each change, and the decision records the log positions that it
 * includes ({@link dev.converge.engine.internal.membership.EpochChange#base}), so that all
 * remaining members keep every final event.
 *
 * <p>The package contains per-node state machines of the form {@code step(state, input) → (state,
 * effects)}:
 *
 * <ul>
 *   <li>{@link dev.converge.engine.internal.membership.Membership}: consensus on the next epoch.
 *   <li>{@link dev.converge.engine.internal.membership.ReplicaLifecycle}: whether this replica may
 *       accept writes.
 *   <li>{@link dev.converge.engine.internal.membership.MemberFrontiers}: finality and stability
 *       over the current members.
 *   <li>{@link dev.converge.engine.internal.membership.EventRecoveryPlan}: re-issuing, under a new
 *       incarnation, the writes that a retired replica acknowledged but never replicated.
 * </ul>
 */
@NullMarked
package dev.converge.engine.internal.membership;

import org.jspecify.annotations.NullMarked;
