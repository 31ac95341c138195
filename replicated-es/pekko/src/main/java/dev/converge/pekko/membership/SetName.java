package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.Membership;
import dev.converge.pekko.wire.PublicIncarnations;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The identity of a replica set.
 *
 * @param first its members in epoch 0
 */
record SetName(NavigableSet<ReplicaId> first) {
  /** What a node outside any set has. */
  static final SetName NONE = new SetName(new TreeSet<>());

  static SetName of(Membership.Durable membership) {
    return new SetName(membership.first().members());
  }

  boolean exists() {
    return !first.isEmpty();
  }

  /** Returns whether this set was restored from a backup after the other one had formed. */
  boolean replaces(SetName other) {
    return restoredAtMillis() > other.foundedAtMillis();
  }

  /** Returns when this set was {@linkplain Membership#restored restored}; 0 if it was not. */
  long restoredAtMillis() {
    boolean repeatsName = first.stream().map(ReplicaId::name).distinct().count() < first.size();
    return repeatsName ? foundedAtMillis() : 0;
  }

  private long foundedAtMillis() {
    return first.stream().mapToLong(PublicIncarnations::millisOf).max().orElse(0);
  }

  @Override
  public String toString() {
    return first.toString();
  }
}
