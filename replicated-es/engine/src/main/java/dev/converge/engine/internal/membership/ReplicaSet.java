package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;

/**
 * The replicas of one epoch. Immutable and thread-safe.
 *
 * <p>A member is <em>superseded</em> if a later incarnation with the same name, its
 * <em>successor</em>, is also a member. The successor inherits its database and its vote. The
 * superseded member remains until it is retired, so that rows of its log that only an unreachable
 * member has can still be accepted.
 *
 * @param epoch 0 for the configured set, incremented by each change
 * @param members the members, sorted
 */
public record ReplicaSet(long epoch, NavigableSet<ReplicaId> members) {
  /**
   * Checks that there are members and that the epoch is not negative.
   *
   * @throws IllegalArgumentException if there are no members, or the epoch is negative
   */
  public ReplicaSet {
    members = Sets.of(members);
    if (members.isEmpty() || epoch < 0) {
      throw new IllegalArgumentException(
          "a replica set requires at least one member and a non-negative epoch, but was "
              + members
              + " in epoch "
              + epoch);
    }
  }

  /** Returns the initial, configured replica set, in epoch 0. */
  public static ReplicaSet first(Collection<ReplicaId> members) {
    return new ReplicaSet(0, Sets.of(members));
  }

  /** Returns whether the replica is a member that counts in majorities: it has no successor. */
  public boolean isVoter(ReplicaId replica) {
    ReplicaId next = members.higher(replica);
    return members.contains(replica) && (next == null || !next.name().equals(replica.name()));
  }

  /** Returns the members that count in majorities, one for each name. */
  public NavigableSet<ReplicaId> voters() {
    return Sets.without(members, superseded());
  }

  /** Returns the members that have a successor. */
  public NavigableSet<ReplicaId> superseded() {
    List<ReplicaId> superseded = new ArrayList<>(members);
    superseded.removeIf(this::isVoter);
    return Sets.of(superseded);
  }

  /**
   * Returns the size of the smallest majority. Any two majorities of one epoch have a member in
   * common.
   */
  public int majority() {
    int voters = 0;
    for (ReplicaId member : members) {
      voters += isVoter(member) ? 1 : 0;
    }
    return voters / 2 + 1;
  }

  /** Returns whether {@code replicas} includes more than half of the voters. */
  public boolean isMajority(Collection<ReplicaId> replicas) {
    return replicas.stream().filter(this::isVoter).distinct().count() >= majority();
  }

  /** Returns whether the replica is a member in this epoch. */
  public boolean contains(ReplicaId replica) {
    return members.contains(replica);
  }

  /**
   * Returns the replica set of the next epoch.
   *
   * @throws IllegalArgumentException if the change does not directly follow this epoch
   */
  public ReplicaSet after(EpochChange change) {
    if (change.epoch() != epoch + 1) {
      throw new IllegalArgumentException(
          "the change to epoch " + change.epoch() + " does not follow epoch " + epoch);
    }
    NavigableSet<ReplicaId> next = Sets.without(members, change.retired());
    Admission admission = change.admission();
    return new ReplicaSet(
        change.epoch(), admission == null ? next : Sets.with(next, List.of(admission.joiner())));
  }
}
