package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A coordinator's open attempt. It is not durable: after a crash, the next coordinator that finds
 * votes for it completes it.
 *
 * @param change the requested change
 * @param answers the responses to Prepare so far, by member
 * @param value the change to vote on, once enough members have responded
 * @param votes the members that have voted for it so far
 */
record Proposal(
    Ballot ballot,
    Change change,
    NavigableMap<ReplicaId, MembershipMessage.Prepared> answers,
    @Nullable Decision value,
    NavigableSet<ReplicaId> votes) {

  static Proposal of(Ballot ballot, Change change) {
    return new Proposal(
        ballot, change, Collections.unmodifiableNavigableMap(new TreeMap<>()), null, Sets.NONE);
  }

  Proposal withAnswer(ReplicaId from, MembershipMessage.Prepared answer) {
    TreeMap<ReplicaId, MembershipMessage.Prepared> more = new TreeMap<>(answers);
    more.putIfAbsent(from, answer);
    return new Proposal(ballot, change, Collections.unmodifiableNavigableMap(more), value, votes);
  }

  Proposal withValue(Decision chosen) {
    return new Proposal(ballot, change, answers, chosen, votes);
  }

  Proposal withVote(ReplicaId from) {
    return new Proposal(ballot, change, answers, value, Sets.with(votes, List.of(from)));
  }

  /** Returns the change to vote for, or null if too few members have answered. */
  @Nullable Decision choice(Quorum quorum, Roster roster, boolean omitsRetired) {
    boolean allWhoStay = answers.keySet().containsAll(roster.remaining(change));
    boolean enough = change.force() ? allWhoStay : quorum.isAmong(answers.keySet());
    MembershipMessage.Vote latest = null;
    VersionVector base = VersionVector.empty();
    for (MembershipMessage.Prepared answer : answers.values()) {
      MembershipMessage.Vote vote = answer.vote();
      if (vote != null && (latest == null || vote.ballot().compareTo(latest.ballot()) > 0)) {
        latest = vote;
      }
      base = base.merge(answer.held());
    }
    if (enough && latest != null) {
      // It may have been decided already.
      return latest.decision();
    }
    return enough && (allWhoStay || roster.closedBy(change).isEmpty())
        ? Decision.of(
            roster.set().epoch() + 1, change, omitsRetired ? roster.withoutRetired(base) : base)
        : null;
  }

  /** Returns whether the proposal has enough votes. */
  boolean isDecided(Quorum quorum, Roster roster) {
    return change.force() ? votes.containsAll(roster.remaining(change)) : quorum.isAmong(votes);
  }
}
