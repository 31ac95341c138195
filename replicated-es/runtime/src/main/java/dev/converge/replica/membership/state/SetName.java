package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.replica.wire.PublicIncarnations;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The identity of a replica set.
 *
 * @param first its members in epoch 0
 */
public record SetName(NavigableSet<ReplicaId> first) {
  /** What a node outside any set has. */
  public static final SetName NONE = new SetName(new TreeSet<>());

  public static SetName of(Membership.Durable membership) {
    return new SetName(membership.first().members());
  }

  public boolean exists() {
    return !first.isEmpty();
  }

  /** Returns whether this set was restored from a backup after the other one had formed. */
  public boolean replaces(SetName other) {
    return restoredAtMillis() > other.foundedAtMillis();
  }

  /** Returns when this set was {@linkplain Membership#restored restored}; 0 if it was not. */
  public long restoredAtMillis() {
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
