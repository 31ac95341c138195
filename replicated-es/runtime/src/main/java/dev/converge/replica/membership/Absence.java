package dev.converge.replica.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.LifecycleInput;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.loss.UnconfirmedRows;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.Peers;
import dev.converge.replica.membership.state.ReplicaPhase;
import dev.converge.replica.membership.suspension.Handover;
import dev.converge.replica.membership.suspension.Reopening;
import dev.converge.replica.membership.suspension.Resumption;
import dev.converge.replica.membership.suspension.SuspensionConsent;
import dev.converge.replica.membership.suspension.WriteHold;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * A member's side of its own suspension: when it holds writes, and how it returns. Runs on the
 * loop.
 */
final class Absence implements Resumption.Listener {
  private static final Logger LOG = Loggers.of(Absence.class);

  private final MembershipContext context;
  private final Member member;
  private final Epochs epochs;
  private final LossCheck lossCheck;
  private final LogSummary summary;
  private final Member.Listener listener;
  private final Reopening reopening;
  private final Resumption resumption;
  private final WriteHold hold;
  private final UnconfirmedRows unconfirmed;
  private final ReplicaId journalId;
  private boolean isResuming;

  Absence(
      MembershipContext context,
      Member member,
      Peers peers,
      LogSummary summary,
      SuspensionConsent consent,
      boolean isResuming,
      Member.Listener listener) {
    this.context = context;
    this.member = member;
    this.epochs = member.epochs();
    this.lossCheck = member.lossCheck();
    this.summary = summary;
    this.isResuming = isResuming;
    this.listener = listener;
    this.journalId = Handover.journalIdOf(context.log);
    this.unconfirmed = new UnconfirmedRows(context);
    this.reopening = new Reopening(context, epochs, summary, this::reopeningChanged);
    this.resumption = new Resumption(context, epochs, summary, peers, reopening, this);
    this.hold =
        new WriteHold(context, epochs, !isResuming && consent.mayHaveSuspended(epochs.roster()));
  }

  void start() {
    unconfirmed.start();
    reopening.withdrawIfOvertaken();
  }

  /** Returns whether this is the successor of a suspended member, and lacks its join record. */
  boolean isResuming() {
    return isResuming;
  }

  /** Handles the news of this member's suspension. */
  void suspended() {
    LOG.atLevel(reopening.isLeaving() ? Level.INFO : Level.WARN)
        .log("{} is suspended, and returns once it reaches a majority", context.self());
    hold.suspended();
    resumption.reset();
  }

  /** Handles a peer's report of its epoch and its log positions. */
  void reported(ReplicaId from, long epoch, VersionVector held) {
    if (member.takesPart() && epoch == epochs.set().epoch()) {
      unconfirmed.confirmed(held.get(context.self()));
    }
    hold.reported(from, epoch);
    resumption.reported(from, epoch);
  }

  /** Advances the {@link Resumption}. */
  void resume() {
    ReplicaId self = context.self();
    JoinRecord record = summary.recordOf(self);
    if (member.isOver() || reopening.isLeaving() || member.outdated().holds()) {
      return;
    }
    if (epochs.roster().seatOf(self) == null
        && (!member.isWriting() || !epochs.membership().isRetired(self.name()))) {
      rejoin(); // it serves nothing, or is an outdated copy
    } else if (isResuming
        && epochs.isActive()
        && record != null
        && member.progress().applied().covers(record.holds())) {
      isResuming = false;
      member.lifecycle().take(new LifecycleInput.Joined(record));
    } else {
      resumption.tick();
    }
  }

  @Override
  public void rejoin() {
    Long cutOff = epochs.roster().cutOffs().get(context.self());
    if (!member.isOver()) {
      member.lifecycle().take(new LifecycleInput.Retired(cutOff == null ? 0 : cutOff));
    }
  }

  @Override
  public void handOver(ReplicaId successor, Handover.Way way, long recalledIn) {
    if (!member.isOver()) {
      member.stop();
      boolean isIntact = way != Handover.Way.COPY && lossCheck.isIntact();
      listener.handOver(new Handover(successor, way, isIntact ? journalId : successor, recalledIn));
    }
  }

  @Override
  public boolean mayHandOver() {
    return lossCheck.hasAllVotes() || member.lifecycle().awaited().isEmpty();
  }

  @Override
  public boolean mayHaveForked() {
    return unconfirmed.areBefore(epochs.roster().cutOffs().getOrDefault(context.self(), 0L));
  }

  @Override
  public boolean mayReopen() {
    return lossCheck.isIntact()
        && member.isWriting()
        && !lossCheck.wasBehind()
        && !reopening.isLeaving()
        && member.isRecovered()
        && context.log.held().get(context.self())
            == epochs.roster().cutOffs().getOrDefault(context.self(), -1L);
  }

  private void reopeningChanged() {
    if (!reopening.holdsWrites() && epochs.isActive()) {
      hold.end();
    }
    if (reopening.isRequested()) {
      context.run(this::resume);
    }
    member.settle();
    listener.changed();
  }

  Reopening reopening() {
    return reopening;
  }

  /** Returns whether a write now could become a tail, or precede the record of a reopening. */
  boolean holdsWrites() {
    return hold.isInEffect() || reopening.holdsWrites();
  }

  /** Returns the reason why a stop or a return refuses writes; null if neither does. */
  @Nullable String refusesWrites() {
    if (reopening.isLeaving()) {
      return "this node is stopping; use another node";
    }
    if (isResuming || reopening.holdsWrites()) {
      return "this replica is returning after a suspension: " + resumption.status();
    }
    if (member.isWriting() && hold.isInEffect()) {
      return "this replica is asking its peers whether it is suspended; retry in a few seconds";
    }
    return null;
  }

  /** Returns the phase of the return; null if this member is not absent. */
  @Nullable ReplicaPhase phase() {
    if (resumption.isCopying()) {
      return ReplicaPhase.COPYING;
    }
    if (reopening.holdsWrites() && !reopening.isLeaving()) {
      return ReplicaPhase.RETURNING;
    }
    if (epochs.roster().suspended().contains(context.self())) {
      return ReplicaPhase.SUSPENDED;
    }
    if (isResuming) {
      return ReplicaPhase.RETURNING;
    }
    return null;
  }

  Optional<String> note() {
    if (!epochs.isActive() && !isResuming && !reopening.holdsWrites()) {
      return Optional.of(
          "this replica is "
              + (epochs.set().contains(context.self()) ? "suspended" : "retired")
              + ", and serves only its local data: "
              + resumption.status());
    }
    return Optional.empty();
  }
}
