package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.MembershipMessage.Accept;
import dev.converge.engine.internal.membership.MembershipMessage.Accepted;
import dev.converge.engine.internal.membership.MembershipMessage.Decided;
import dev.converge.engine.internal.membership.MembershipMessage.InEpoch;
import dev.converge.engine.internal.membership.MembershipMessage.Overtaken;
import dev.converge.engine.internal.membership.MembershipMessage.Prepare;
import dev.converge.engine.internal.membership.MembershipMessage.Prepared;
import dev.converge.engine.internal.membership.MembershipMessage.Vote;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/** One step of {@link Membership}, on a mutable copy of its state. */
final class MembershipTurn {
  private final ReplicaId self;
  private final ReplicaSet first;
  private final Membership before;
  private final List<MembershipEffect> effects = new ArrayList<>();
  private EpochHistory history;
  private Roster roster;
  private ReplicaSet set;
  private VersionVector held;
  private Ballot promised;
  private @Nullable Vote vote;
  private NavigableSet<ReplicaId> fenced;
  private @Nullable Proposal proposal;

  MembershipTurn(Membership state) {
    Membership.Durable durable = state.durable();
    this.before = state;
    this.self = durable.self();
    this.first = durable.first();
    this.history = durable.history();
    this.roster = state.roster();
    this.set = state.set();
    this.held = durable.held();
    this.promised = durable.promised();
    this.vote = durable.vote();
    this.fenced = durable.fenced();
    this.proposal = state.proposal();
  }

  Step<Membership, MembershipEffect> end() {
    Membership.Durable after =
        new Membership.Durable(self, first, history, held, promised, vote, fenced);
    return Step.of(Membership.of(after, proposal, roster), effects);
  }

  void take(MembershipInput input) {
    if (input instanceof MembershipInput.Propose propose) {
      propose(propose.change());
    } else if (input instanceof MembershipInput.Stored stored) {
      stored(stored.held());
    } else if (input instanceof MembershipInput.Came came) {
      came(came.from(), came.message());
    } else if (input instanceof MembershipInput.Retry) {
      retry();
    } else if (input instanceof MembershipInput.Restarted) {
      proposal = null;
      sendAll(set.members(), new InEpoch(set.epoch()));
    }
  }

  private void stored(VersionVector more) {
    more.forEach((origin, lsn) -> {
      if (before.isActive() && lsn > held.get(origin) && !before.mayStore(origin, lsn)) {
        throw new IllegalArgumentException(
            "entry " + lsn + " of " + origin + " was stored, but its log is closed at " + held);
      }
    });
    held = held.merge(more);
  }

  private void propose(Change change) {
    String fault = fault(change);
    if (fault != null) {
      effects.add(new MembershipEffect.Refused(change, fault));
      return;
    }
    giveUp("another proposal replaced it");
    promised = promised.next(self);
    proposal = Proposal.of(promised, change);
    fence(roster.closedBy(change));
    prepare(proposal);
    answered(self, new Prepared(set.epoch(), promised, held, vote));
  }

  private @Nullable String fault(Change change) {
    NavigableSet<ReplicaId> stay = roster.remaining(change);
    Admission admission = change.admission();
    if (!set.contains(self)) {
      return self + " is not a member";
    }
    if (!before.isActive()) {
      return self + " is suspended; send the request to another node";
    }
    // A successor that is retired before it has started leaves the vote with its database.
    if (!set.isVoter(self)
        && !(change.force() && change.retired().contains(set.members().higher(self)))) {
      return self + " has a successor";
    }
    if (!before.hasBase() && !(change.force() && lacksOnlyRowsOf(roster.closedBy(change)))) {
      return self + " has not yet received all events of epoch " + set.epoch();
    }
    if (!stay.contains(self)) {
      return "a replica cannot retire itself; send the request to another node";
    }
    if (!set.members().containsAll(change.retired())) {
      return "not all of " + change.retired() + " are members: " + set.members();
    }
    if (!change.suspended().isEmpty()
        && !(set.voters().containsAll(change.suspended()) && set.isMajority(stay))) {
      return "suspending " + change.suspended() + " would not leave a majority of " + set.members();
    }
    if (!roster.suspended().containsAll(change.released())) {
      return "not all of " + change.released() + " are suspended";
    }
    if (!change.recalled().stream().allMatch(roster::isReleased)) {
      return "not all of " + change.recalled() + " are released";
    }
    if (admission != null && roster.wasReleased(admission.joiner())) {
      return admission.joiner() + " was released, and must return as a new incarnation";
    }
    if (admission != null
        && !needsSponsor(admission.joiner())
        && !(roster.suspended().contains(admission.joiner())
            && change.equals(Change.reopen(admission.joiner(), admission.sponsor())))
        && (set.contains(admission.joiner()) || roster.isRetired(admission.joiner()))) {
      return admission.joiner() + " is or was a member; a replica must join with a new incarnation";
    }
    if (admission != null && !stay.contains(admission.sponsor())) {
      return "the sponsor " + admission.sponsor() + " would not be a member after the change";
    }
    if (!change.force() && !roster.closedBy(change).isEmpty() && !before.quorum().isAmong(stay)) {
      return "the remaining members "
          + stay
          + " are not a majority of "
          + set.members()
          + "; the change requires force, which is unsafe if any of the others is still running";
    }
    return null;
  }

  private boolean lacksOnlyRowsOf(NavigableSet<ReplicaId> origins) {
    return roster.base().entries().entrySet().stream()
        .allMatch(
            end -> origins.contains(end.getKey()) || held.get(end.getKey()) >= end.getValue());
  }

  /** A member may be admitted again if its join record, which only the shell sees, is cut off. */
  private boolean needsSponsor(ReplicaId joiner) {
    return roster.isActive(joiner) && before.hasLostSponsor(joiner, held);
  }

  private void prepare(Proposal open) {
    NavigableSet<ReplicaId> closed = roster.closedBy(open.change());
    sendAll(
        Sets.without(set.members(), Sets.with(closed, open.answers().keySet())),
        new Prepare(set.epoch(), open.ballot(), closed));
  }

  private void fence(NavigableSet<ReplicaId> replicas) {
    NavigableSet<ReplicaId> more = Sets.with(fenced, replicas);
    if (!more.equals(fenced)) {
      fenced = more;
      effects.add(new MembershipEffect.Fence(more));
    }
  }

  private void came(ReplicaId from, MembershipMessage message) {
    ReplicaId voter = roster.seatOf(from);
    if (message instanceof Prepare prepare) {
      if (takesPart(from, prepare.epoch()) && isInTime(from, prepare.ballot())) {
        prepared(from, prepare);
      }
    } else if (message instanceof Accept accept) {
      if (takesPart(from, accept.epoch()) && isInTime(from, accept.ballot())) {
        promised = accept.ballot();
        vote = new Vote(accept.ballot(), accept.decision());
        send(from, new Accepted(set.epoch(), promised));
      }
    } else if (message instanceof Prepared prepared) {
      if (voter != null && isForProposal(prepared.epoch(), prepared.ballot())) {
        answered(voter, prepared);
      }
    } else if (message instanceof Accepted accepted) {
      if (voter != null && isForProposal(accepted.epoch(), accepted.ballot())) {
        voted(voter);
      }
    } else if (message instanceof Overtaken overtaken) {
      if (overtaken.epoch() == set.epoch() && overtaken.promised().compareTo(promised) > 0) {
        promised = overtaken.promised();
        giveUp("superseded by ballot " + overtaken.promised());
      }
    } else if (message instanceof Decided decided) {
      decided(from, decided.history());
    } else if (message instanceof InEpoch there) {
      tellWhatIsDecided(from, there.epoch());
    }
  }

  /** Returns whether this node has a say in what comes after the epoch. */
  private boolean takesPart(ReplicaId from, long epoch) {
    if (epoch < set.epoch()) {
      tellWhatIsDecided(from, epoch);
    } else if (epoch > set.epoch()) {
      send(from, new InEpoch(set.epoch()));
    }
    ReplicaId seat = roster.seatOf(self);
    return epoch == set.epoch()
        && seat != null
        && set.isVoter(seat)
        && set.contains(from)
        && (!before.isActive() || before.hasBase());
  }

  private boolean isInTime(ReplicaId from, Ballot ballot) {
    if (ballot.compareTo(promised) < 0) {
      send(from, new Overtaken(set.epoch(), promised));
      return false;
    }
    return true;
  }

  private boolean isForProposal(long epoch, Ballot ballot) {
    return proposal != null && epoch == set.epoch() && ballot.equals(proposal.ballot());
  }

  private void prepared(ReplicaId from, Prepare prepare) {
    if (prepare.retired().contains(self)) {
      return;
    }
    if (prepare.ballot().compareTo(promised) > 0) {
      giveUp("superseded by ballot " + prepare.ballot());
    }
    promised = prepare.ballot();
    if (before.isActive()) {
      fence(prepare.retired());
    }
    // A suspended member may hold rows beyond a cut-off, which must not enter a base.
    VersionVector offered = before.isActive() ? held : VersionVector.empty();
    send(from, new Prepared(set.epoch(), promised, offered, vote));
  }

  private void answered(ReplicaId from, Prepared answer) {
    if (proposal == null || proposal.value() != null) {
      return;
    }
    Proposal open = proposal.withAnswer(from, answer);
    Decision value = open.choice(before.quorum(), roster, history.checkpoint() != null);
    proposal = open;
    if (value != null && promised.equals(open.ballot())) {
      proposal = open.withValue(value);
      vote = new Vote(promised, value);
      sendAll(set.members(), new Accept(set.epoch(), promised, value));
      voted(self);
    }
  }

  private void voted(ReplicaId from) {
    if (proposal == null || proposal.value() == null) {
      return;
    }
    proposal = proposal.withVote(from);
    Decision value = proposal.value();
    if (value != null && proposal.isDecided(before.quorum(), roster)) {
      if (value.equals(Decision.of(value.epoch(), proposal.change(), value.change().base()))) {
        proposal = null;
      }
      NavigableSet<ReplicaId> old = set.members();
      begin(value);
      sendAll(Sets.with(old, set.members()), new Decided(new EpochHistory(null, List.of(value))));
    }
  }

  private void decided(ReplicaId from, EpochHistory news) {
    RosterState checkpoint = news.checkpoint();
    if (checkpoint != null && checkpoint.epoch() > set.epoch()) {
      enter(Roster.of(checkpoint), new EpochHistory(checkpoint, List.of()));
      effects.add(new MembershipEffect.Skipped(roster));
    }
    for (Decision decision : news.decisions()) {
      Decision here = history.decisionOf(decision.epoch());
      if (decision.epoch() == set.epoch() + 1) {
        begin(decision);
      } else if (decision.epoch() > set.epoch()) {
        send(from, new InEpoch(set.epoch()));
        return;
      } else if (here != null && !here.equals(decision)) {
        effects.add(new MembershipEffect.Diverged(from, here, decision));
        return;
      }
    }
  }

  private void enter(Roster next, EpochHistory known) {
    giveUp("epoch " + next.set().epoch() + " began with a different change");
    roster = next;
    set = next.set();
    history = known;
    promised = Ballot.NONE;
    vote = null;
    fenced = Sets.NONE;
  }

  private void begin(Decision decision) {
    EpochChange change = decision.change();
    enter(roster.after(decision), history.with(decision));
    effects.add(new MembershipEffect.Began(roster, change));
    Admission admission = change.admission();
    if (admission != null && admission.sponsor().equals(self)) {
      effects.add(new MembershipEffect.Sponsor(change));
    }
    if (change.retired().contains(self)) {
      effects.add(new MembershipEffect.Retired(change.cutOff(self)));
    }
  }

  private void giveUp(String reason) {
    if (proposal != null) {
      effects.add(new MembershipEffect.GaveUp(proposal.change(), reason));
      proposal = null;
    }
  }

  private void retry() {
    if (proposal == null) {
      return;
    }
    Decision value = proposal.value();
    if (value == null) {
      prepare(proposal);
    } else {
      sendAll(
          Sets.without(set.members(), proposal.votes()),
          new Accept(set.epoch(), proposal.ballot(), value));
    }
  }

  private void tellWhatIsDecided(ReplicaId to, long epoch) {
    if (epoch < set.epoch()) {
      send(to, new Decided(history.since(epoch)));
    }
  }

  private void sendAll(Collection<ReplicaId> to, MembershipMessage message) {
    to.forEach(replica -> send(replica, message));
  }

  private void send(ReplicaId to, MembershipMessage message) {
    if (!to.equals(self)) {
      effects.add(new MembershipEffect.Send(to, message));
    }
  }
}
