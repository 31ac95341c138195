package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;

/** An effect that {@link ReplicaLifecycle} asks its shell to carry out. */
public sealed interface LifecycleEffect {
  /**
   * Ask any member to propose {@link Change#admit} or {@link Change#replace}; again until let in.
   */
  record AskToJoin() implements LifecycleEffect {}

  /**
   * Fetch what is missing of these logs, from the peer or whoever has it, and store it under the
   * same LSNs and dots; first of all the own log.
   */
  record Fetch(ReplicaId peer, VersionVector upTo) implements LifecycleEffect {}

  /** Make the own promise at least this, durably: somebody counts on it. Nothing if it is. */
  record RaisePromise(HybridTimestamp time) implements LifecycleEffect {}

  /** Commands may be accepted from now on. */
  record AcceptWrites() implements LifecycleEffect {}

  /** Commands are refused from now on; one that is being committed is not acknowledged. */
  record StopWrites() implements LifecycleEffect {}

  /**
   * The end of this incarnation. The shell creates a database with a new incarnation, joins with
   * it, and carries over the local log beyond {@code after}: see {@link EventRecoveryPlan}.
   */
  record ComeBack(long after) implements LifecycleEffect {}
}
