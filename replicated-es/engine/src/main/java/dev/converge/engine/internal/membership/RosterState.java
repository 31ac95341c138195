package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All that the decisions up to an epoch leave behind, so that it can be stored and sent in their
 * place. {@link Roster} answers questions about it. Immutable and thread-safe.
 *
 * @param logs every replica that is or was a member
 * @param seats the present members
 * @param base that of the last change
 */
public record RosterState(
    long epoch,
    SortedMap<ReplicaId, Log> logs,
    SortedMap<ReplicaId, Seat> seats,
    VersionVector base) {
  /**
   * What is remembered of a replica for ever.
   *
   * @param admittedIn the epoch of its first admission; 0 for a member of the first set
   * @param isSelfSponsored see {@link Roster#selfSponsored}
   * @param cutOff its last LSN; null while it is open
   * @param retiredIn the epoch of its retirement; 0 for a member
   */
  public record Log(
      long admittedIn,
      boolean isSelfSponsored,
      boolean wasSuspended,
      @Nullable Long cutOff,
      long retiredIn) {
    static final Log FIRST = new Log(0, false, false, null, 0);

    private Log closed(long end, boolean isSuspension, long epoch) {
      return new Log(
          admittedIn,
          isSelfSponsored,
          wasSuspended || isSuspension,
          cutOff == null ? end : cutOff,
          isSuspension || retiredIn > 0 ? retiredIn : epoch);
    }

    private Log reopened() {
      return new Log(admittedIn, isSelfSponsored, wasSuspended, null, retiredIn);
    }
  }

  /**
   * What is remembered of a replica while it is a member.
   *
   * @param admission the last change that has admitted it, if any
   * @param sponsorEnd where the log of that change's sponsor was first closed since, if it was
   * @param reopenedIn the epoch in which its log was last reopened, or 0
   * @param recalledIn the epoch of its last recall, or 0
   */
  public record Seat(
      @Nullable EpochChange admission,
      @Nullable Long sponsorEnd,
      long reopenedIn,
      boolean isReleased,
      long recalledIn) {
    static final Seat FIRST = new Seat(null, null, 0, false, 0);

    @Nullable ReplicaId sponsor() {
      Admission last = admission == null ? null : admission.admission();
      return last == null ? null : last.sponsor();
    }

    private Seat after(ReplicaId member, Decision decision) {
      EpochChange change = decision.change();
      ReplicaId sponsor = sponsor();
      Long end = sponsorEnd;
      if (end == null
          && sponsor != null
          && (change.retired().contains(sponsor) || Roster.suspends(change, sponsor))) {
        end = change.base().get(sponsor);
      }
      boolean isRecalled = decision.recalled().contains(member);
      return new Seat(
          admission,
          end,
          reopenedIn,
          decision.released().contains(member) || (isReleased && !isRecalled),
          isRecalled ? change.epoch() : recalledIn);
    }
  }

  public RosterState {
    logs = Collections.unmodifiableSortedMap(new TreeMap<>(logs));
    seats = Collections.unmodifiableSortedMap(new TreeMap<>(seats));
    if (epoch < 0 || seats.isEmpty() || !logs.keySet().containsAll(seats.keySet())) {
      throw new IllegalArgumentException(
          "epoch "
              + epoch
              + " cannot have the members "
              + seats.keySet()
              + " and the logs "
              + logs.keySet());
    }
  }

  static RosterState of(ReplicaSet first) {
    SortedMap<ReplicaId, Log> logs = new TreeMap<>();
    SortedMap<ReplicaId, Seat> seats = new TreeMap<>();
    for (ReplicaId member : first.members()) {
      logs.put(member, Log.FIRST);
      seats.put(member, Seat.FIRST);
    }
    return new RosterState(first.epoch(), logs, seats, VersionVector.empty());
  }

  ReplicaSet set() {
    return new ReplicaSet(epoch, Sets.of(seats.keySet()));
  }

  /** Returns the state of the next epoch. O(logs). */
  RosterState after(Decision decision) {
    EpochChange change = decision.change();
    ReplicaSet next = set().after(change);
    SortedMap<ReplicaId, Log> nextLogs = new TreeMap<>(logs);
    SortedMap<ReplicaId, Seat> nextSeats = new TreeMap<>(seats);
    for (ReplicaId listed : change.retired()) {
      boolean isSuspension =
          !seats.containsKey(listed) && seats.containsKey(Roster.toggled(listed));
      ReplicaId closed = isSuspension ? Roster.toggled(listed) : listed;
      nextLogs.put(
          closed,
          nextLogs
              .getOrDefault(closed, Log.FIRST)
              .closed(change.base().get(closed), isSuspension, next.epoch()));
    }
    Admission admission = change.admission();
    if (admission != null) {
      ReplicaId joiner = admission.joiner();
      Log log = logs.get(joiner);
      long reopenedIn = seats.getOrDefault(joiner, Seat.FIRST).reopenedIn();
      if (log == null) {
        nextLogs.put(
            joiner, new Log(next.epoch(), Roster.selfSponsored(change) != null, false, null, 0));
      } else if (log.cutOff() != null && seats.containsKey(joiner)) {
        nextLogs.put(joiner, log.reopened());
        reopenedIn = next.epoch();
      }
      nextSeats.put(joiner, new Seat(change, null, reopenedIn, false, 0));
    }
    nextSeats.keySet().retainAll(next.members());
    nextSeats.replaceAll((member, seat) -> seat.after(member, decision));
    return new RosterState(next.epoch(), nextLogs, nextSeats, change.base());
  }
}
