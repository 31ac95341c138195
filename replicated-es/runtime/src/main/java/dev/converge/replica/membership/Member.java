package dev.converge.replica.membership;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.membership.Change;
import dev.converge.engine.internal.membership.Decision;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.LifecycleInput;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.MembershipInput;
import dev.converge.engine.internal.membership.MembershipMessage;
import dev.converge.engine.internal.membership.ReplicaLifecycle;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.clock.ClockVote;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.NodeDescription;
import dev.converge.replica.membership.finality.Floors;
import dev.converge.replica.membership.finality.LogProgress;
import dev.converge.replica.membership.finality.Participant;
import dev.converge.replica.membership.frontier.Frontiers;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.frontier.PendingTails;
import dev.converge.replica.membership.join.Admissions;
import dev.converge.replica.membership.join.BaseFetch;
import dev.converge.replica.membership.loss.DiskCheck;
import dev.converge.replica.membership.loss.LogAudit;
import dev.converge.replica.membership.loss.LostEventRecovery;
import dev.converge.replica.membership.loss.Succession;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.LifecycleDriver;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.Peers;
import dev.converge.replica.membership.state.Proposals;
import dev.converge.replica.membership.state.ReplicaPhase;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.membership.suspension.AutoRetirement;
import dev.converge.replica.membership.suspension.Handover;
import dev.converge.replica.membership.suspension.Reopening;
import dev.converge.replica.membership.suspension.SuspensionConsent;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A member of a replica set. It connects the components that drive the engine's state machines. */
final class Member implements Epochs.Listener, LifecycleDriver.Listener, Participant {
  private static final Logger LOG = Loggers.of(Member.class);

  /** A listener for changes that concern other components. */
  interface Listener extends LogProgress.Listener {
    /** Signals that the set, the frontier, or whether writes are accepted may have changed. */
    void changed();

    /** Signals that a log has been closed after this row. */
    void closed(Dot end);

    /** Signals the end of this incarnation. */
    void over(long after);

    /** Signals that the database has lost commits, or must be assumed to have. */
    void lost(boolean isCertain);

    /** Signals that the successor takes over this incarnation's database. */
    void handOver(ReplicaId successor);

    /** Signals that this suspended member continues as its successor. */
    void handOver(Handover handover);
  }

  private final MembershipContext context;
  private final Peers peers;
  private final Listener listener;
  private final Epochs epochs;
  private final LifecycleDriver lifecycle;
  private final LogProgress progress;
  private final LossCheck lossCheck;
  private final Absence absence;
  private final Frontiers frontiers;
  private final Proposals proposals;
  private final AutoRetirement autoRetirement;
  private final AutoRetirement autoSuspension;
  private final AutoRetirement autoRelease;
  private final Reopening reopening;
  private final SuspensionConsent consent;
  private final LogSummary summary;
  private final Admissions admissions;
  private final Succession succession;
  private final Floors floors;
  private final LostEventRecovery recovery;
  private final BaseFetch base;
  private final OutdatedJournal outdated;
  private final EpochAudit epochAudit;
  private final MajorityWatch majority;
  private final @Nullable JoinRecord joins;

  private PendingTails tails;
  private boolean accepts;
  private boolean over;
  private long agedMillis;
  private long sampledMillis;

  /**
   * Creates a member from its stored state.
   *
   * @param disk the result of the check for lost commits
   * @param joins this replica's join record, if it starts from one
   * @param successor the successor that an earlier process has chosen
   */
  Member(
      MembershipContext context,
      Peers peers,
      Membership.Durable stored,
      LogSummary summary,
      DiskCheck.Finding disk,
      @Nullable JoinRecord joins,
      @Nullable ReplicaId successor,
      SuspensionConsent consent,
      LogAudit audit,
      List<ReplicaLog> formerLogs,
      Listener listener) {
    this.context = context;
    this.peers = peers;
    this.listener = listener;
    this.summary = summary;
    boolean isResuming = Handover.awaitsAdmission(context.log);
    this.joins = isResuming ? null : joins;
    this.epochs = new Epochs(context, stored, this);
    this.floors = new Floors(context, summary);
    this.progress = new LogProgress(context, epochs, summary, floors, listener);
    this.frontiers = progress.frontiers();
    TreeSet<ReplicaId> others = new TreeSet<>(epochs.set().members());
    others.removeIf(member -> member.name().equals(context.self().name()));
    this.lifecycle =
        new LifecycleDriver(
            context,
            joins != null || isResuming
                ? ReplicaLifecycle.Disk.EMPTY
                : disk == DiskCheck.Finding.SURE
                    ? ReplicaLifecycle.Disk.SURE
                    : ReplicaLifecycle.Disk.UNSURE,
            others,
            epochs.membership().fenced(),
            this);
    this.proposals =
        new Proposals(
            context,
            epochs,
            replica -> summary.recordOf(replica) != null || stored.first().contains(replica),
            peers::isAlive);
    this.autoRetirement =
        new AutoRetirement(
            AutoRetirement.Action.RETIRE,
            context,
            epochs,
            proposals,
            peers,
            progress,
            this::proposes);
    this.autoSuspension =
        new AutoRetirement(
            AutoRetirement.Action.SUSPEND,
            context,
            epochs,
            proposals,
            peers,
            progress,
            () -> proposes() && consent.isGiven(epochs.roster()));
    this.autoRelease =
        new AutoRetirement(
            AutoRetirement.Action.RELEASE,
            context,
            epochs,
            proposals,
            peers,
            progress,
            this::proposes);
    this.consent = consent;
    this.tails = PendingTails.of(epochs.membership(), summary);
    this.succession = new Succession(context, epochs, summary, peers::isAlive, successor);
    this.admissions = new Admissions(context, epochs, proposals, summary, peers::isAlive);
    this.outdated = new OutdatedJournal(context, this, audit);
    this.epochAudit = new EpochAudit(context, epochs);
    this.majority = new MajorityWatch(context, epochs, peers);
    this.lossCheck = new LossCheck(context, this, peers, succession, disk, isResuming, listener);
    this.absence = new Absence(context, this, peers, summary, consent, isResuming, listener);
    this.reopening = absence.reopening();
    this.recovery = new LostEventRecovery(context, formerLogs, epochs::membership, this::tails);
    this.base = new BaseFetch(context, epochs);
  }

  void start() {
    if (!lossCheck.start(absence.isResuming())) {
      return;
    }
    absence.start();
    lifecycle.start();
    if (joins != null) {
      lifecycle.take(new LifecycleInput.Joined(joins));
    }
    progress.start();
    epochs.offer(new MembershipInput.Restarted());
    peers.sendDescription(true);
    listener.changed();
  }

  /** Runs the periodic work. */
  void tick() {
    majority.tick(absence.mayHandOver());
    if (outdated.holds()) {
      outdated.tick();
      return;
    }
    reopening.advance();
    if (!epochs.isActive()
        || absence.isResuming()
        || (reopening.isAdmitted() && !lossCheck.isUnsure() && !lossCheck.hasAbandoned())) {
      succession.withdraw();
      absence.resume();
    } else if (!over && lossCheck.isSucceeded()) {
      return;
    }
    if (proposes() || lossCheck.isRetiringAbandoned()) {
      proposals.tick();
    }
    if (accepts) {
      sponsor();
    }
    autoSuspension.tick();
    autoRelease.tick();
    autoRetirement.tick();
    recover();
    ageIfDue();
    progress.refreshWatermark();
    if (lossCheck.isStuck()) {
      LOG.warn(
          "{} may lack data held by {}, whose database is lost; continuing as a new"
              + " incarnation",
          context.self(),
          lifecycle.awaited());
      over(LostEventRecovery.AS_RETIRED);
      return;
    }
    recovery.settle(frontiers.now().stable());
    listener.changed();
  }

  /** An admitted successor must be able to suspend a sponsor that fails before its record. */
  boolean proposes() {
    return epochs.isActive()
        && !reopening.isLeaving()
        && (accepts || (absence.isResuming() && !over));
  }

  @Override
  public boolean isReopening() {
    return reopening.isPreparing();
  }

  /**
   * Returns whether the others could suspend this member now, and it could reopen its log later.
   */
  boolean mayLeave() {
    return takesPart() && consent.isGiven(epochs.roster()) && autoSuspension.leavesMajority();
  }

  /** Handles a member's announcement that it is stopping. */
  void leaves(ReplicaId member) {
    autoSuspension.leaves(member);
  }

  /** Recovers the tails of former incarnations, and then tells the members. */
  private void recover() {
    if (accepts && !absence.holdsWrites()) {
      recovery.start();
      if (recovery.isDone() && epochs.isActive() && tails.areOwedBy(context.self())) {
        floors.declareRecovered();
      }
    }
  }

  /** Returns whether this member is admitted again, but has no record of that yet. */
  boolean lacksReopening() {
    return reopening.isAdmitted() && summary.lacksReopening(context.self(), epochs.roster());
  }

  /** Returns whether the set has no member of another name. */
  boolean isAlone() {
    return epochs.set().voters().size() == 1;
  }

  /** Advances what depends on the age of events, once per interval of the node's clock. */
  private void ageIfDue() {
    long now = context.clock.wallMillis().getAsLong();
    if (accepts
        && isIntervalAfter(agedMillis, now)
        && epochs.isActive()
        && refusesWrites() == null
        && reachesMajority()) {
      ClockVote vote = context.clock.vote();
      if (vote.isContested()) {
        // A sample deletes nothing. It is safe if it is dated no earlier than true time.
        if (vote.latest() <= now && isIntervalAfter(sampledMillis, now)) {
          sampledMillis = now;
          floors.sample(frontiers.now().stable());
        }
        return;
      }
      agedMillis = now;
      floors.tick(frontiers.now().stable());
      frontiers.tick(context.clock.now(), context.clock.trustedMillis(), progress.applied());
    }
  }

  private boolean isIntervalAfter(long last, long now) {
    return Math.abs(now - last) >= context.settings.floorInterval().toMillis();
  }

  /** Without a majority, a floor row would be a tail although nobody has written. */
  private boolean reachesMajority() {
    ReplicaId self = context.self();
    return context.settings.suspendAfter().isZero()
        || set()
            .isMajority(
                set().voters().stream()
                    .filter(it -> it.equals(self) || peers.isAlive(it))
                    .toList());
  }

  // Effects of the state machines

  @Override
  public void fenced(Collection<ReplicaId> replicas) {
    LOG.info("fenced the logs of {}: their suspension or retirement has been proposed", replicas);
    frontiers.fence(replicas);
    context.link.changed();
  }

  @Override
  public void began(Roster before, Roster after) {
    ReplicaSet set = after.set();
    List<ReplicaId> closed = after.closedSince(before);
    LOG.info("epoch {} begins with members {}", set.epoch(), set.members());
    if (closed.contains(context.self()) && set.contains(context.self())) {
      absence.suspended();
    } else if (closed.contains(context.self())) {
      LOG.warn(
          "{} was retired: the rows of its own log after {} will be recovered under"
              + " a new incarnation",
          context.self(),
          after.cutOffs().get(context.self()));
    }
    tails = PendingTails.of(epochs.membership(), summary);
    epochs
        .roster()
        .cutOffs()
        .forEach((log, end) -> {
          if (end > 0 && closed.contains(log)) {
            listener.closed(new Dot(log, end));
          }
        });
    frontiers.began(after, progress.applied());
    reopening.advance();
    proposals.began();
    lifecycle.gone(before.set().epoch(), epochs.roster());
    lifecycle.shareResponses(set);
    context.link.changed();
    settle();
    listener.changed();
    if (!epochs.isActive() || absence.isResuming()) {
      context.run(absence::resume);
    }
  }

  @Override
  public void sponsors(EpochChange change) {
    sponsor();
  }

  private void sponsor() {
    if (!reopening.holdsWrites()) {
      admissions.sponsor();
    }
  }

  @Override
  public void gaveUp(Change change, String reason) {
    LOG.info("proposal {} was abandoned for now: {}", change, reason);
    proposals.gaveUp();
  }

  @Override
  public void refused(Change change, String reason) {
    // A joiner repeats its request several times a second until an operator acts.
    if (!reason.equals(proposals.lastRefusal())) {
      LOG.warn("proposal {} was rejected: {}", change, reason);
    }
    proposals.refused(change, reason);
  }

  @Override
  public void diverged(ReplicaId peer, Decision here, Decision there) {
    // A joiner brings the decisions of its former incarnation, which it has given up.
    if (peers.isOfSameSet(peer)) {
      epochAudit.diverged(peer, here, there);
    }
  }

  @Override
  public boolean votes() {
    // The vote of a suspended member does not depend on its rows.
    return !over
        && !outdated.holds()
        && (lifecycle.isActive()
            || absence.isResuming()
            || (!epochs.isActive() && lossCheck.hasAllVotes()));
  }

  @Override
  public boolean takesPart() {
    return lifecycle.isActive() && epochs.isActive() && !over && !outdated.holds();
  }

  @Override
  public void acceptsWrites(boolean isActive) {
    boolean yes = lossCheck.activate(isActive && !outdated.holds());
    accepts = yes;
    progress.setActive(yes);
    if (yes) {
      succession.cancel();
      recover();
      sponsor();
    }
    listener.changed();
  }

  /** Stops or resumes the work that an {@link OutdatedJournal} must not do. */
  void outdatedChanged() {
    acceptsWrites(lifecycle.isActive());
    context.run(context.link::changed);
  }

  @Override
  public void over(long after) {
    stop();
    listener.over(after);
  }

  /** Stops accepting writes and taking part in decisions. */
  void stop() {
    over = true;
    accepts = false;
    progress.setActive(false);
  }

  // Committed rows and messages from peers

  void stored(List<LogRow> rows) {
    // Before these rows count: after a pause, what was stable until then is dated at once.
    ageIfDue();
    boolean marked = progress.stored(rows);
    if (marked) {
      tails = PendingTails.of(epochs.membership(), summary);
      reopening.advance();
    }
    lifecycle.stored();
    settle();
    if (marked && absence.isResuming()) {
      absence.resume();
    }
    if (marked) {
      progress.storeSummary();
      context.link.changed();
    }
  }

  /** Handles a completed handshake with a peer. */
  void met(
      ReplicaId replica,
      long epoch,
      VersionVector held,
      Map<ReplicaId, Promise> peerWatermarks,
      long ownLsn,
      long sameUpTo,
      NodeDescription description) {
    boolean isOther =
        description.state() == NodeDescription.State.FORMED && !peers.isOfSameSet(replica);
    if (isOther || over) {
      return;
    }
    autoSuspension.stays(replica);
    if (absence.isResuming() && ownLsn > 0) {
      LOG.warn("{} has already run; this database is an outdated copy", context.self());
      over(LostEventRecovery.AS_RETIRED);
      return;
    }
    lossCheck.met(replica, held, peerWatermarks, ownLsn, sameUpTo);
    if (!over && peers.isOfSameSet(replica)) {
      progressReported(replica, epoch, held, peerWatermarks);
      epochAudit.met(replica);
    }
  }

  void progressReported(
      ReplicaId from, long epoch, VersionVector held, Map<ReplicaId, Promise> peerWatermarks) {
    succession.progressReported(held, peerWatermarks.keySet());
    majority.reported(from, held);
    epochAudit.reported(from, epoch);
    epochs.meet(from, epoch);
    if (over) {
      return;
    }
    absence.reported(from, epoch, held);
    progress.reported(from, epoch, held, peerWatermarks);
    base.fetch(from, held);
    settle();
  }

  void came(ReplicaId from, MembershipMessage message) {
    if (message instanceof MembershipMessage.Prepare) {
      proposals.makeRoom();
    }
    epochs.offer(new MembershipInput.Came(from, message));
  }

  void settle() {
    progress.refreshWatermark();
    listener.settle();
  }

  // Queries

  boolean mayStore(ReplicaId origin, long lsn) {
    if (outdated.holds()) {
      return false;
    }
    return origin.equals(context.self())
        ? lifecycle.mayStoreOwn(lsn)
        : !over && frontiers.isKnown(origin) && epochs.mayStore(origin, lsn);
  }

  void waits(LogRow row) {
    if (lifecycle.phase() == ReplicaLifecycle.Phase.FETCHING) {
      // Deferred, because the link is still processing the received rows.
      context.run(() -> lifecycle.waits(row));
    }
  }

  boolean tells(ReplicaId peer) {
    return epochs.tells(peer);
  }

  boolean pushesTo(ReplicaId peer, long epoch, VersionVector held) {
    return epochs.pushesTo(peer, epoch, held);
  }

  @Override
  public ReplicaSet set() {
    return epochs.set();
  }

  Membership membership() {
    return epochs.membership();
  }

  TreeSet<ReplicaId> first() {
    return new TreeSet<>(epochs.membership().durable().first().members());
  }

  VersionVector safe() {
    return frontiers.safe();
  }

  Frontier frontier() {
    return frontiers.now();
  }

  VersionVector ownFloor() {
    return floors.own();
  }

  byte[] stableHistory() {
    return floors.history();
  }

  @Override
  public LogProgress progress() {
    return progress;
  }

  EpochAudit epochAudit() {
    return epochAudit;
  }

  OutdatedJournal outdated() {
    return outdated;
  }

  LossCheck lossCheck() {
    return lossCheck;
  }

  Reopening reopening() {
    return reopening;
  }

  boolean isOver() {
    return over;
  }

  /** Returns whether the tails of former incarnations are recovered, or have an alarm. */
  boolean isRecovered() {
    return recovery.isDone();
  }

  @Override
  public Epochs epochs() {
    return epochs;
  }

  Admissions admissions() {
    return admissions;
  }

  Proposals proposals() {
    return proposals;
  }

  /** Returns the members that this one agrees to suspend, release or retire now. */
  Set<ReplicaId> overdue(AutoRetirement.Action action) {
    return switch (action) {
      case RETIRE -> autoRetirement.overdue();
      case SUSPEND -> autoSuspension.overdue();
      case RELEASE -> autoRelease.overdue();
    };
  }

  /** Handles the request of a suspended member's successor. */
  void askedToResume(ReplicaId successor, long epoch) {
    if (accepts) {
      admissions.resume(successor, epoch, progress.applied());
    }
  }

  /** Handles a member's request to reopen its log. */
  void askedToReopen(ReplicaId member, long epoch) {
    if (accepts && !reopening.isLeaving()) {
      admissions.reopen(member, epoch, progress.applied());
    }
  }

  PendingTails tails() {
    return tails;
  }

  /** Returns the phase for {@link ReplicasStatus}. */
  ReplicaPhase phase() {
    ReplicaPhase absent = outdated.holds() ? ReplicaPhase.CHECKING : absence.phase();
    if (absent != null) {
      return absent;
    }
    return accepts && !recovery.isDone()
        ? ReplicaPhase.RECOVERING
        : ReplicaPhase.of(lifecycle.phase());
  }

  LifecycleDriver lifecycle() {
    return lifecycle;
  }

  Frontiers frontiers() {
    return frontiers;
  }

  List<String> notes() {
    List<String> all = new ArrayList<>(epochAudit.notes(takesPart()));
    majority.note().ifPresent(all::add);
    all.addAll(recovery.alarms());
    absence.note().ifPresent(all::add);
    return all;
  }

  /** Returns whether the own log may grow, if only by recovered events. */
  boolean isWriting() {
    return accepts;
  }

  /** Returns the reason why writes are refused; null if they are accepted. */
  @Nullable String refusesWrites() {
    String absent = outdated.holds() ? outdated.refusesWrites() : absence.refusesWrites();
    if (absent != null) {
      return absent;
    }
    if (accepts && !recovery.isDone()) {
      return "this replica is recovering the writes of its former incarnation: "
          + recovery.progress();
    }
    return accepts ? null : lossCheck.waitsFor();
  }
}
