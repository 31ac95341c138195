package dev.converge.replica.membership;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.EpochHistory;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.ReplicaLifecycle;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.journal.MissingData;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.codec.NodeDescription;
import dev.converge.replica.membership.finality.MembershipRecords;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.frontier.PendingTails;
import dev.converge.replica.membership.join.Admissions;
import dev.converge.replica.membership.join.BootstrapDriver;
import dev.converge.replica.membership.join.Joining;
import dev.converge.replica.membership.loss.DiskCheck;
import dev.converge.replica.membership.loss.LineageTracker;
import dev.converge.replica.membership.loss.LogAudit;
import dev.converge.replica.membership.loss.LostEventRecovery;
import dev.converge.replica.membership.loss.LostLogs;
import dev.converge.replica.membership.loss.LostTails;
import dev.converge.replica.membership.loss.Succession;
import dev.converge.replica.membership.state.Bootstrap;
import dev.converge.replica.membership.state.Confirmations;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.Peers;
import dev.converge.replica.membership.state.ReplicaPhase;
import dev.converge.replica.membership.state.SetName;
import dev.converge.replica.membership.suspension.Handover;
import dev.converge.replica.membership.suspension.Reopening;
import dev.converge.replica.membership.suspension.Resumption;
import dev.converge.replica.membership.suspension.SuspensionConsent;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The lifecycle of one incarnation: unformed or joining, then a member, then ended. Calls from the
 * peer link arrive through {@link LinkAdapter}. Called on the loop, except for {@link #start} and
 * the methods marked as thread-safe.
 *
 * <p>A process starts in the {@link ReplicaPhase} that its journal implies: unformed if that is
 * new, and checking if it may have lost commits. A replica with unrecovered writes in its attic is
 * recovering before it becomes active.
 *
 * <table>
 * <caption>The states of a replica, and their transitions</caption>
 * <tr><th>State</th><th>Commands</th><th>On</th><th>Becomes</th></tr>
 * <tr><td rowspan="2">unformed</td><td rowspan="2">Accepted after asking the peers</td>
 *       <td>the configured nodes found a set</td><td>active</td></tr>
 *   <tr><td>the peers have a set</td><td>joining</td></tr>
 * <tr><td rowspan="2">joining</td><td rowspan="2">Refused</td>
 *       <td>its join record, and a copy of a journal</td><td>active</td></tr>
 *   <tr><td>it had written, or its copy is too old</td><td>over</td></tr>
 * <tr><td rowspan="3">checking</td><td rowspan="3">Refused</td>
 *       <td>all members report, and nothing is missing</td><td>active</td></tr>
 *   <tr><td>a peer has more</td><td>fetching</td></tr>
 *   <tr><td>its {@link Succession successor} is admitted</td><td>over</td></tr>
 * <tr><td>fetching</td><td>Refused</td>
 *       <td>all lost rows are stored</td><td>checking or active</td></tr>
 * <tr><td rowspan="3">active</td><td rowspan="3">Accepted</td>
 *       <td>it learns of its suspension or retirement</td><td>suspended</td></tr>
 *   <tr><td>a peer has more of its log</td><td>fetching</td></tr>
 *   <tr><td>its database loses commits</td><td>over</td></tr>
 * <tr><td rowspan="4">suspended</td><td rowspan="4">Accepted</td>
 *       <td>a quorum, and it can {@link Reopening reopen} its log</td><td>returning</td></tr>
 *   <tr><td>a quorum, and a successor can keep its journal</td><td>over</td></tr>
 *   <tr><td>a quorum, and it needs a copy ({@link Resumption})</td><td>copying</td></tr>
 *   <tr><td>a quorum, and it is retired</td><td>over</td></tr>
 * <tr><td rowspan="2">copying</td><td rowspan="2">Accepted</td>
 *       <td>the copy is complete</td><td>over</td></tr>
 *   <tr><td>the copy fails</td><td>suspended</td></tr>
 * <tr><td rowspan="3">returning</td><td rowspan="3">Refused</td>
 *       <td>its admission and its join record</td><td>active</td></tr>
 *   <tr><td>it loses the quorum before asking to reopen</td><td>suspended</td></tr>
 *   <tr><td>as a successor, it gets another tail</td><td>copying or over</td></tr>
 * <tr><td>recovering</td><td>Refused</td>
 *       <td>each write of the attic is stored, or has an alarm</td><td>active</td></tr>
 * <tr><td rowspan="2">any</td><td rowspan="2"></td>
 *       <td>a peer has another version of its log</td><td>checking (outdated)</td></tr>
 *   <tr><td>an operator lets it rejoin, or found a set</td><td>over</td></tr>
 * <tr><td rowspan="2">checking ({@link OutdatedJournal outdated})</td><td rowspan="2">Refused</td>
 *       <td>a quorum of the others responds</td><td>over</td></tr>
 *   <tr><td>that peer has rejoined</td><td>what it was</td></tr>
 * <tr><td rowspan="4">over</td><td rowspan="4">Refused</td>
 *       <td>a restart with an empty journal</td><td>joining</td></tr>
 *   <tr><td>a restart with a {@link Handover}</td><td>returning</td></tr>
 *   <tr><td>a restart as an admitted successor, or a founder</td><td>active</td></tr>
 *   <tr><td>a restart after lost commits</td><td>checking</td></tr>
 * </table>
 */
final class Incarnation {

  private static final Logger LOG = Loggers.of(Incarnation.class);

  /**
   * Other nodes may have their databases on the same server. They have then lost the same commits,
   * and must notice before they report their positions.
   */
  private static final Duration UNTIL_OTHERS_NOTICE = Duration.ofSeconds(8);

  private static final String JOINING =
      "this replica is joining, and does not have its data yet; use another node, or start all nodes of a new cluster";
  private static final String BEHIND =
      "this replica's database may have lost commits, and is not recovered yet";

  private final MembershipContext context;
  private final List<ReplicaLog> formerLogs;
  private final Peers peers;
  private final SetMove move;
  private final Confirmations confirmations;
  private final DiskCheck disk;
  private final ClockCheck clock;
  private final LostLogs losses;
  private final LostTails lostTails;
  private final LogAudit audit;
  private final RefusedPeers refusedPeers = new RefusedPeers();
  private final SuspensionConsent consent;
  private final LineageTracker lineage;
  private final List<Runnable> frontierListeners = new CopyOnWriteArrayList<>();
  private LogSummary summary = new LogSummary();
  private @Nullable BootstrapDriver unformed;
  private @Nullable Joining joining;
  private volatile @Nullable Member member;
  private volatile Frontier frontier = Frontier.NONE;
  private volatile @Nullable Membership membership;
  private volatile PendingTails tails = PendingTails.NONE;
  private volatile @Nullable String refusal = "this node is starting";

  /** Unlike {@link #refusal}, it does not mean that this incarnation is still starting. */
  private volatile @Nullable String outdated;

  private volatile ReplicaLifecycle.Phase phase = ReplicaLifecycle.Phase.JOINING;
  private final CompletableFuture<Boolean> succeeded = new CompletableFuture<>();
  private Succession.@Nullable Choice choice;
  private boolean over;

  /** True if the database may have lost the commit that made this replica a member. */
  private boolean mayHaveBeenMember;

  Incarnation(MembershipContext context, List<ReplicaLog> formerLogs) {
    this.context = context;
    this.formerLogs = List.copyOf(formerLogs);
    this.peers = new Peers(context, this::state, this::first);
    this.confirmations = new Confirmations(context, new KnownSet());
    this.move =
        new SetMove(
            context,
            peers.sets(),
            () -> member,
            confirmations,
            () -> over(LostEventRecovery.AS_RETIRED));
    this.disk = new DiskCheck(context);
    this.clock = new ClockCheck(context, this::set);
    this.losses = new LostLogs(context);
    this.lostTails = new LostTails(context);
    this.audit = new LogAudit(context, peers, this::roster);
    this.consent = new SuspensionConsent(context);
    this.lineage = new LineageTracker(context, lostTails);
  }

  /**
   * Reads what is stored, and begins; blocks on the database.
   *
   * @param lost see {@link Replicas#start(ReplicaId)}
   */
  void start(@Nullable ReplicaId lost) {
    ReplicaLog log = context.log;
    Optional<byte[]> end = log.state(LostEventRecovery.OVER);
    Optional<Membership.Durable> stored = log.state(Epochs.STATE).map(MembershipCodec::durable);
    Bootstrap.Durable bootstrap =
        log.state(BootstrapDriver.STATE)
            .map(Bootstrap.Durable::decode)
            .orElse(Bootstrap.Durable.NONE);
    Map<SetName, EpochHistory> former = new HashMap<>();
    for (ReplicaLog formerLog : formerLogs) {
      Membership.Durable durable = Epochs.storedIn(formerLog);
      if (durable != null) {
        former.merge(
            SetName.of(durable), durable.history(), (a, b) -> b.epoch() > a.epoch() ? b : a);
      }
    }
    summary = log.state(MembershipRecords.MARKS).map(LogSummary::decode).orElseGet(LogSummary::new);
    summary.load(log);
    lineage.joined(summary);
    peers.load();
    move.load(formerLogs);
    consent.load();
    losses.load(formerLogs);
    lostTails.load();
    audit.load();
    boolean isResuming = Handover.awaitsAdmission(log);
    DiskCheck.Finding found = disk.check(lost != null && stored.isPresent());
    Optional<HybridTimestamp> formerWatermark = Succession.formerWatermark(log);
    choice = Succession.Choice.in(log).orElse(null);
    boolean isDue = choice != null && choice.isDue();
    if (found == DiskCheck.Finding.SURE
        && choice == null
        && (stored.isEmpty() || context.settings.suspendAfter().isZero())) {
      succeeded.complete(false);
    }
    boolean joins = stored.isEmpty() && (bootstrap.joining() || !formerLogs.isEmpty());
    if (joins) {
      refuseReads(JOINING, true);
    } else if (stored.isPresent() && found.compareTo(DiskCheck.Finding.OLDER) >= 0) {
      refuseReads(BEHIND, false);
    } else if (!formerLogs.isEmpty() || (stored.isEmpty() && context.settings.requiresSet())) {
      refuseReads(JOINING, true);
    }
    new RequestHandlers(context, peers, () -> member).register();
    context.run(() -> {
      peers.start();
      formerWatermark.filter(_ -> stored.isPresent()).ifPresent(context.clock::observe);
      clock.start();
      if (lost != null && found != DiskCheck.Finding.UNSURE) {
        losses.add(lost, true);
      }
      if (isResuming) {
        lostTails.announce(formerLogs);
      }
      if (end.isPresent() || isDue) {
        comeBack();
      } else if (stored.isPresent()) {
        formed(stored.get(), found);
      } else if (joins) {
        join(former);
      } else {
        mayHaveBeenMember = found.compareTo(DiskCheck.Finding.OLDER) >= 0;
        form(bootstrap, former);
      }
      context.later(context.settings.retryInterval(), this::tick);
    });
  }

  private void tick() {
    clock.tick();
    BootstrapDriver open = unformed;
    if (open != null) {
      open.take(new Bootstrap.Input.Tick());
    }
    if (member != null) {
      consent.tick(member.epochs().roster());
      member.tick();
      lineage.tick(member.epochs().roster(), summary, this::isRecovered);
    }
    if (refusal == null || !context.maySucceed) {
      staysUnlessSucceeded();
    }
    losses.tick();
    lostTails.tick();
    audit.tick();
    move.tick();
    if (context.random.nextInt(4) == 0) {
      peers.sendDescription(false);
    }
    context.aligned(context.settings.retryInterval(), this::tick);
  }

  // Phase transitions

  private void form(Bootstrap.Durable stored, Map<SetName, EpochHistory> former) {
    BootstrapDriver open =
        new BootstrapDriver(
            context,
            peers,
            stored,
            new BootstrapDriver.Listener() {
              @Override
              public void formed(Membership.Durable durable) {
                unformed = null;
                if (mayHaveBeenMember) {
                  comeBack(); // the next start compares the logs in its handshakes
                } else {
                  Incarnation.this.formed(durable, DiskCheck.Finding.SURE);
                }
              }

              @Override
              public void joins() {
                unformed = null;
                join(former);
              }

              @Override
              public void changed() {
                publish();
              }
            });
    unformed = open;
    open.start();
    publish();
  }

  /**
   * Joins a set that others have formed. A replica joins with an empty local log. If it has
   * written, even in an earlier process run, a new incarnation recovers those writes.
   */
  private void join(Map<SetName, EpochHistory> former) {
    refusal = "this replica is joining an existing replica set";
    refuseReads(JOINING, true);
    context.then(
        // Commits after the writes that were already submitted.
        context.log.putState(
            BootstrapDriver.STATE, new Bootstrap.Durable(null, null, true).encode()),
        _ -> {
          if (context.log.held().get(context.self()) > 0) {
            over(0);
          } else {
            beginToJoin(former);
          }
        },
        error -> {
          LOG.warn("cannot store that this replica is joining: {}", error.toString());
          context.later(Duration.ofMillis(500), () -> join(former));
        });
  }

  private void beginToJoin(Map<SetName, EpochHistory> former) {
    lostTails.announce(formerLogs);
    Joining fresh =
        new Joining(
            context,
            formerLogs,
            former,
            peers.sets(),
            peers::addresses,
            new Joining.Listener() {
              @Override
              public void joined(
                  JoinRecord record, Membership.Durable durable, LogSummary imported) {
                joining = null;
                summary = imported;
                lineage.joined(summary);
                losses.imported();
                lostTails.imported();
                audit.imported();
                context.host.imported();
                begin(durable, DiskCheck.Finding.SURE, record);
              }

              @Override
              public void tooLate() {
                over(0);
              }
            });
    joining = fresh;
    fresh.start();
    publish();
  }

  private void formed(Membership.Durable durable, DiskCheck.Finding found) {
    JoinRecord record = summary.recordOf(context.self());
    EpochChange alone =
        record == null ? Succession.admittedAlone(Membership.of(durable), durable.self()) : null;
    if (alone != null) {
      context.then(
          Admissions.writeRecord(context, alone),
          row -> {
            summary.take(row);
            // A watermark of zero after that row would contradict the one that the record implies.
            context.then(
                context.log.promise(context.clock.now()),
                _ -> formed(durable, found),
                _ -> formed(durable, found));
          },
          _ -> context.later(Duration.ofMillis(500), () -> formed(durable, found)));
      return;
    }
    boolean isNew = record != null && context.log.promise().time().compareTo(record.time()) < 0;
    if (isNew) {
      lostTails.announce(formerLogs);
    }
    begin(durable, found, isNew ? record : null);
  }

  private void begin(
      Membership.Durable durable, DiskCheck.Finding found, @Nullable JoinRecord record) {
    Member now =
        new Member(
            context,
            peers,
            durable,
            summary,
            found,
            record,
            choice == null ? null : choice.successor(),
            consent,
            audit,
            formerLogs,
            new Member.Listener() {
              @Override
              public void changed() {
                publish();
              }

              @Override
              public HybridTimestamp finalTime() {
                return frontier.finalTime();
              }

              @Override
              public void settle() {
                publish();
                confirmations.settle();
              }

              @Override
              public void closed(Dot end) {
                audit.compare(end);
              }

              @Override
              public void over(long after) {
                Incarnation.this.over(after);
              }

              @Override
              public void lost(boolean isCertain) {
                refuseReads(BEHIND, false);
                losses.add(context.self(), isCertain);
                // If this fails, the next start finds what this one has found.
                disk.lostCommits();
              }

              @Override
              public void handOver(ReplicaId successor) {
                end(
                    "this node is restarting as a new incarnation, because its log may have lost its end");
                restart(
                    Succession.STATE, new Succession.Choice(successor, true).encode(), () -> {});
              }

              @Override
              public void handOver(Handover handover) {
                end("this node is restarting as a new incarnation, to return after its suspension");
                restart(Handover.STATE, handover.encode(), () -> {});
              }
            });
    member = now;
    peers.sets().belongsTo(SetName.of(durable));
    now.start();
    publish();
    lineage.tick(now.epochs().roster(), summary, this::isRecovered);
  }

  /**
   * Ends this incarnation: stops acknowledging writes, and stores that fact before anything else.
   */
  void over(long after) {
    end(MembershipContext.over().getMessage());
    context.then(
        context.log.putState(LostEventRecovery.OVER, LostEventRecovery.over(after)),
        _ -> comeBack(),
        error -> {
          LOG.warn(
              "cannot store the end of incarnation {}; retrying: {}",
              context.self(),
              error.toString());
          context.later(Duration.ofMillis(500), () -> over(after));
        });
  }

  /** Ends this incarnation, so that the next one founds a replica set with this journal. */
  void found(ReplicaId successor, Runnable onStored) {
    end("this node is restarting as a new incarnation, to found a replica set");
    restart(Succession.STATE, new Succession.Choice(successor, true, true).encode(), onStored);
  }

  /** Stores the choice of a successor, which takes over at the next start. */
  private void restart(String state, byte[] choice, Runnable onStored) {
    context.then(
        context.log.putState(state, choice),
        _ -> {
          onStored.run();
          succeeded.complete(true);
          comeBack();
        },
        _ -> context.later(Duration.ofMillis(500), () -> restart(state, choice, onStored)));
  }

  private void end(@Nullable String why) {
    over = true;
    phase = ReplicaLifecycle.Phase.OVER;
    refusal = why;
  }

  /**
   * Restarts the node after the database lost confirmed commits, on which entities in memory may
   * depend. The next start asks the peers what they have of this replica.
   */
  void lostCommits() {
    if (over) {
      return;
    }
    end("the database has lost commits that it had acknowledged; this node is" + " restarting");
    refuseReads(BEHIND, false);
    if (member != null) {
      member.stop();
    }
    Duration wait = member != null && member.isAlone() ? Duration.ZERO : UNTIL_OTHERS_NOTICE;
    context.then(
        disk.lostCommits(),
        _ -> context.later(wait, this::comeBack),
        _ -> {
          over = false;
          context.later(Duration.ofMillis(500), this::lostCommits);
        });
  }

  private void comeBack() {
    end(MembershipContext.over().getMessage());
    succeeded.complete(false);
    context.end();
    context.host.comeBack();
  }

  /** Publishes the current state to other threads. */
  void publish() {
    lineage.joined(summary);
    Member now = member;
    if (over) {
      return;
    }
    publish(now);
    if (refusal == null || (now != null && now.isWriting())) {
      disk.writes();
    }
    if (refusal == null) {
      staysUnlessSucceeded();
      serveReads();
    }
  }

  /** Refuses reads until writes are accepted; {@code isSoon} lets them wait for that. */
  private void refuseReads(String why, boolean isSoon) {
    if (context.log.missingData() == null) {
      context.log.setMissingData(
          new MissingData(why, isSoon ? new CompletableFuture<>() : CompletableFuture.allOf()));
    }
  }

  private void serveReads() {
    MissingData missing = context.log.missingData();
    if (missing != null) {
      context.log.setMissingData(null);
      missing.waitEnds().complete(null);
    }
  }

  /** Tells the host that this incarnation stays, unless a proposal can still end it. */
  private void staysUnlessSucceeded() {
    if (!over && (member == null || !member.lossCheck().hasPendingSuccessor())) {
      succeeded.complete(false);
    }
  }

  private void publish(@Nullable Member now) {
    if (now == null) {
      BootstrapDriver open = unformed;
      refusal =
          open != null
              ? (mayHaveBeenMember ? BEHIND : open.refusesWrites())
              : joining != null ? "this replica is joining: " + joining.status() : refusal;
      return;
    }
    phase = now.outdated().holds() ? ReplicaLifecycle.Phase.CHECKING : now.lifecycle().phase();
    refusal = now.refusesWrites();
    outdated = move.refusesWrites();
    tails = now.tails(); // first, so that no reader sees a cut-off without its pending tail
    membership = now.membership();
    Frontier next = now.frontier();
    // The other set may decide otherwise, so nothing more is final until the two have merged.
    if (!next.equals(frontier) && !peers.sets().isSplit()) {
      frontier = next;
      frontierListeners.forEach(Runnable::run);
    }
  }

  NodeDescription.State state() {
    return member != null
        ? NodeDescription.State.FORMED
        : unformed != null ? NodeDescription.State.UNFORMED : NodeDescription.State.JOINING;
  }

  private TreeSet<ReplicaId> first() {
    return member == null ? new TreeSet<>() : member.first();
  }

  // Input from the peer link

  void described(ReplicaId replica, NodeDescription received) {
    clock.tick();
    peers.described(replica, received);
    if (unformed != null) {
      unformed.described(replica, received);
    }
    if (member != null) {
      publish();
    }
  }

  /** Handles committed rows; before this replica is a member, only marks matter. */
  void stored(List<LogRow> rows) {
    if (member != null && !context.isOver()) {
      member.stored(rows);
    } else {
      rows.forEach(row -> summary.take(row));
    }
    confirmations.settle();
  }

  // Thread-safe queries

  Frontier frontier() {
    return frontier;
  }

  void onFrontier(Runnable listener) {
    frontierListeners.add(listener);
  }

  @Nullable String refusesWrites() {
    String why = refusal;
    why = why != null ? why : outdated;
    return why != null ? why : clock.refusesWrites();
  }

  ReplicaLifecycle.Phase phase() {
    return phase;
  }

  CompletionStage<Boolean> succeeded() {
    return succeeded.minimalCompletionStage();
  }

  @Nullable ReplicaSet set() {
    Membership now = membership;
    return now == null ? null : now.set();
  }

  @Nullable ReplicaSet firstSet() {
    Membership now = membership;
    return now == null ? null : now.durable().first();
  }

  VersionVector reachable(VersionVector rows) {
    Membership now = membership;
    if (now == null) {
      return rows;
    }
    // A replica whose log is closed still serves its own tail.
    return now.isActive()
        ? now.reachable(rows)
        : now.reachable(rows)
            .merge(rows.meet(context.log.held().with(context.self(), Long.MAX_VALUE)));
  }

  @Nullable Roster roster() {
    Membership now = membership;
    return now == null ? null : now.roster();
  }

  PendingTails tails() {
    return tails;
  }

  boolean isGivenUp(VersionVector rows) {
    Membership now = membership;
    return now != null && (now.isGivenUp(rows) || losses.isAnyLost(rows, now));
  }

  boolean isLost(VersionVector rows) {
    Membership now = membership;
    return now != null && !reachable(rows).covers(rows) && lostTails.includeAny(rows, now);
  }

  private boolean isRecovered(VersionVector rows) {
    return !over
        && !tails.includeAny(rows, VersionVector.empty())
        && !isGivenUp(rows)
        && !isLost(rows);
  }

  boolean isRolledBack() {
    Membership now = membership;
    // After a loss, devices must resend what is missing instead of discarding it.
    return now != null && now.isRolledBack() && losses.isEmpty();
  }

  boolean isCheckingForLostCommits() {
    MissingData missing = context.log.missingData();
    return missing != null && missing.reason().equals(BEHIND);
  }

  long latestLossMillis() {
    return losses.latestMillis();
  }

  boolean isRetired(String name) {
    Membership now = membership;
    return now != null && now.isRetired(name);
  }

  /** Returns the floor, always up to date, as minting an event requires. */
  VersionVector ownFloor() {
    Member now = member;
    return now == null ? VersionVector.empty() : now.ownFloor();
  }

  // For the loop

  @Nullable Member member() {
    return member;
  }

  @Nullable BootstrapDriver unformed() {
    return unformed;
  }

  Peers peers() {
    return peers;
  }

  SetMove move() {
    return move;
  }

  Confirmations confirmations() {
    return confirmations;
  }

  RefusedPeers refusedPeers() {
    return refusedPeers;
  }

  SuspensionConsent consent() {
    return consent;
  }

  LogAudit audit() {
    return audit;
  }

  DiskCheck disk() {
    return disk;
  }

  /** Returns notes for operators on the progress of forming or joining a set. */
  List<String> notes() {
    List<String> notes = new ArrayList<>();
    if (unformed != null) {
      notes.add(unformed.status());
    }
    if (joining != null) {
      notes.add("joining: " + joining.status());
      MajorityWatch.noteOfJoiner(context, peers).ifPresent(notes::add);
    }
    if (member != null) {
      consent.note(member.epochs().roster()).ifPresent(notes::add);
    }
    notes.addAll(move.notes());
    notes.addAll(clock.notes());
    notes.addAll(audit.notes());
    notes.addAll(refusedPeers.notes());
    notes.addAll(losses.notes());
    return notes;
  }

  private final class KnownSet implements Confirmations.Known {
    @Override
    public boolean isMember(ReplicaId replica) {
      Roster now = roster();
      return now == null || (now.set().isVoter(replica) && now.isActive(replica));
    }

    @Override
    public VersionVector safe() {
      return member == null || peers.sets().isSplit() ? VersionVector.empty() : member.safe();
    }
  }
}
