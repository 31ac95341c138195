package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A replica set with its suspended members, and the ends of all closed logs. A suspended member
 * keeps its vote and counts in the size of a majority, but its log is closed like that of a retired
 * replica, until a change admits it again and so <em>reopens</em> the log. For a <em>released</em>
 * one, no rows are kept until it is <em>recalled</em>. Immutable and thread-safe.
 */
public final class Roster {
  /**
   * A stored {@link EpochChange} lists a suspended member among the retired ones, with this bit of
   * its incarnation inverted. A member has the bit itself if its database was created under a clock
   * that showed 2074 or later, so only a roster can tell the two cases apart, and no codec.
   */
  private static final long SUSPENDED = 1L << 62;

  private final ReplicaSet set;
  private final NavigableSet<ReplicaId> suspended;
  private final Map<ReplicaId, Long> cutOffs;

  private final RosterState state;

  /** The cut-offs of the retired replicas. */
  private final VersionVector retired;

  private final VersionVector base;

  private Roster(RosterState state) {
    this.state = state;
    this.set = state.set();
    Map<ReplicaId, Long> ends = new TreeMap<>();
    state
        .logs()
        .forEach((replica, log) -> {
          if (log.cutOff() != null) {
            ends.put(replica, log.cutOff());
          }
        });
    this.cutOffs = Collections.unmodifiableMap(ends);
    this.suspended =
        Sets.of(set.members().stream().filter(ends::containsKey).collect(Collectors.toList()));
    Map<ReplicaId, Long> gone = new TreeMap<>(ends);
    gone.entrySet().removeIf(end -> end.getValue() == 0 || set.contains(end.getKey()));
    this.retired = VersionVector.of(gone);
    this.base = withRetired(state.base());
  }

  /** Returns the roster of a checkpoint. */
  public static Roster of(RosterState state) {
    return new Roster(state);
  }

  /** Returns the roster of the configured set. */
  public static Roster of(ReplicaSet first) {
    return of(RosterState.of(first));
  }

  /** Returns the part of a {@link Decision} that admits, retires and suspends. */
  public static EpochChange decision(long epoch, Change change, VersionVector base) {
    TreeSet<ReplicaId> listed = new TreeSet<>(change.retired());
    change.suspended().forEach(member -> listed.add(toggled(member)));
    return new EpochChange(epoch, change.admission(), listed, base);
  }

  static ReplicaId toggled(ReplicaId replica) {
    return new ReplicaId(replica.name(), replica.incarnation() ^ SUSPENDED);
  }

  /** Returns the roster of the next epoch. O(closed logs). */
  public Roster after(Decision decision) {
    return of(state.after(decision));
  }

  /** Returns the roster after a change that neither releases nor recalls a member. */
  public Roster after(EpochChange change) {
    return after(Decision.of(change));
  }

  /** Returns the rows that a member needs to take part in the next decision. */
  public VersionVector base() {
    return base;
  }

  /** Adds the retired logs, which the base of a change may omit. */
  VersionVector withRetired(VersionVector rows) {
    return rows.merge(retired);
  }

  /** Omits the retired logs that these rows have up to their cut-offs. */
  VersionVector withoutRetired(VersionVector rows) {
    Map<ReplicaId, Long> rest = new TreeMap<>(rows.entries());
    retired.forEach(rest::remove);
    return VersionVector.of(rest);
  }

  RosterState.Log log(ReplicaId replica) {
    return state.logs().getOrDefault(replica, RosterState.Log.FIRST);
  }

  RosterState.Seat seat(ReplicaId member) {
    return state.seats().getOrDefault(member, RosterState.Seat.FIRST);
  }

  /** Returns whether a replica has left the set for good. */
  public boolean isRetired(ReplicaId replica) {
    return log(replica).retiredIn() > 0;
  }

  /** Returns whether a replica is or ever was suspended. */
  public boolean wasSuspended(ReplicaId replica) {
    return log(replica).wasSuspended();
  }

  /** Returns whether no rows are kept for a member. */
  public boolean isReleased(ReplicaId member) {
    return seat(member).isReleased();
  }

  /** Returns whether a member is released, or recalled; either way its log stays closed. */
  public boolean wasReleased(ReplicaId member) {
    return isReleased(member) || recalledIn(member) > 0;
  }

  /** Returns the epoch in which a member was last recalled; 0 if it never was. */
  public long recalledIn(ReplicaId member) {
    return seat(member).recalledIn();
  }

  /** Returns the first replica of the same name that was admitted after one; null if none was. */
  public @Nullable ReplicaId successorOf(ReplicaId replica) {
    long since = log(replica).admittedIn();
    return state.logs().keySet().stream()
        .filter(other -> other.name().equals(replica.name()) && log(other).admittedIn() > since)
        .min(Comparator.comparingLong(other -> log(other).admittedIn()))
        .orElse(null);
  }

  /** Returns the {@link #selfSponsored} replicas that were admitted after an epoch. */
  public List<ReplicaId> selfSponsoredAfter(long epoch) {
    return state.logs().entrySet().stream()
        .filter(it -> it.getValue().isSelfSponsored() && it.getValue().admittedIn() > epoch)
        .map(Map.Entry::getKey)
        .collect(Collectors.toList());
  }

  /** Returns the members that were admitted, also again, after an epoch. */
  List<ReplicaId> admittedAfter(long epoch) {
    return set.members().stream()
        .filter(member -> {
          EpochChange admission = seat(member).admission();
          return admission != null && admission.epoch() > epoch;
        })
        .collect(Collectors.toList());
  }

  /** Returns the logs that were suspended or retired after an earlier roster. */
  public List<ReplicaId> closedSince(Roster earlier) {
    return cutOffs.keySet().stream()
        .filter(log ->
            !earlier.cutOffs.containsKey(log)
                || reopenedIn(log) > earlier.set.epoch()
                || isRetired(log) != earlier.isRetired(log))
        .collect(Collectors.toList());
  }

  /** Returns the epoch in which a member's log was last reopened; 0 if it never was. */
  public long reopenedIn(ReplicaId member) {
    return seat(member).reopenedIn();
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
