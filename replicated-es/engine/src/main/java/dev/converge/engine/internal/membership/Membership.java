package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.MembershipMessage.Vote;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in agreeing on the next epoch: single-decree consensus for each epoch, after
 * Lamport's <em>Paxos Made Simple</em> (2001), among the members of the present one. An immutable
 * state and its step function; a step costs O(members · origins).
 *
 * <p>Beyond consensus there is one rule: before a retirement is put to the vote, <em>all</em> who
 * stay have fenced those who leave, and have said what they hold. The join of that is the change's
 * base, and with it the cut-off of each retired log. So nobody who stays has anything past a
 * cut-off, and nothing has to be taken back. A replica that cannot be reached is no obstacle if it
 * is retired together with the others, as long as those who stay are a {@linkplain Quorum quorum}.
 *
 * <p>A {@linkplain Roster suspension} closes a log in the same way. A suspended member proposes
 * nothing and adds nothing to a base, but it votes. Neither its replacement nor the reopening of
 * its log closes one, so any quorum decides these.
 *
 * <table>
 * <caption>Transitions, in epoch e. A message of an epoch before e is answered with what was
 * decided since; at one of a later epoch the node asks for that. A node that is not a member, or
 * has not got the base of e yet, does not answer and does not vote</caption>
 * <tr><th>is</th><th>on</th><th>becomes</th><th>effects</th></tr>
 * <tr><td>any</td><td>Propose, possible</td><td>coordinating, promised the next ballot, fenced those
 *   to retire</td><td>Fence; Prepare to those who stay</td></tr>
 * <tr><td>any</td><td>Propose, not possible</td><td>as it was</td><td>Refused, with the reason</td></tr>
 * <tr><td>promised b</td><td>Prepare c ≥ b, not about itself</td><td>promised c, fenced those to
 *   retire too</td><td>Fence; Prepared: what it holds, what it voted for</td></tr>
 * <tr><td>promised b</td><td>Prepare or Accept c &lt; b</td><td>as it was</td><td>Overtaken</td></tr>
 * <tr><td>coordinating</td><td>Prepared, enough have</td><td>coordinating with a value (that of the
 *   latest vote among the answers, else the own one), voted for it</td><td>Accept to all</td></tr>
 * <tr><td>promised b</td><td>Accept c ≥ b</td><td>promised c, voted</td><td>Accepted</td></tr>
 * <tr><td>coordinating</td><td>Accepted, by a {@linkplain Quorum quorum}</td><td>in epoch e + 1</td><td>Decided to
 *   all; Began; Sponsor or Retired, if it is about itself</td></tr>
 * <tr><td>coordinating</td><td>Overtaken</td><td>not coordinating</td><td>GaveUp</td></tr>
 * <tr><td>coordinating</td><td>Retry</td><td>as it was</td><td>what is not answered yet,
 *   again</td></tr>
 * <tr><td>any</td><td>Decided e + 1</td><td>in epoch e + 1; no promise, vote, fence or
 *   proposal</td><td>Began; Sponsor or Retired, if it is about itself; GaveUp, if it
 *   coordinated</td></tr>
 * <tr><td>any</td><td>Decided with a later checkpoint</td><td>in its epoch, as above</td><td>Skipped</td></tr>
 * <tr><td>any</td><td>Decided for a known epoch, but another change</td><td>as it was</td>
 *   <td>Diverged</td></tr>
 * <tr><td>any</td><td>Restarted</td><td>not coordinating</td><td>InEpoch to all</td></tr>
 * </table>
 *
 * <p>Invariants: {@code promised} never goes back within an epoch; {@code held} never goes back; it
 * does not grow for fenced replicas; no two nodes have different changes for one epoch, unless
 * somebody used force.
 */
public final class Membership {
  /**
   * A name among the former replicas of a {@linkplain #restored restored} set that marks it as
   * {@linkplain #isRolledBack rolled back}. Every replica learns the mark with the set, of whatever
   * version it is.
   */
  public static final ReplicaId ROLLED_BACK = ReplicaId.of("restore-from--until");

  /**
   * The state that must survive a crash.
   *
   * @param self this replica
   * @param first the configured set; the same at all
   * @param history what was decided; nodes that are behind ask for it
   * @param held {origin → LSN}: what is stored here; the journal knows it too
   * @param promised takes part in no earlier attempt at the next epoch
   * @param vote what it voted for, for the next epoch
   * @param fenced takes nothing from these, and tells them nothing
   */
  public record Durable(
      ReplicaId self,
      ReplicaSet first,
      EpochHistory history,
      VersionVector held,
      Ballot promised,
      @Nullable Vote vote,
      NavigableSet<ReplicaId> fenced) {
    public Durable {

      fenced = Sets.of(fenced);
    }
  }

  private final Durable durable;
  private final @Nullable Proposal proposal;
  private final Roster roster;

  private Membership(Durable durable, @Nullable Proposal proposal, Roster roster) {
    this.durable = durable;
    this.proposal = proposal;
    this.roster = roster;
  }

  /** Returns the state of a node that knows the configured set alone, and holds nothing. */
  public static Membership first(ReplicaId self, ReplicaSet first) {
    return of(
        new Durable(
            self, first, EpochHistory.NONE, VersionVector.empty(), Ballot.NONE, null, Sets.NONE));
  }

  /**
   * Returns the state of a node that joins: it knows what its sponsor knows, and holds what it got
   * from there.
   */
  public static Membership joining(ReplicaId self, Membership sponsor, VersionVector held) {
    Durable known = sponsor.durable;
    return of(new Durable(self, known.first, known.history, held, Ballot.NONE, null, Sets.NONE));
  }

  /**
   * Returns the state of a node that begins a set of its own with what a backup has. All replicas
   * of the backup are retired at once, each where its log ends there. They stand in the first set,
   * with {@code self}, so that it is another set than theirs; and some name stands there twice,
   * which is how everybody knows for ever that it began so.
   *
   * @param former all replicas that the backup knows
   * @param held {origin → LSN}: what the backup has
   */
  public static Membership restored(
      ReplicaId self, Collection<ReplicaId> former, VersionVector held) {
    NavigableSet<ReplicaId> retired = Sets.with(former, held.entries().keySet());
    if (retired.stream().noneMatch(replica -> replica.name().equals(self.name()))) {
      retired = Sets.with(retired, List.of(ReplicaId.of(self.name())));
    }
    if (retired.contains(self)) {
      throw new IllegalArgumentException(
          self + " appears in the backup and would reuse sequence numbers; use a new incarnation");
    }
    ReplicaSet first = ReplicaSet.first(Sets.with(retired, List.of(self)));
    EpochChange change = new EpochChange(1, null, retired, held);
    return of(
        new Durable(
            self, first, EpochHistory.of(List.of(change)), held, Ballot.NONE, null, Sets.NONE));
  }

  /**
   * Restores the stored state. Give it {@link MembershipInput.Restarted} next.
   *
   * @throws IllegalArgumentException if the epochs have a gap
   */
  public static Membership of(Durable durable) {
    Roster roster = durable.history.start(durable.first);
    for (Decision decision : durable.history.decisions()) {
      roster = roster.after(decision);
    }
    return new Membership(durable, null, roster);
  }

  static Membership of(Durable durable, @Nullable Proposal proposal, Roster roster) {
    return new Membership(durable, proposal, roster);
  }

  /**
   * Returns the state of a suspended member's next incarnation, which inherits its vote and then
   * asks to be admitted. This instance must not be used again.
   *
   * @param held {origin → LSN} in the database of the successor
   */
  public Membership resumingAs(ReplicaId successor, VersionVector held) {
    return new Membership(
        new Durable(
            successor,
            durable.first,
            durable.history,
            held,
            durable.promised,
            durable.vote,
            durable.fenced),
        null,
        roster);
  }

  /**
   * Processes one input and returns the next state and its effects.
   *
   * @throws IllegalArgumentException if the shell says that it stored something of a fenced
   *     replica, or of a retired one past its cut-off
   */
  public Step<Membership, MembershipEffect> step(MembershipInput input) {
    MembershipTurn turn = new MembershipTurn(this);
    turn.take(input);
    return turn.end();
  }

  /**
   * Returns this state with a checkpoint in place of all but the last decisions. The bases that it
   * proposes then omit retired logs. All members must be able to read both.
   */
  public Membership keeping(int decisions) {
    return new Membership(
        new Durable(
            durable.self,
            durable.first,
            durable.history.keeping(decisions, durable.first),
            durable.held,
            durable.promised,
            durable.vote,
            durable.fenced),
        proposal,
        roster);
  }

  /** Returns the state to persist. */
  public Durable durable() {
    return durable;
  }

  @Nullable Proposal proposal() {
    return proposal;
  }

  /** Returns the current replica set. */
  public ReplicaSet set() {
    return roster.set();
  }

  /** Returns the current replica set with its suspended members. */
  public Roster roster() {
    return roster;
  }

  /** Returns whether this replica is a member that is not suspended. */
  public boolean isActive() {
    return roster.isActive(durable.self);
  }

  /** Returns the replica that must write a member's record; null if it was never admitted. */
  public @Nullable ReplicaId sponsorOf(ReplicaId joiner) {
    return roster.seat(joiner).sponsor();
  }

  /** Returns the last change that has admitted a member; null if there is none. */
  public @Nullable EpochChange admissionOf(ReplicaId joiner) {
    return roster.seat(joiner).admission();
  }

  /**
   * Returns where the log of a joiner's sponsor was first closed after the admission; null if it
   * has stayed open. The record is before that position or nowhere, even if the log is reopened.
   */
  public @Nullable Long sponsorEndOf(ReplicaId joiner) {
    return roster.seat(joiner).sponsorEnd();
  }

  /**
   * Returns whether the log of a joiner's sponsor was closed, and {@code held} has it up to there.
   * A join record that is missing then never arrives.
   */
  public boolean hasLostSponsor(ReplicaId joiner, VersionVector held) {
    ReplicaId sponsor = sponsorOf(joiner);
    Long end = sponsorEndOf(joiner);
    return sponsor != null && end != null && held.get(sponsor) >= end;
  }

  /** Returns the quorum that can decide the next epoch. */
  public Quorum quorum() {
    List<ReplicaId> joiners = roster.admittedAfter(set().epoch() - 1);
    return new Quorum(set(), joiners.isEmpty() ? null : joiners.get(0));
  }

  /** Returns the replicas with which this one exchanges nothing. */
  public NavigableSet<ReplicaId> fenced() {
    return durable.fenced;
  }

  /** Returns whether this replica coordinates a proposal at the moment. */
  public boolean isCoordinating() {
    return proposal != null;
  }

  /**
   * Returns a replica's retirement; null if it is not retired. The base covers that of the decided
   * change, which may no longer be kept.
   */
  public @Nullable EpochChange retirementOf(ReplicaId replica) {
    long epoch = roster.log(replica).retiredIn();
    if (epoch == 0) {
      return null;
    }
    Decision kept = durable.history.decisionOf(epoch);
    VersionVector base = kept == null ? roster.base() : roster.withRetired(kept.change().base());
    return new EpochChange(epoch, null, Sets.of(List.of(replica)), base);
  }

  /** Returns whether a replica of this name was retired, and no member has the name now. */
  public boolean isRetired(String name) {
    return roster.cutOffs().keySet().stream().anyMatch(replica -> replica.name().equals(name))
        && set().members().stream().noneMatch(member -> member.name().equals(name));
  }

  /**
   * Returns whether the shell may store an entry of a log: not of a fenced replica, nor past the
   * cut-off of a retired one.
   */
  public boolean mayStore(ReplicaId origin, long lsn) {
    return !durable.fenced.contains(origin)
        && lsn <= roster.cutOffs().getOrDefault(origin, Long.MAX_VALUE);
  }

  /**
   * Caps positions, {origin → LSN}, at what can ever arrive: a closed log ends at its cut-off, even
   * if it had reported later entries.
   */
  public VersionVector reachable(VersionVector entries) {
    if (roster.cutOffs().isEmpty()) {
      return entries;
    }
    SortedMap<ReplicaId, Long> reachable = new TreeMap<>(entries.entries());
    reachable.replaceAll(
        (origin, lsn) -> Math.min(lsn, roster.cutOffs().getOrDefault(origin, lsn)));
    reachable.values().removeIf(lsn -> lsn == 0);
    return VersionVector.of(reachable);
  }

  /**
   * Returns whether these entries, {origin → LSN}, belong to a history that was given up: the set
   * began with a backup, and they came after it. Nobody will ever have them, so whoever has seen
   * them has to begin anew.
   */
  public boolean isGivenUp(VersionVector entries) {
    if (!isRestored()) {
      return false;
    }
    long restorer =
        durable.first.members().stream()
            .filter(it -> !isOfBackup(it))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("a restored set has no restoring replica"))
            .incarnation();
    for (Map.Entry<ReplicaId, Long> entry : entries.entries().entrySet()) {
      ReplicaId origin = entry.getKey();
      boolean isLater =
          isOfBackup(origin)
              ? entry.getValue() > roster.cutOffs().getOrDefault(origin, 0L)
              // It had joined the former set after the backup.
              : origin.incarnation() < restorer && roster.log(origin).admittedIn() == 0;
      if (isLater) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the set began with a backup whose later events were left out on purpose. */
  public boolean isRolledBack() {
    return isRestored() && isOfBackup(ROLLED_BACK);
  }

  private boolean isOfBackup(ReplicaId replica) {
    return roster.log(replica).retiredIn() == 1;
  }

  /** See {@link #restored}. In any other first set each name stands once. */
  private boolean isRestored() {
    String last = "";
    for (ReplicaId member : set().epoch() == 0 ? Sets.NONE : durable.first.members()) {
      if (member.name().equals(last)) {
        return true;
      }
      last = member.name();
    }
    return false;
  }

  /**
   * Returns whether this replica holds all that belongs to the present epoch, and so takes part.
   */
  public boolean hasBase() {
    return durable.held.covers(roster.base());
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof Membership other
        && durable.equals(other.durable)
        && Objects.equals(proposal, other.proposal);
  }

  @Override
  public int hashCode() {
    return Objects.hash(durable, proposal);
  }

  @Override
  public String toString() {
    return set() + ", " + durable + (proposal == null ? "" : ", coordinates " + proposal);
  }
}
