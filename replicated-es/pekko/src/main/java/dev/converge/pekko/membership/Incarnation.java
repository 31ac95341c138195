package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.membership.EpochChange;
import dev.converge.engine.membership.JoinRecord;
import dev.converge.engine.membership.Membership;
import dev.converge.engine.membership.ReplicaLife;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.membership.codec.MembershipCodec;
import dev.converge.pekko.membership.codec.NodeDescription;
import dev.converge.pekko.membership.frontier.LogSummary;
import dev.converge.pekko.replication.ReplicaState.Frontier;
import dev.converge.pekko.wire.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One incarnation's way: unformed or joining, then a member, then over. What comes over the link
 * goes through {@link LinkAdapter}. Called on the loop, but for {@link #start} and what is said to
 * be thread-safe.
 */
final class Incarnation {
  /** Joins and floors, in the journal. */
  static final String MARKS = "marks";

  private static final Logger LOG = LoggerFactory.getLogger(Incarnation.class);

  /**
   * Others may have their databases at the same server: then they lack the same, and must not say
   * that they hold it.
   */
  private static final Duration UNTIL_OTHERS_NOTICE = Duration.ofSeconds(8);

  private final MembershipContext shell;
  private final List<ReplicaLog> attics;
  private final Peers peers;
  private final Confirmations confirmations;
  private final DiskCheck disk;
  private final FormatVersionTracker level;
  private final List<Runnable> frontierListeners = new CopyOnWriteArrayList<>();
  private LogSummary summary = new LogSummary();
  private @Nullable BootstrapDriver unformed;
  private @Nullable Joining joining;
  private volatile @Nullable Member member;
  private volatile Frontier frontier = Frontier.NONE;
  private volatile @Nullable Membership membership;
  private volatile @Nullable String refusal = "this node is starting";
  private volatile ReplicaLife.Phase phase = ReplicaLife.Phase.JOINING;
  private final CompletableFuture<Boolean> succeeded = new CompletableFuture<>();
  private Succession.@Nullable Choice choice;
  private boolean over;

  Incarnation(MembershipContext shell, List<ReplicaLog> attics) {
    this.shell = shell;
    this.attics = List.copyOf(attics);
    this.peers = new Peers(shell, this::state, this::first);
    this.confirmations = new Confirmations(shell, new KnownSet());
    this.disk = new DiskCheck(shell);
    this.level = new FormatVersionTracker(shell);
  }

  /** Reads what is stored, and begins; blocks on the database. */
  void start() {
    ReplicaLog log = shell.log;
    Optional<byte[]> end = log.state(LostEventRecovery.OVER);
    Optional<Membership.Durable> stored = log.state(Epochs.STATE).map(MembershipCodec::durable);
    Bootstrap.Durable bootstrap =
        log.state(BootstrapDriver.STATE)
            .map(Bootstrap.Durable::decode)
            .orElse(Bootstrap.Durable.NONE);
    List<EpochChange> former = new ArrayList<>();
    for (ReplicaLog attic : attics) {
      attic
          .state(Epochs.STATE)
          .map(MembershipCodec::durable)
          .filter(durable -> durable.changes().size() > former.size())
          .ifPresent(
              durable -> {
                former.clear();
                former.addAll(durable.changes());
              });
    }
    summary = log.state(MARKS).map(LogSummary::decode).orElseGet(LogSummary::new);
    summary.load(log);
    peers.load();
    level.load();
    DiskCheck.Finding found = disk.check();
    choice = Succession.Choice.in(log).orElse(null);
    boolean isDue = choice != null && choice.isDue();
    if (found != DiskCheck.Finding.UNSURE && choice == null) {
      succeeded.complete(false);
    }
    new RequestHandlers(shell, peers, () -> member).register();
    shell.run(
        () -> {
          peers.start();
          if (end.isPresent() || isDue) {
            comeBack();
          } else if (stored.isPresent()) {
            formed(stored.get(), found);
          } else if (bootstrap.joining() || !attics.isEmpty()) {
            join(former);
          } else {
            form(bootstrap, former);
          }
          shell.later(shell.settings.retryInterval(), this::tick);
        });
  }

  private void tick() {
    BootstrapDriver open = unformed;
    if (open != null) {
      open.take(new Bootstrap.Input.Tick());
    }
    if (member != null) {
      member.tick();
    }
    if (refusal == null || !shell.maySucceed) {
      staysUnlessSucceeded();
    }
    level.tick(members());
    if (shell.random.nextInt(4) == 0) {
      peers.greet(false);
    }
    shell.aligned(shell.settings.retryInterval(), this::tick);
  }

  // From one phase to the next

  private void form(Bootstrap.Durable stored, List<EpochChange> former) {
    BootstrapDriver open =
        new BootstrapDriver(
            shell,
            peers,
            stored,
            new BootstrapDriver.Listener() {
              @Override
              public void formed(Membership.Durable durable) {
                unformed = null;
                Incarnation.this.formed(durable, DiskCheck.Finding.SURE);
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
   * Joins a set that others have formed. A replica joins without a log of its own: if it has
   * written, also in a process before, what is here is carried over by another one.
   */
  private void join(List<EpochChange> former) {
    refusal = "this replica is joining an existing replica set";
    shell.then(
        // Behind what was handed to the journal before.
        shell.log.putState(BootstrapDriver.STATE, new Bootstrap.Durable(null, null, true).encode()),
        stored -> {
          if (shell.log.held().get(shell.self()) > 0) {
            over(0);
          } else {
            beginToJoin(former);
          }
        },
        error -> {
          LOG.warn("cannot store that this replica is joining: {}", error.toString());
          shell.later(Duration.ofMillis(500), () -> join(former));
        });
  }

  private void beginToJoin(List<EpochChange> former) {
    Joining fresh =
        new Joining(
            shell,
            attics,
            former,
            peers::addresses,
            new Joining.Listener() {
              @Override
              public void joined(JoinRecord record, Membership.Durable durable, LogSummary news) {
                joining = null;
                summary = news;
                shell.host.imported();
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
    JoinRecord record = summary.recordOf(shell.self());
    boolean isNew = record != null && shell.log.promise().time().compareTo(record.time()) < 0;
    begin(durable, found, isNew ? record : null);
  }

  private void begin(
      Membership.Durable durable, DiskCheck.Finding found, @Nullable JoinRecord record) {
    Member now =
        new Member(
            shell,
            peers,
            durable,
            summary,
            found,
            record,
            choice == null ? null : choice.successor(),
            () -> level.own().written(),
            attics,
            new Member.Listener() {
              @Override
              public void changed() {
                publish();
              }

              @Override
              public void settle() {
                publish();
                confirmations.settle();
              }

              @Override
              public void over(long after) {
                Incarnation.this.over(after);
              }

              @Override
              public void handOver(ReplicaId successor) {
                Incarnation.this.handOver(successor);
              }
            });
    member = now;
    now.start();
    publish();
  }

  /**
   * Ends this incarnation: stops acknowledging writes, and stores that fact before anything else.
   */
  void over(long after) {
    end(MembershipContext.over().getMessage());
    shell.then(
        shell.log.putState(LostEventRecovery.OVER, LostEventRecovery.over(after)),
        stored -> comeBack(),
        error -> {
          LOG.warn(
              "cannot store the end of incarnation {}; retrying: {}",
              shell.self(),
              error.toString());
          shell.later(Duration.ofMillis(500), () -> over(after));
        });
  }

  /** Ends this incarnation; the next start continues the database as the successor. */
  private void handOver(ReplicaId successor) {
    end(
        "this node is restarting as a new incarnation because a member is"
            + " unreachable after a crash");
    shell.then(
        shell.log.putState(Succession.STATE, new Succession.Choice(successor, true).encode()),
        stored -> {
          succeeded.complete(true);
          comeBack();
        },
        error -> shell.later(Duration.ofMillis(500), () -> handOver(successor)));
  }

  private void end(@Nullable String why) {
    over = true;
    phase = ReplicaLife.Phase.OVER;
    refusal = why;
  }

  /**
   * Restarts the node after the database lost confirmed commits, on which entities in memory may
   * depend. The next start asks the peers what they have of this replica.
   */
  void wentBack() {
    if (over) {
      return;
    }
    end("the database has lost commits that it had acknowledged; this node is" + " restarting");
    if (member != null) {
      member.stop();
    }
    shell.then(
        disk.wentBack(),
        stored -> shell.later(UNTIL_OTHERS_NOTICE, this::comeBack),
        error -> {
          over = false;
          shell.later(Duration.ofMillis(500), this::wentBack);
        });
  }

  private void comeBack() {
    end(MembershipContext.over().getMessage());
    succeeded.complete(false);
    shell.end();
    shell.host.comeBack();
  }

  /** Lets others see how it stands. */
  void publish() {
    Member now = member;
    if (over) {
      return;
    }
    publish(now);
    if (refusal == null) {
      disk.writes();
      staysUnlessSucceeded();
    }
  }

  /** Tells the host that this incarnation stays, unless a proposal can still end it. */
  private void staysUnlessSucceeded() {
    if (!over && (member == null || !member.hasPendingSuccessor())) {
      succeeded.complete(false);
    }
  }

  private void publish(@Nullable Member now) {
    if (now == null) {
      BootstrapDriver open = unformed;
      refusal =
          open != null
              ? open.refusesWrites()
              : joining != null ? "this replica is joining: " + joining.status() : refusal;
      return;
    }
    level.look(members());
    phase = now.lifetime().phase();
    refusal = now.refusesWrites();
    membership = now.membership();
    Frontier next = now.frontier();
    if (!next.equals(frontier)) {
      frontier = next;
      frontierListeners.forEach(Runnable::run);
    }
  }

  NodeDescription.State state() {
    return member != null
        ? NodeDescription.State.FORMED
        : unformed != null ? NodeDescription.State.UNFORMED : NodeDescription.State.JOINING;
  }

  /** Returns the members of this replica's set; empty if there is none. */
  private Collection<ReplicaId> members() {
    return member == null ? List.of() : member.set().members();
  }

  private TreeSet<ReplicaId> first() {
    return member == null ? new TreeSet<>() : member.first();
  }

  // What has come over the link

  void heard(ReplicaId replica, NodeDescription said) {
    peers.heard(replica, said);
    if (unformed != null) {
      unformed.heard(replica, said);
    }
  }

  /** Handles committed rows; before this replica is a member, only marks matter. */
  void stored(List<LogRow> rows) {
    if (member != null && !shell.isOver()) {
      member.stored(rows);
    } else {
      rows.forEach(row -> summary.take(row));
    }
    confirmations.settle();
  }

  // What is known; thread-safe

  Frontier frontier() {
    return frontier;
  }

  void onFrontier(Runnable listener) {
    frontierListeners.add(listener);
  }

  @Nullable String refusesWrites() {
    return refusal;
  }

  ReplicaLife.Phase phase() {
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
    return now == null ? rows : now.reachable(rows);
  }

  boolean isGivenUp(VersionVector rows) {
    Membership now = membership;
    return now != null && now.isGivenUp(rows);
  }

  boolean isRolledBack() {
    Membership now = membership;
    return now != null && now.isRolledBack();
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

  Confirmations confirmations() {
    return confirmations;
  }

  /** Returns the progress of an upgrade, for operators. */
  ReplicasStatus.Forms forms() {
    return level.status(members());
  }

  FormatVersionTracker level() {
    return level;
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
    }
    notes.addAll(level.notes());
    return notes;
  }

  private final class KnownSet implements Confirmations.Known {
    @Override
    public boolean isMember(ReplicaId replica) {
      ReplicaSet now = set();
      return now == null || now.isVoter(replica);
    }

    @Override
    public VersionVector safe() {
      return member == null ? VersionVector.empty() : member.safe();
    }
  }
}
