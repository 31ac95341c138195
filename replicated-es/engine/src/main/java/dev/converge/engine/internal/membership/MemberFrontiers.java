package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.FinalFrontier;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.frontier.StableFrontier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * One node's view of finality and stability across membership changes; drives a {@link
 * FinalFrontier} and a {@link StableFrontier}. Single-threaded, mutable; made anew after a restart.
 * A call costs O(members · origins).
 *
 * <p>Three rules that membership adds to the frontiers:
 *
 * <ol>
 *   <li>A log counts towards finality as far as a <em>majority</em> of the present members has it,
 *       besides this node. Those who stay after a retirement are a majority too, so one of them has
 *       it, and the cut-off is not below it.
 *   <li>What a member confirmed counts towards the majority only in the epoch that it confirmed it
 *       in, and not while this node has fenced it: then it may be on its way out.
 *   <li>What a member confirmed counts towards stability once that member's own log has come up to
 *       where it was then: whom it let in before, is known by then.
 * </ol>
 *
 * <p>A {@linkplain Roster suspended} member is gone for finality, and its confirmations count
 * towards no majority. Unless it is released, it still counts for stability, and its successor
 * takes that place without a gap. Nothing is final or stable at a suspended member, or at a
 * successor that is not admitted yet.
 *
 * <table>
 * <caption>Transitions</caption>
 * <tr><th>a replica is</th><th>on</th><th>becomes</th></tr>
 * <tr><td>unknown</td><td>first set, joined</td><td>counted, from the time of its record</td></tr>
 * <tr><td>unknown</td><td>promised, confirmed</td><td>unknown: its join record has not come</td></tr>
 * <tr><td>counted</td><td>began, retires it, log is there up to the cut-off</td><td>gone</td></tr>
 * <tr><td>counted</td><td>began, retires it, log is not there</td><td>leaving</td></tr>
 * <tr><td>leaving</td><td>received, up to the cut-off</td><td>gone</td></tr>
 * <tr><td>leaving, gone</td><td>began or reopened, reopens its log</td><td>counted</td></tr>
 * <tr><td>this one</td><td>began, retires it</td><td>over: nothing more becomes final or stable
 *   here, as what lies past the cut-off would seem to</td></tr>
 * </table>
 *
 * <p>Invariants: {@link #finalTime}, {@link #stable} and {@link #safe} never go back; {@link #safe}
 * is never past a cut-off.
 */
public final class MemberFrontiers {
  /**
   * A member's confirmations that arrived ahead of its log. The oldest and the newest are enough:
   * the oldest always comes to count, however many follow.
   */
  private record Early(VersionVector oldest, VersionVector newest) {}

  private final ReplicaId self;
  private final FinalFrontier finals = new FinalFrontier();
  private final StableFrontier stables = new StableFrontier();
  private final Map<ReplicaId, VersionVector> confirmed = new TreeMap<>();
  private final Map<ReplicaId, Early> early = new TreeMap<>();

  private final NavigableSet<ReplicaId> known;

  /** The epoch of each member's last reopening, whose record may arrive before earlier changes. */
  private final Map<ReplicaId, Long> reopened = new TreeMap<>();

  private NavigableSet<ReplicaId> fenced = Sets.NONE;
  private Roster roster;
  private boolean isOver;

  /** The latest epoch in which a member has confirmed anything. */
  private long confirmedIn;

  private VersionVector held = VersionVector.empty();
  private VersionVector safe = VersionVector.empty();

  /**
   * Creates the frontiers of an empty node in the configured set. After a restart, replay the
   * journal's join records and changes in order.
   *
   * @param first the configured set
   */
  public MemberFrontiers(ReplicaId self, ReplicaSet first) {
    this.self = self;
    this.roster = Roster.of(first);
    this.known = new TreeSet<>(first.members());
    for (ReplicaId member : first.members()) {
      finals.join(member, HybridTimestamp.ZERO);
      stables.join(member, VersionVector.empty());
    }
  }

  /**
   * Returns whether the replica's log, promises and confirmations count: its join record has come.
   */
  public boolean isKnown(ReplicaId replica) {
    return known.contains(replica);
  }

  /**
   * Handles a join record from its sponsor's log. Idempotent.
   *
   * @throws IllegalArgumentException if the record is later than its sponsor was allowed to write
   *     it: something after it is final, or was let go of
   */
  public void joined(JoinRecord record) {
    if (known.add(record.joiner()) && !isOver) {
      HybridTimestamp start = record.time();
      finals.join(record.joiner(), mayBeInTail(record) ? start.max(finals.time()) : start);
      // A returning member still has to fetch some of its sponsor's rows.
      stables.join(record.joiner(), record.holds().meet(stables.vector()));
      Long cutOff = roster.cutOffs().get(record.joiner());
      if (cutOff != null) {
        finals.retire(record.joiner(), cutOff);
      }
      settle();
    }
  }

  /**
   * A returning node is not fenced, so it may have stored a record beyond the sponsor's cut-off. It
   * never becomes active with such a journal, so its final time is never used.
   */
  private boolean mayBeInTail(JoinRecord record) {
    Admission admission = record.change().admission();
    return !roster.isActive(self)
        && admission != null
        && roster.cutOffs().containsKey(admission.sponsor());
  }

  /** Handles the record of a reopened log from its sponsor's log. Idempotent. */
  public void reopened(JoinRecord record) {
    ReplicaId member = record.joiner();
    boolean isRetired = !roster.set().contains(member) && roster.cutOffs().containsKey(member);
    // Otherwise began() has done this already.
    if (record.change().epoch() > roster.set().epoch()
        && isKnown(member)
        && !isRetired
        && !isOver) {
      reopened.merge(member, record.change().epoch(), Math::max);
      finals.reopen(member);
    }
  }

  /**
   * Records that a log is stored and applied up to {@code lsn}; for the local log, committed.
   *
   * @throws IllegalArgumentException if the replica is not known
   */
  public void received(ReplicaId replica, long lsn) {
    if (!isKnown(replica)) {
      throw new IllegalArgumentException(
          "the log of " + replica + " arrived before its join record");
    }
    boolean isNew = lsn > held.get(replica);
    held = held.with(replica, lsn);
    if (isNew && !isOver) {
      settle();
    }
  }

  /**
   * Records a promise, which must come from the replica itself or with its log. Unknown replicas
   * are ignored.
   */
  public void promised(ReplicaId replica, Promise promise) {
    if (isKnown(replica) && !isOver) {
      finals.promised(replica, promise);
    }
  }

  /**
   * Records the positions that a member has stored and applied. They must come from that member,
   * never through others.
   *
   * @param epoch the one that it was in
   */
  public void confirmed(ReplicaId from, long epoch, VersionVector holds) {
    if (!isKnown(from) || isOver) {
      return;
    }
    confirmedIn = Math.max(confirmedIn, epoch);
    if (epoch == roster.set().epoch() && roster.isActive(from)) {
      confirmed.merge(from, holds, VersionVector::merge);
    }
    early.merge(
        from,
        new Early(holds, holds),
        (old, now) -> now.newest.covers(old.newest) ? new Early(old.oldest, now.newest) : old);
    settle();
  }

  /** See {@link MembershipEffect.Fence}. */
  public void fence(Collection<ReplicaId> replicas) {
    fenced = Sets.with(fenced, replicas);
  }

  /** Begins the next epoch by a change that neither releases nor recalls a member. */
  public void began(EpochChange change) {
    if (!isOver) {
      began(roster.after(change));
    }
  }

  /** See {@link MembershipEffect.Began} and {@link MembershipEffect.Skipped}. */
  public void began(Roster after) {
    if (isOver) {
      return;
    }
    if (after.cutOffs().containsKey(self) && !after.set().contains(self)) {
      // Nobody waits for what is here past the cut-off, so the others' promises would cover it.
      isOver = true;
      return;
    }
    long epoch = roster.set().epoch();
    for (ReplicaId successor : after.selfSponsoredAfter(epoch)) {
      if (known.add(successor)) {
        // Its predecessor still bounds both frontiers, but no other log will announce it.
        finals.join(successor, finals.time());
        stables.join(successor, stables.vector());
      }
    }
    for (ReplicaId joiner : after.admittedAfter(epoch)) {
      // In epochs that were skipped, any joiner may have taken a suspended member's place.
      if (roster.seatOf(joiner) != null || after.set().epoch() > epoch + 1) {
        stables.join(joiner, stables.vector());
      }
    }
    List<ReplicaId> logs =
        known.stream().filter(log -> !roster.isRetired(log)).collect(Collectors.toList());
    logs.forEach(finals::reopen);
    for (ReplicaId log : logs) {
      Long cutOff = after.cutOffs().get(log);
      if (cutOff != null && reopened.getOrDefault(log, 0L) <= after.set().epoch()) {
        finals.retire(log, cutOff);
      }
    }
    roster = after;
    fenced = Sets.NONE;
    confirmed.clear();
    if (!roster.suspended().contains(self)) {
      safe = safe.merge(roster.base());
    }
    settle();
  }

  private void settle() {
    // This node's vote must contain whatever it has counted before its fence.
    safe = safe.merge(majorityHas().meet(held));
    for (ReplicaId replica : known) {
      finals.received(replica, Math.min(held.get(replica), safe.get(replica)));
    }
    for (ReplicaId member : roster.suspended()) {
      if (roster.wasReleased(member) && countsForStability(member)) {
        stables.join(member, stables.vector());
      }
    }
    early.entrySet().removeIf(waiting -> countsUp(waiting));
    stables.confirmed(self, held);
    roster
        .cutOffs()
        .forEach((replica, cutOff) -> {
          if (!countsForStability(replica) && held.get(replica) >= cutOff) {
            stables.retire(replica);
          }
        });
  }

  /** An epoch that this node has not begun yet may have recalled a released member. */
  private boolean countsForStability(ReplicaId replica) {
    return roster.set().contains(replica)
        && (!roster.isReleased(replica) || confirmedIn > roster.set().epoch());
  }

  /** Counts what may count by now; says whether nothing is left. */
  private boolean countsUp(Map.Entry<ReplicaId, Early> waiting) {
    ReplicaId replica = waiting.getKey();
    long come = held.get(replica);
    Early rows = waiting.getValue();
    if (rows.newest().get(replica) <= come) {
      stables.confirmed(replica, rows.newest());
      return true;
    }
    if (rows.oldest().get(replica) <= come) {
      stables.confirmed(replica, rows.oldest());
      waiting.setValue(new Early(rows.newest(), rows.newest()));
    }
    return false;
  }

  /**
   * Returns the position that a majority has of each log, not counting members that this node has
   * fenced.
   */
  private VersionVector majorityHas() {
    ReplicaSet set = roster.set();
    List<VersionVector> rows = new ArrayList<>();
    for (ReplicaId member : set.members()) {
      VersionVector row = member.equals(self) ? held : confirmed.get(member);
      if (row != null && set.isVoter(member) && !fenced.contains(member)) {
        rows.add(row);
      }
    }
    VersionVector all = VersionVector.empty();
    int majority = set.majority();
    if (rows.size() >= majority && roster.isActive(self)) {
      for (ReplicaId origin : known) {
        if (roster.isRetired(origin)) {
          continue; // the base has it
        }
        long[] lsns = rows.stream().mapToLong(row -> row.get(origin)).sorted().toArray();
        all = all.with(origin, lsns[lsns.length - majority]);
      }
    }
    return all;
  }

  /** Returns the time at or before which events are final. */
  public HybridTimestamp finalTime() {
    return roster.isActive(self) ? finals.time() : HybridTimestamp.ZERO;
  }

  /** Returns the positions that every member has: {origin → LSN}. */
  public VersionVector stable() {
    return roster.isActive(self) ? stables.vector() : VersionVector.empty();
  }

  /** Returns the positions that no retirement can cut off: {origin → LSN}. */
  public VersionVector safe() {
    return safe;
  }

  /** Returns the members that hold finality back, sorted: their promise or their log is missing. */
  public List<ReplicaId> heldBackBy() {
    return finals.heldBackBy();
  }

  /** Formats the complete state: instances with equal strings behave alike. */
  @Override
  public String toString() {
    return roster
        + (isOver ? ", over" : "")
        + ", held "
        + held
        + ", final "
        + finals
        + ", stable "
        + stables
        + ", safe "
        + safe
        + ", known "
        + known
        + ", closed "
        + roster.cutOffs()
        + ", fenced "
        + fenced
        + ", confirmed "
        + confirmed
        + (reopened.isEmpty() ? "" : ", reopened " + reopened)
        + ", early "
        + early;
  }
}
