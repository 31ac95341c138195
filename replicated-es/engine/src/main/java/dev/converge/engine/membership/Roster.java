package dev.converge.engine.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A replica set with its suspended members, and the ends of all closed logs. A suspended member
 * keeps its vote and counts in the size of a majority, but its log is closed like that of a retired
 * replica, until a change admits it again and so <em>reopens</em> the log. Immutable and
 * thread-safe.
 */
public final class Roster {
  /**
   * {@link EpochChange} is public API and a stored format, so it cannot get another component. It
   * lists a suspended member among the retired ones with this bit in its incarnation, which no
   * member has.
   */
  private static final long SUSPENDED = 1L << 62;

  private final ReplicaSet set;
  private final NavigableSet<ReplicaId> suspended;
  private final Map<ReplicaId, Long> cutOffs;

  /** The epoch in which each member's log was last reopened. */
  private final Map<ReplicaId, Long> reopened;

  private Roster(
      ReplicaSet set,
      NavigableSet<ReplicaId> suspended,
      Map<ReplicaId, Long> cutOffs,
      Map<ReplicaId, Long> reopened) {
    this.reopened = reopened;
    this.set = set;
    this.suspended = suspended;
    this.cutOffs = cutOffs;
  }

  /** Returns the roster of the configured set. */
  public static Roster of(ReplicaSet first) {
    return new Roster(first, Sets.NONE, Map.of(), Map.of());
  }

  /** Returns the decision that carries out a requested change. */
  public static EpochChange decision(long epoch, Change change, VersionVector base) {
    TreeSet<ReplicaId> listed = new TreeSet<>(change.retired());
    change.suspended().forEach(member -> listed.add(toggled(member)));
    return new EpochChange(epoch, change.admission(), listed, base);
  }

  private static ReplicaId toggled(ReplicaId replica) {
    return new ReplicaId(replica.name(), replica.incarnation() ^ SUSPENDED);
  }

  /** Returns the roster of the next epoch. O(closed logs). */
  public Roster after(EpochChange change) {
    ReplicaSet next = set.after(change);
    TreeSet<ReplicaId> absent = new TreeSet<>(suspended);
    Map<ReplicaId, Long> ends = new TreeMap<>(cutOffs);
    for (ReplicaId listed : change.retired()) {
      ReplicaId closed =
          set.contains(listed) || !set.contains(toggled(listed)) ? listed : toggled(listed);
      ends.putIfAbsent(closed, change.base().get(closed));
      absent.add(closed);
    }
    absent.retainAll(next.members());
    Map<ReplicaId, Long> epochs = new TreeMap<>(reopened);
    ReplicaId returning = reopenedBy(change);
    if (returning != null) {
      absent.remove(returning);
      ends.remove(returning);
      epochs.put(returning, change.epoch());
    }
    epochs.keySet().retainAll(next.members());
    return new Roster(next, Sets.of(absent), Collections.unmodifiableMap(ends), epochs);
  }

  /** Returns the suspended member that the next change admits again; null if there is none. */
  public @Nullable ReplicaId reopenedBy(EpochChange change) {
    Admission admission = change.admission();
    return admission != null && suspended.contains(admission.joiner()) ? admission.joiner() : null;
  }

  /** Returns the epoch in which a member's log was last reopened; 0 if it never was. */
  public long reopenedIn(ReplicaId member) {
    return reopened.getOrDefault(member, 0L);
  }

  /** Returns whether a change has suspended this replica. */
  public static boolean suspends(EpochChange change, ReplicaId replica) {
    return change.retired().contains(toggled(replica));
  }

  /**
   * Returns the successor that a change admits with its own predecessor as the sponsor, and that
   * therefore writes its own join record; null if there is none.
   */
  public static @Nullable ReplicaId selfSponsored(EpochChange change) {
    Admission admission = change.admission();
    return admission != null && admission.joiner().name().equals(admission.sponsor().name())
        ? admission.joiner()
        : null;
  }

  /** Returns all members, including the suspended ones. */
  public ReplicaSet set() {
    return set;
  }

  /** Returns the members whose logs are closed. */
  public NavigableSet<ReplicaId> suspended() {
    return suspended;
  }

  /** Returns the members whose logs are open. Do not take the size of a majority from this set. */
  public ReplicaSet active() {
    return suspended.isEmpty()
        ? set
        : new ReplicaSet(set.epoch(), Sets.without(set.members(), suspended));
  }

  /** Returns whether a replica is a member that is not suspended. */
  public boolean isActive(ReplicaId replica) {
    return set.contains(replica) && !suspended.contains(replica);
  }

  /** Returns the last LSN of each retired or suspended replica. */
  public Map<ReplicaId, Long> cutOffs() {
    return cutOffs;
  }

  /**
   * Returns the member as which a replica votes: itself, or the suspended member whose database it
   * has {@linkplain Membership#resumingAs taken over}. Null if it has no vote.
   */
  public @Nullable ReplicaId seatOf(ReplicaId replica) {
    if (set.contains(replica)) {
      return replica;
    }
    ReplicaId former = suspended.lower(replica);
    return former != null && former.name().equals(replica.name()) && !cutOffs.containsKey(replica)
        ? former
        : null;
  }

  /** Returns whether some of these rows, {origin → LSN}, lie beyond a cut-off. */
  public boolean hasTail(VersionVector rows) {
    return rows.entries().entrySet().stream()
        .anyMatch(end -> end.getValue() > cutOffs.getOrDefault(end.getKey(), Long.MAX_VALUE));
  }

  /** Returns the open logs that a change would close. */
  public NavigableSet<ReplicaId> closedBy(Change change) {
    return Sets.without(Sets.with(change.retired(), change.suspended()), suspended);
  }

  /** Returns the members whose logs would stay open, all of which must agree to close another. */
  NavigableSet<ReplicaId> remaining(Change change) {
    return Sets.without(active().members(), closedBy(change));
  }

  @Override
  public String toString() {
    return set + (suspended.isEmpty() ? "" : ", suspended " + suspended);
  }
}
