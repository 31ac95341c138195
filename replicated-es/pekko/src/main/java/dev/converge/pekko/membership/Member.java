package dev.converge.pekko.membership;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.frontier.Promise;
import dev.converge.engine.membership.Change;
import dev.converge.engine.membership.EpochChange;
import dev.converge.engine.membership.JoinRecord;
import dev.converge.engine.membership.LifecycleInput;
import dev.converge.engine.membership.Membership;
import dev.converge.engine.membership.MembershipInput;
import dev.converge.engine.membership.MembershipMessage;
import dev.converge.engine.membership.ReplicaLifecycle;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.engine.membership.Roster;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.membership.codec.NodeDescription;
import dev.converge.pekko.membership.frontier.Frontiers;
import dev.converge.pekko.membership.frontier.LogSummary;
import dev.converge.pekko.membership.frontier.OpenEvents;
import dev.converge.pekko.membership.frontier.PendingTails;
import dev.converge.pekko.membership.frontier.RelayedWatermarks;
import dev.converge.pekko.replication.ReplicaState.Frontier;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** A member of a replica set. It connects the components that drive the engine's state machines. */
final class Member
    implements Epochs.Listener, LifecycleDriver.Listener, Resumption.Listener, AutoRetirement.View {
  private static final Logger LOG = LoggerFactory.getLogger(Member.class);

  /** A listener for changes that concern other components. */
  interface Listener {
    /** Signals that the set, the frontier, or whether writes are accepted may have changed. */
    void changed();

    /** Returns the final time that the entities know. */
    HybridTimestamp finalTime();

    /** Rechecks the waits for held or safe positions. */
    void settle();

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
  private final MembershipRecords markRows;
  private final Epochs epochs;
  private final LifecycleDriver lifecycle;
  private final Frontiers frontiers;
  private final Proposals proposals;
  private final AutoRetirement autoRetirement;
  private final AutoRetirement autoSuspension;
  private final Resumption resumption;
  private final Reopening reopening;
  private final SuspensionConsent consent;
  private final WriteHold hold;
  private final LogSummary summary;
  private final ReplicaId journalId;
  private final Admissions admissions;
  private final Succession succession;
  private final WatermarkPublisher watermarks;
  private final Floors floors;
  private final LostEventRecovery recovery;
  private final RelayedWatermarks relayed = new RelayedWatermarks();
  private final UnconfirmedRows unconfirmed;
  private final BaseFetch base;
  private final List<String> notes = new ArrayList<>();
  private final @Nullable JoinRecord joins;

  /** {origin → LSN}: the rows whose meaning is known here; the journal may be ahead. */
  private VersionVector applied;

  private HybridTimestamp latest = HybridTimestamp.ZERO;
  private HybridTimestamp wanted = HybridTimestamp.ZERO;
  private final OpenEvents openEvents = new OpenEvents();
  private Promise ownWatermark;
  private PendingTails tails;
  private boolean accepts;
  private boolean over;
  private long agedMillis;

  /** True for the successor of a suspended member, until it has its join record. */
  private boolean isResuming;

  /** True from a start after a machine crash until writes are accepted. */
  private boolean isUnsure;

  /** True if the own log must not grow, because clients or peers may know a longer one. */
  private boolean needsSuccessor;

  /** The members that an operator has told this replica not to wait for. */
  private Set<ReplicaId> abandoned = Set.of();

  /** True once a peer has had more of the own log than this database. */
  private boolean wasBehind;

  private final DiskCheck.Finding disk;

  /** Null if the database is known to have all that it had. */
  private final @Nullable OldCopy oldCopy;

  /**
   * Creates a member from its stored state.
   *
   * @param disk the result of the check for lost commits
   * @param joins this replica's join record, if it starts from one
   * @param successor the successor that an earlier process has chosen
   * @param formatVersion the current {@link ClusterFormatVersion}
   */
  Member(
      MembershipContext context,
      Peers peers,
      Membership.Durable stored,
      LogSummary summary,
      DiskCheck.Finding disk,
      @Nullable JoinRecord joins,
      @Nullable ReplicaId successor,
      FormatVersionTracker formatVersion,
      SuspensionConsent consent,
      List<ReplicaLog> formerLogs,
      Listener listener) {
    this.context = context;
    this.peers = peers;
    this.listener = listener;
    this.summary = summary;
    this.journalId = Handover.journalIdOf(context.log);
    this.isResuming = Handover.awaitsAdmission(context.log);
    this.joins = isResuming ? null : joins;
    this.isUnsure = disk == DiskCheck.Finding.UNSURE && !isResuming;
    this.disk = disk;
    this.oldCopy =
        disk.compareTo(DiskCheck.Finding.OLDER) >= 0
            ? new OldCopy(context, this::stays, () -> over(LostEventRecovery.AS_RETIRED))
            : null;
    this.epochs = new Epochs(context, stored, this);
    this.applied = context.log.held();
    this.ownWatermark = context.log.promise();
    this.frontiers = new Frontiers(epochs.membership(), summary, applied, ownWatermark);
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
            AutoRetirement.Action.RETIRE, context, epochs, proposals, peers, this, () -> true);
    this.autoSuspension =
        new AutoRetirement(
            AutoRetirement.Action.SUSPEND,
            context,
            epochs,
            proposals,
            peers,
            this,
            () -> consent.isGiven(epochs.roster()));
    this.consent = consent;
    this.reopening = new Reopening(context, epochs, summary, this::reopeningChanged);
    this.resumption = new Resumption(context, epochs, summary, peers, reopening, this);
    this.hold =
        new WriteHold(context, epochs, !isResuming && consent.mayHaveSuspended(epochs.roster()));
    this.tails = PendingTails.of(epochs.membership(), summary);
    this.succession =
        new Succession(context, epochs, summary, peers::isAlive, formatVersion, successor);
    this.admissions = new Admissions(context, epochs, proposals, summary, peers::isAlive);
    this.watermarks = new WatermarkPublisher(context, this::refreshWatermark);
    this.floors = new Floors(context, summary);
    this.recovery = new LostEventRecovery(context, formerLogs, epochs::membership);
    this.unconfirmed = new UnconfirmedRows(context);
    this.base = new BaseFetch(context, epochs);
    this.markRows = new MembershipRecords(context, summary, epochs, frontiers);
  }

  void start() {
    if (isResuming && oldCopy != null) {
      // The lost commits may include a vote, or this incarnation's first rows.
      lost(disk == DiskCheck.Finding.LOST);
      over(LostEventRecovery.AS_RETIRED);
      return;
    }
    if (disk.compareTo(DiskCheck.Finding.CRASHED) >= 0 || (oldCopy != null && isAlone())) {
      lost(disk == DiskCheck.Finding.LOST);
    }
    unconfirmed.start();
    lifecycle.start();
    if (joins != null) {
      lifecycle.take(new LifecycleInput.Joined(joins));
    }
    // The journal may have events later than the newest watermark; one new watermark covers them.
    watermarks.stored(context.clock.now());
    epochs.offer(new MembershipInput.Restarted());
    peers.sendDescription(true);
    listener.changed();
  }

  /** Runs the periodic work. */
  void tick() {
    reopening.advance();
    if (!epochs.isActive() || isResuming || (reopening.isAdmitted() && !isUnsure)) {
      succession.withdraw();
      resume();
    } else if (!over && isSucceeded()) {
      return;
    }
    if (proposes() || isRetiringAbandoned()) {
      proposals.tick();
    }
    if (accepts) {
      sponsor();
    }
    autoSuspension.tick();
    autoRetirement.tick();
    recover();
    ageIfDue();
    refreshWatermark();
    if (isStuck()) {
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
  @Override
  public boolean proposes() {
    return epochs.isActive() && !reopening.isLeaving() && (accepts || (isResuming && !over));
  }

  @Override
  public Promise progressOf(ReplicaId member) {
    Promise watermark = relayed.relayable().get(member);
    return new Promise(
        applied.get(member), watermark == null ? HybridTimestamp.ZERO : watermark.time());
  }

  @Override
  public HybridTimestamp needed() {
    return latest.max(wanted);
  }

  /** Advances the {@link Resumption}. */
  private void resume() {
    ReplicaId self = context.self();
    JoinRecord record = summary.recordOf(self);
    if (over || reopening.isLeaving()) {
      return;
    }
    if (epochs.roster().seatOf(self) == null
        && (!accepts || !epochs.membership().isRetired(self.name()))) {
      rejoin(); // it serves nothing, or is an outdated copy
    } else if (isResuming
        && epochs.isActive()
        && record != null
        && applied.covers(record.holds())) {
      isResuming = false;
      lifecycle.take(new LifecycleInput.Joined(record));
    } else {
      resumption.tick();
    }
  }

  @Override
  public void rejoin() {
    Long cutOff = epochs.roster().cutOffs().get(context.self());
    if (!over) {
      lifecycle.take(new LifecycleInput.Retired(cutOff == null ? 0 : cutOff));
    }
  }

  @Override
  public void handOver(ReplicaId successor, boolean isToCopy) {
    if (!over) {
      stop();
      boolean isIntact = !isToCopy && disk == DiskCheck.Finding.SURE;
      listener.handOver(new Handover(successor, isToCopy, isIntact ? journalId : successor));
    }
  }

  @Override
  public boolean mayHandOver() {
    return oldCopy == null || lifecycle.awaited().isEmpty();
  }

  @Override
  public boolean mayHaveForked() {
    return unconfirmed.areBefore(epochs.roster().cutOffs().getOrDefault(context.self(), 0L));
  }

  @Override
  public boolean mayReopen() {
    return consent.allowsReopening(epochs.roster())
        && disk == DiskCheck.Finding.SURE
        && accepts
        && !wasBehind
        && !reopening.isLeaving()
        && recovery.isDone()
        && context.log.held().get(context.self())
            == epochs.roster().cutOffs().getOrDefault(context.self(), -1L);
  }

  @Override
  public boolean isReopening() {
    return reopening.isPreparing();
  }

  private void reopeningChanged() {
    if (!reopening.holdsWrites() && epochs.isActive()) {
      hold.end();
    }
    if (reopening.isRequested()) {
      context.run(this::resume);
    }
    settle();
    listener.changed();
  }

  /**
   * Returns whether the others could suspend this member now, and it could reopen its log later.
   */
  boolean mayLeave() {
    return takesPart()
        && consent.isGiven(epochs.roster())
        && consent.allowsReopening(epochs.roster())
        && autoSuspension.leavesMajority();
  }

  /** Handles a member's announcement that it is stopping. */
  void leaves(ReplicaId member) {
    autoSuspension.leaves(member);
  }

  Reopening reopening() {
    return reopening;
  }

  /** Recovers the tails of former incarnations, and then tells the members. */
  private void recover() {
    if (accepts && !hold.isInEffect() && !reopening.holdsWrites()) {
      recovery.start();
      if (recovery.isDone() && epochs.isActive() && tails.areOwedBy(context.self())) {
        floors.declareRecovered();
      }
    }
  }

  /** Advances the {@link Succession}; returns whether it has ended this incarnation. */
  private boolean isSucceeded() {
    ReplicaId successor = succession.admitted();
    if (successor != null) {
      stop();
      listener.handOver(successor);
    } else if (succession.isOldCopy()) {
      LOG.warn(
          "{} was continued on another database; this database is an outdated copy",
          context.self());
      over(LostEventRecovery.AS_RETIRED);
    } else if (awaitsSuccessor()) {
      if (!isRetiringAbandoned() && !succession.insist(abandoned.isEmpty() && !isAlone())) {
        LOG.warn("{} keeps its incarnation, because no member can admit another", context.self());
        needsSuccessor = false;
        acceptsWrites(true);
      }
    } else {
      if (!isUnsure || !context.maySucceed) {
        succession.withdraw();
      }
      if (isUnsure) {
        succession.tick();
      }
    }
    return over;
  }

  private void lost(boolean isCertain) {
    needsSuccessor = true;
    listener.lost(isCertain);
  }

  /** Returns whether only the lack of a successor keeps this replica from accepting writes. */
  boolean awaitsSuccessor() {
    return needsSuccessor && lifecycle.isActive();
  }

  private boolean isRetiringAbandoned() {
    return proposals.hasRequests() && abandoned.stream().anyMatch(epochs.set()::contains);
  }

  /** Returns whether the set has no member of another name. */
  boolean isAlone() {
    return epochs.set().voters().size() == 1;
  }

  /**
   * Ends the check for lost commits if it waits for none but these members, which are about to be
   * retired. What only they have is lost.
   */
  void abandon(Set<ReplicaId> members) {
    Set<String> names = members.stream().map(ReplicaId::name).collect(Collectors.toSet());
    TreeSet<ReplicaId> remaining = new TreeSet<>(epochs.set().voters());
    remaining.removeIf(it -> it.name().equals(context.self().name()) || names.contains(it.name()));
    boolean waitsForThem =
        switch (lifecycle.phase()) {
          case CHECKING ->
              lifecycle.awaited().stream().map(ReplicaId::name).allMatch(names::contains);
          case FETCHING -> remaining.isEmpty();
          case ACTIVE -> needsSuccessor;
          default -> false;
        };
    if (waitsForThem && !over && (remaining.isEmpty() || succession.isSupported())) {
      abandoned = members;
      lost(false);
      lifecycle.stopWaiting();
    }
  }

  /** Returns whether a successor may still end this incarnation. */
  boolean hasPendingSuccessor() {
    return succession.isPending();
  }

  /** Advances what depends on the age of events, once per interval of the node's clock. */
  private void ageIfDue() {
    long now = context.clock.wallMillis().getAsLong();
    if (accepts
        && Math.abs(now - agedMillis) >= context.settings.floorInterval().toMillis()
        && epochs.isActive()
        && refusesWrites() == null
        && reachesMajority()) {
      agedMillis = now;
      floors.tick(frontiers.now().stable());
      frontiers.tick(context.clock.now(), context.clock.trustedMillis(), applied);
    }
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

  /**
   * Returns whether this replica waits for a member that can never respond, while the others can
   * decide without it. Otherwise two simultaneous failures (lost commits here, a lost disk there)
   * would wait for each other.
   */
  private boolean isStuck() {
    if (isUnsure && context.maySucceed && succession.isSupported()) {
      // A successor keeps this replica's vote. Several that gave up theirs could end the majority.
      return false;
    }
    TreeSet<ReplicaId> gone = new TreeSet<>(lifecycle.awaited());
    gone.removeIf(
        replica -> {
          Bootstrap.Peer now = peers.met(replica.name());
          // A later incarnation that belongs to the set may be a successor, which answers for it.
          return now == null
              || now.id().incarnation() <= replica.incarnation()
              || peers.isOfSameSet(now.id());
        });
    TreeSet<ReplicaId> stay = new TreeSet<>(epochs.set().members());
    stay.removeAll(gone);
    stay.remove(context.self());
    return !over && !gone.isEmpty() && epochs.membership().quorum().isAmong(stay);
  }

  // Effects of the state machines

  @Override
  public void fenced(Collection<ReplicaId> replicas) {
    LOG.info("fenced the logs of {}: their suspension or retirement has been proposed", replicas);
    frontiers.fence(replicas);
    context.link.changed();
  }

  @Override
  public void began(ReplicaSet set, EpochChange change) {
    LOG.info("epoch {} begins with members {}", set.epoch(), set.members());
    if (Roster.suspends(change, context.self())) {
      LOG.atLevel(reopening.isLeaving() ? Level.INFO : Level.WARN)
          .log("{} is suspended, and returns once it reaches a majority", context.self());
      hold.suspended();
      resumption.reset();
    } else if (change.retired().contains(context.self())) {
      LOG.warn(
          "{} was retired: the rows of its own log after {} will be recovered under"
              + " a new incarnation",
          context.self(),
          change.cutOff(context.self()));
    }
    tails = PendingTails.of(epochs.membership(), summary);
    epochs
        .roster()
        .cutOffs()
        .forEach(
            (log, end) -> {
              if (end > 0 && (change.retired().contains(log) || Roster.suspends(change, log))) {
                listener.closed(new Dot(log, end));
              }
            });
    frontiers.began(set, change, applied);
    reopening.advance();
    proposals.began();
    lifecycle.gone(change, epochs.roster());
    lifecycle.shareResponses(set);
    context.link.changed();
    settle();
    listener.changed();
    if (!epochs.isActive() || isResuming) {
      context.run(this::resume);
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
  public void diverged(ReplicaId peer, EpochChange here, EpochChange there) {
    String note =
        "epoch "
            + here.epoch()
            + ReplicasStatus.DIVERGED
            + peer
            + ": a membership change was forced on both sides. Choose one side, and give"
            + " the nodes of the other side a new incarnation ('converge rejoin')";
    if (!notes.contains(note)) {
      LOG.error("{}; local {}, remote {}", note, here, there);
      notes.add(note);
    }
  }

  @Override
  public boolean votes() {
    // The vote of a suspended member does not depend on its rows.
    return !over && (lifecycle.isActive() || isResuming || (!epochs.isActive() && oldCopy == null));
  }

  /** Returns whether others may rely on this replica's rows. */
  boolean takesPart() {
    return lifecycle.isActive() && epochs.isActive() && !over;
  }

  @Override
  public void acceptsWrites(boolean isActive) {
    boolean yes = isActive && !needsSuccessor;
    wasBehind |= accepts && !yes;
    accepts = yes;
    watermarks.setActive(yes);
    if (yes) {
      isUnsure = false;
      succession.cancel();
      recover();
      sponsor();
    }
    listener.changed();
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
    watermarks.setActive(false);
  }

  // Committed rows and messages from peers

  void stored(List<LogRow> rows) {
    // Before these rows count: after a pause, what was stable until then is dated at once.
    ageIfDue();
    HybridTimestamp newest = HybridTimestamp.ZERO;
    HybridTimestamp oldest = null;
    boolean marked = false;
    for (LogRow row : rows) {
      applied = applied.with(row.origin(), row.lsn());
      if (row.entry() instanceof LogEntry.Event event) {
        HybridTimestamp time = MembershipRecords.timeOf(row, event);
        newest = newest.max(time);
        // A damaged row has no time.
        if (time.millis() > 0 && (oldest == null || time.compareTo(oldest) < 0)) {
          oldest = time;
        }
        floors.stored(row.origin(), row.lsn());
      } else {
        marked = true;
        markRows.take(row);
      }
    }
    frontiers.received(applied);
    relayed.stored(applied);
    if (oldest != null) {
      openEvents.stored(oldest, newest, listener.finalTime());
    }
    if (newest.compareTo(latest) > 0) {
      latest = newest;
      context.clock.observe(newest);
      watermarks.stored(newest);
    }
    if (marked) {
      tails = PendingTails.of(epochs.membership(), summary);
      reopening.advance();
    }
    lifecycle.stored();
    settle();
    if (marked && isResuming) {
      resume();
    }
    if (marked) {
      markRows.store();
      context.link.changed();
    }
  }

  /**
   * Schedules a watermark of this time, also where the local clock is behind it.
   *
   * @param waiting the node that needs it at once, or null
   */
  void watermarkWanted(HybridTimestamp time, @Nullable String waiting) {
    context.clock.observe(time);
    wanted = wanted.max(time);
    watermarks.wanted(time, waiting);
  }

  /** Applies the newest local watermark, whichever component stored it. */
  private void refreshWatermark() {
    Promise newest = context.log.promise();
    if (newest.time().compareTo(ownWatermark.time()) > 0) {
      ownWatermark = newest;
      frontiers.addWatermark(context.self(), newest);
      context.link.changed();
      listener.settle();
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
    if (isResuming && ownLsn > 0) {
      LOG.warn("{} has already run; this database is an outdated copy", context.self());
      over(LostEventRecovery.AS_RETIRED);
      return;
    }
    if (epochs.set().contains(replica)) {
      // Also from a member that is still starting, and has not named its set yet.
      succession.progressReported(held, peerWatermarks.keySet());
    }
    LifecycleInput.PeerHas has =
        new LifecycleInput.PeerHas(
            replica,
            ownLsn,
            sameUpTo,
            // What a node wrote before it joined returns under another incarnation, or never.
            peers.isOfSameSet(replica) || epochs.set().contains(replica)
                ? epochs.membership().reachable(held)
                : VersionVector.empty(),
            peerWatermarks.getOrDefault(context.self(), new Promise(0, HybridTimestamp.ZERO)));
    // The cut-off of a log that has lost commits is decided without those who are retired.
    boolean isHeard = !needsSuccessor || epochs.membership().retirementOf(replica) == null;
    if (isHeard && provesLoss(has)) {
      lost(true);
    }
    if (!isHeard) {
      LOG.debug("ignoring the log positions of {}, which is retired", replica);
    } else if (oldCopy == null || lifecycle.isActive()) {
      lifecycle.take(has);
      lifecycle.shareResponses(epochs.set());
    } else {
      oldCopy.take(has, epochs.set(), epochs.membership().quorum());
    }
    if (!over && peers.isOfSameSet(replica)) {
      progressReported(replica, epoch, held, peerWatermarks);
    }
  }

  /** Returns whether a peer has rows of this replica that its database server has lost. */
  private boolean provesLoss(LifecycleInput.PeerHas has) {
    return context.log.timeline() != null
        && lifecycle.phase() != ReplicaLifecycle.Phase.FETCHING
        && (has.lsn() > context.log.held().get(context.self()) || has.sameUpTo() < has.lsn());
  }

  void progressReported(
      ReplicaId from, long epoch, VersionVector held, Map<ReplicaId, Promise> peerWatermarks) {
    succession.progressReported(held, peerWatermarks.keySet());
    epochs.meet(from, epoch);
    if (over) {
      return;
    }
    if (takesPart() && epoch == epochs.set().epoch()) {
      unconfirmed.confirmed(held.get(context.self()));
    }
    hold.reported(from, epoch);
    frontiers.confirmed(from, epoch, held);
    peerWatermarks.forEach(
        (replica, promise) -> {
          if (!replica.equals(context.self())) {
            relayed.add(replica, promise, applied);
            frontiers.addWatermark(replica, promise);
          }
        });
    base.fetch(from, held);
    settle();
  }

  void came(ReplicaId from, MembershipMessage message) {
    if (message instanceof MembershipMessage.Prepare) {
      proposals.makeRoom();
    }
    epochs.offer(new MembershipInput.Came(from, message));
  }

  private void settle() {
    refreshWatermark();
    listener.settle();
  }

  // Queries

  boolean mayStore(ReplicaId origin, long lsn) {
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

  Map<ReplicaId, Promise> relayableWatermarks() {
    Map<ReplicaId, Promise> all = new TreeMap<>(relayed.relayable());
    all.put(context.self(), context.log.promise());
    return all;
  }

  ReplicaSet set() {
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

  /** Returns the events that were stored since the start, and may not be final. */
  OpenEvents openEvents() {
    return openEvents;
  }

  Epochs epochs() {
    return epochs;
  }

  Admissions admissions() {
    return admissions;
  }

  Proposals proposals() {
    return proposals;
  }

  /** Returns the members that this one agrees to suspend or retire now. */
  Set<ReplicaId> overdue(AutoRetirement.Action action) {
    return (action == AutoRetirement.Action.RETIRE ? autoRetirement : autoSuspension).overdue();
  }

  /** Handles the request of a suspended member's successor. */
  void askedToResume(ReplicaId successor, long epoch) {
    if (accepts) {
      admissions.resume(successor, epoch, applied);
    }
  }

  /** Handles a member's request to reopen its log. */
  void askedToReopen(ReplicaId member, long epoch) {
    if (accepts && !reopening.isLeaving()) {
      admissions.reopen(member, epoch, applied);
    }
  }

  PendingTails tails() {
    return tails;
  }

  /** Returns the phase for {@link ReplicasStatus}. */
  String phase() {
    if (resumption.isCopying()) {
      return "copying";
    }
    if (reopening.holdsWrites() && !reopening.isLeaving()) {
      return "returning";
    }
    if (epochs.roster().suspended().contains(context.self())) {
      return "suspended";
    }
    if (isResuming) {
      return "returning";
    }
    return accepts && !recovery.isDone()
        ? "recovering"
        : lifecycle.phase().name().toLowerCase(Locale.ROOT);
  }

  private void stays(LifecycleInput input) {
    lifecycle.take(input);
    lifecycle.shareResponses(epochs.set());
  }

  LifecycleDriver lifecycle() {
    return lifecycle;
  }

  Frontiers frontiers() {
    return frontiers;
  }

  Map<ReplicaId, Promise> newestWatermarks() {
    return relayed.newest();
  }

  List<String> notes() {
    List<String> all = new ArrayList<>(notes);
    all.addAll(recovery.alarms());
    if (!epochs.isActive() && !isResuming && !reopening.holdsWrites()) {
      all.add(
          "this replica is "
              + (set().contains(context.self()) ? "suspended" : "retired")
              + ", and serves only its local data: "
              + resumption.status());
    }
    return all;
  }

  /** Returns whether the own log may grow, if only by recovered events. */
  boolean isWriting() {
    return accepts;
  }

  /** Returns the reason why writes are refused; null if they are accepted. */
  @Nullable String refusesWrites() {
    if (reopening.isLeaving()) {
      return "this node is stopping; use another node";
    }
    if (isResuming || reopening.holdsWrites()) {
      return "this replica is returning after a suspension: " + resumption.status();
    }
    if (accepts && hold.isInEffect()) {
      return "this replica is asking its peers whether it is suspended; retry in a few seconds";
    }
    if (accepts && !recovery.isDone()) {
      return "this replica is recovering the writes of its former incarnation: "
          + recovery.progress();
    }
    String waits =
        awaitsSuccessor()
            ? "this replica's log may have lost its end, so it is continuing as a new incarnation"
            : lifecycle.waitsFor();
    if (isUnsure && !lifecycle.awaited().isEmpty() && !succession.isSupported()) {
      waits +=
          "; it cannot continue without them until all members are upgraded and"
              + " write format version 2";
      List<String> older = Succession.olderMembers(context, epochs.set());
      waits += older.isEmpty() ? "" : "; release 2 or older runs on " + String.join(", ", older);
    }
    return accepts ? null : waits.isEmpty() ? "this replica is starting" : waits;
  }
}
