package dev.converge.replica.membership;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.ReplicaLifecycle;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.clock.HybridClock;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.finality.CatchUp;
import dev.converge.replica.membership.finality.FinalityRequests;
import dev.converge.replica.membership.finality.ReadBarrier;
import dev.converge.replica.membership.loss.LostEventRecovery;
import dev.converge.replica.membership.loss.Succession;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MajorityReads;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.membership.state.ReplicasHost;
import dev.converge.replica.membership.state.ReplicasSettings;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.replication.LinkSide;
import dev.converge.replica.replication.MembershipSide;
import dev.converge.replica.replication.ReplicaState;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One node's part in the replica set: who is a member, what is final, whether this node may write,
 * and how replicas join and retire. Each incarnation of the node's database has one instance.
 *
 * <p>Thread-safe, except for {@link #side}, which is called on the loop. Only {@link #start}
 * blocks. Stages complete on the loop.
 */
public final class Replicas implements ReplicaState {
  private static final Logger LOG = Loggers.of(Replicas.class);

  private final MembershipContext context;
  private final Incarnation incarnation;
  private final MajorityReads reads;
  private final ReadBarrier barrier;
  private final FinalityRequests finality;
  private final FinalityRequests urgentFinality;
  private volatile @Nullable String externalRefusal;

  /** The status with which the next incarnation begins, once it is to found a replica set. */
  private volatile @Nullable ReplicasStatus founder;

  /**
   * Creates a node's part in its replica set; {@link #start} begins it.
   *
   * @param loop runs all membership logic
   * @param blocking runs database calls, a few at a time
   * @param formerLogs the databases of former incarnations that {@link
   *     ReplicasHost#formerRecovered} was not called for, oldest first and open for reading
   * @param random the source of jitter
   */
  public Replicas(
      Scheduler loop,
      Executor blocking,
      ReplicaLog log,
      LinkSide link,
      HybridClock clock,
      ReplicasHost host,
      List<ReplicaLog> formerLogs,
      ReplicasSettings settings,
      Random random) {
    this.context = new MembershipContext(loop, blocking, log, link, clock, host, settings, random);
    this.incarnation = new Incarnation(context, formerLogs);
    this.reads = new MajorityReads(context, incarnation::roster);
    this.barrier = new ReadBarrier(context, () -> isSplit() ? null : incarnation.member());
    this.finality = new FinalityRequests(context, incarnation::member, false);
    this.urgentFinality = new FinalityRequests(context, incarnation::member, true);
    incarnation.onFrontier(() -> urgentFinality.reached(frontier().finalTime()));
  }

  /**
   * Loads the stored state and starts. Call it once, before any other method, when the link exists
   * and no command is accepted yet.
   *
   * @throws dev.converge.replica.journal.JournalException if the database cannot be read
   * @throws WireException if the stored state is damaged or has a newer format version
   */
  public void start() {
    start(null);
  }

  /**
   * Works like {@link #start()} for a database that may be known to lack commits.
   *
   * @param lost the incarnation that, by a record outside the database, had committed more
   */
  public void start(@Nullable ReplicaId lost) {
    incarnation.start(lost);
  }

  /** Returns when this replica last found commits lost, in Unix milliseconds; 0 if never. */
  public long latestLossMillis() {
    return incarnation.latestLossMillis();
  }

  /** Returns whether the database server may have lost commits that are not recovered yet. */
  public boolean isCheckingForLostCommits() {
    return incarnation.isCheckingForLostCommits();
  }

  /**
   * Has the other members suspend this one, if they can. Call it after all writers have stopped.
   *
   * @return completes when that is decided or impossible, and at the latest after the limit
   */
  public CompletionStage<Void> depart(Duration limit) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    context.runOrFail(
        done,
        () -> {
          Member member = incarnation.member();
          if (member == null) {
            done.complete(null);
          } else {
            new Departure(context, member, incarnation.confirmations(), done).start(limit);
          }
        });
    return done.exceptionally(_ -> null);
  }

  /** Records a clean shutdown and stops. Call it after all writers have stopped. */
  public CompletionStage<Void> close() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    context.runOrFail(
        closed,
        () ->
            context.then(
                incarnation.disk().closing(),
                _ -> {
                  context.end();
                  closed.complete(null);
                },
                error -> {
                  context.end();
                  closed.completeExceptionally(error);
                }));
    return closed.exceptionally(error -> {
      LOG.debug("the replica set did not close cleanly", error);
      return null;
    });
  }

  /** Fails the pending and all later requests. Call it once the loop runs no more tasks. */
  public void failRequests() {
    context.failRequests();
  }

  /** Returns the interface to pass to the peer link. */
  public MembershipSide side() {
    return new LinkAdapter(context, incarnation);
  }

  // Queries from the node's entities

  @Override
  public Frontier frontier() {
    return incarnation.frontier();
  }

  @Override
  public void onFrontier(Runnable listener) {
    incarnation.onFrontier(listener);
  }

  @Override
  public @Nullable String refusesWrites() {
    String refusal = incarnation.refusesWrites();
    return refusal != null ? refusal : externalRefusal;
  }

  /**
   * Returns why the membership refuses writes, regardless of {@link #suspendWrites}; null if it
   * does not.
   */
  public @Nullable String membershipRefusal() {
    return incarnation.refusesWrites();
  }

  /** Refuses commands for a reason that lies outside the membership; null ends that. */
  public void suspendWrites(@Nullable String reason) {
    externalRefusal = reason;
  }

  /** Returns the phase of this incarnation; {@code JOINING} as long as it belongs to no set. */
  public ReplicaLifecycle.Phase phase() {
    return incarnation.phase();
  }

  /**
   * Completes when the check after a machine crash is over, or at the start if none is needed, but
   * not while a proposed successor can still be admitted.
   *
   * @return true if the next start continues the database as a {@link #successor}
   */
  public CompletionStage<Boolean> succeeded() {
    return incarnation.succeeded();
  }

  /**
   * Chooses no successor from now on, for a host that does not restart by itself. A proposal cannot
   * be taken back, so the host must still await {@link #succeeded}, which completes soon if there
   * is none.
   */
  public void keepIncarnation() {
    context.maySucceed = false;
  }

  @Override
  public @Nullable ReplicaSet set() {
    return incarnation.set();
  }

  @Override
  public @Nullable ReplicaSet activeSet() {
    Roster roster = incarnation.roster();
    return roster == null ? null : roster.active();
  }

  @Override
  public long reopenedIn() {
    Roster roster = incarnation.roster();
    return roster == null ? 0 : roster.reopenedIn(context.self());
  }

  /** Returns the members whose logs are closed until they return. */
  public Set<ReplicaId> suspended() {
    Roster roster = incarnation.roster();
    return roster == null ? Set.of() : roster.suspended();
  }

  /**
   * Returns whether writes of a suspended member may still return, although the final time has
   * passed them. Read the final time first.
   */
  public boolean hasPendingTail() {
    return !incarnation.tails().cutOffs().isEmpty();
  }

  /** Works like {@link #hasPendingTail}, but ignores released members. */
  public boolean hasAwaitedTail() {
    return incarnation.tails().cutOffs().keySet().stream().anyMatch(log -> !isReleased(log.name()));
  }

  @Override
  public boolean isReleased(String name) {
    Roster roster = incarnation.roster();
    return roster != null
        && roster.suspended().stream()
            .anyMatch(member -> member.name().equals(name) && roster.isReleased(member));
  }

  @Override
  public boolean awaitsTail(VersionVector rows) {
    return incarnation.tails().includeAny(rows, context.log.held());
  }

  /** Returns the set of epoch 0, which identifies the cluster; null before this node is in one. */
  public @Nullable ReplicaSet firstSet() {
    return incarnation.firstSet();
  }

  @Override
  public VersionVector ownFloor() {
    return incarnation.ownFloor();
  }

  @Override
  public VersionVector reachable(VersionVector rows) {
    return incarnation.reachable(rows);
  }

  @Override
  public boolean isGivenUp(VersionVector rows) {
    return incarnation.isGivenUp(rows);
  }

  @Override
  public boolean isLost(VersionVector rows) {
    return incarnation.isLost(rows);
  }

  @Override
  public boolean hasUnrecovered(String key) {
    return context.unrecovered.contains(key);
  }

  @Override
  public CompletionStage<List<ReplicaId>> heldBackBy() {
    return status().thenApply(Replicas::awaited).exceptionally(_ -> List.of());
  }

  private static List<ReplicaId> awaited(ReplicasStatus now) {
    // Under load some member always holds back the last few milliseconds.
    return now.finalityLagMillis() < 1_000 ? List.of() : now.heldBackBy();
  }

  /** Returns whether the cluster began with a restore to an earlier moment than its backup's. */
  public boolean isRolledBack() {
    return incarnation.isRolledBack();
  }

  /**
   * Returns whether a peer belongs to another replica set, so that no data may be exchanged with
   * it; null until it has said so. Does not block.
   */
  public @Nullable Boolean isForeign(String peer) {
    return incarnation.peers().sets().verdictOn(peer);
  }

  /** Calls a listener, which must not block, whenever {@link #isForeign} has changed for a peer. */
  public void onForeignPeers(Runnable listener) {
    incarnation.peers().sets().onChange(listener);
  }

  /** Returns whether a configured peer is foreign, so that no majority may be confirmed. */
  public boolean isSplit() {
    return incarnation.peers().sets().isSplit();
  }

  /** Returns whether the node of this name was retired and has not joined again. */
  public boolean isRetired(String name) {
    return incarnation.isRetired(name);
  }

  @Override
  public CompletionStage<Void> heldBy(int replicas, VersionVector rows, Duration limit) {
    return incarnation.confirmations().await(replicas, rows, limit, true);
  }

  /** Works like {@link #heldBy} for a majority, but leaves replication at its own pace. */
  public CompletionStage<Void> whenSafe(VersionVector rows, Duration limit) {
    return incarnation.confirmations().await(0, rows, limit, false);
  }

  @Override
  public CompletionStage<VersionVector> majorityHolds(Duration limit) {
    return reads.read(limit);
  }

  /**
   * Asks all members to make the present time final, even if nothing is being written. The request
   * may be lost, so repeat it while you wait; members are asked at most once a second.
   */
  public void requestFinality() {
    context.run(finality::request);
  }

  @Override
  public void hurryFinality() {
    context.run(urgentFinality::request);
  }

  @Override
  public void hurryFinality(HybridTimestamp time) {
    urgentFinality.await(time);
  }

  @Override
  public CompletionStage<VersionVector> allHold() {
    return barrier.join();
  }

  // Operator requests

  /**
   * Completes when this node has all rows that the reachable members had at the time of the call.
   *
   * @return fails with a {@link MembershipException} if this node is not in a replica set yet, and
   *     with a {@link TimeoutException} after {@code limit}
   */
  public CompletionStage<Void> catchUp(Duration limit) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    context.runOrFail(
        done,
        () -> {
          ReplicaSet set = activeSet();
          if (set == null) {
            done.completeExceptionally(
                new MembershipException("this node does not belong to a replica set yet"));
          } else {
            CatchUp.with(set, context, limit, done);
          }
        });
    return done;
  }

  /**
   * Works like {@link #catchUp}, but needs a majority if the others can form one without this node,
   * because they may have acknowledged or finalized writes that it lacks.
   *
   * @return fails with a {@link TimeoutException}
   */
  public CompletionStage<Void> catchUpForBackup(Duration limit) {
    ReplicaSet set = set();
    CompletionStage<Void> done =
        set != null && set.voters().size() > 2
            ? majorityHolds(limit).thenCompose(_ -> catchUp(limit))
            : catchUp(limit);
    return done.exceptionallyCompose(error ->
        CompletableFuture.failedFuture(
            new TimeoutException(
                ("the backup could lack writes (" + Failures.cause(error).getMessage() + ")")
                    + "; retry, back up another node, or accept that with"
                    + " --possibly-incomplete (complete=false)")));
  }

  /**
   * Retires replicas permanently, so that the others no longer wait for them. Name every
   * unreachable member, because all remaining members must respond. A retired replica that is still
   * running rejoins as a new incarnation, with the writes that only it had acknowledged; stop a
   * node first if it must not return.
   *
   * @param replicas configured names or complete replica ids
   * @param force whether to decide without a majority. <strong>Unsafe</strong> if a retired replica
   *     is running and decides another change meanwhile. It also ends a check for lost commits that
   *     waits only for these replicas. A suspended node that retires all active members founds a
   *     new replica set with its journal, as a restore does
   * @return the set without them; fails with a {@link MembershipException} if the change is not
   *     possible, and with a {@link TimeoutException} if it was not decided within {@code limit},
   *     although it may still be decided later
   */
  public CompletionStage<ReplicaSet> retire(
      Collection<String> replicas, boolean force, Duration limit) {
    CompletableFuture<ReplicaSet> response = new CompletableFuture<>();
    List<String> names = List.copyOf(replicas);
    context.runOrFail(
        response,
        () -> {
          Member now = incarnation.member();
          try {
            if (now == null) {
              throw new MembershipException(
                  "this node cannot change the replica set now: it is not a member yet; use another node");
            }
            boolean isOutside = !now.epochs().isActive() || now.outdated().holds();
            if (isOutside && !force) {
              throw new MembershipException(
                  "this node cannot change the replica set: it is suspended or retired, or its journal is outdated; use another node, or retire all active members with --force");
            }
            TreeSet<ReplicaId> members = new TreeSet<>(OperatorView.resolve(names, now.set()));
            if (isOutside || (force && now.epochs().lacksBaseWithout(members))) {
              found(now, members, limit, response);
              return;
            }
            if (force && !members.contains(context.self())) {
              now.lossCheck().abandon(members);
            }
            if (!now.lifecycle().isActive()) {
              throw new MembershipException(
                  "this node cannot change the replica set now: "
                      + now.refusesWrites()
                      + "; use another node, or accept the possible loss by retiring all awaited"
                      + " members with --force");
            }
            now.proposals()
                .retire(members, force, limit)
                .whenComplete((next, error) -> {
                  if (error == null) {
                    response.complete(next);
                  } else {
                    response.completeExceptionally(error);
                  }
                });
          } catch (MembershipException e) {
            response.completeExceptionally(e);
          }
        });
    return response;
  }

  /** Carries out the forced retirement at a replica that cannot decide a change. */
  private void found(
      Member member, Set<ReplicaId> retired, Duration limit, CompletableFuture<ReplicaSet> done) {
    TreeSet<String> left = new TreeSet<>();
    member.epochs().roster().active().voters().forEach(it -> left.add(it.name()));
    retired.forEach(it -> left.remove(it.name()));
    left.remove(context.self().name());
    if (member.isOver()) {
      throw MembershipContext.over();
    } else if (!left.isEmpty()) {
      throw new MembershipException(
          "this node is suspended or lacks data, and cannot change the replica set while %s remain in it; use one of these nodes, or retire them too"
              .formatted(left));
    }
    ReplicaId successor = context.nextIncarnation();
    LOG.warn("{} retires all members, and founds a replica set as {}", context.self(), successor);
    member.stop();
    context.later(
        limit,
        () ->
            done.completeExceptionally(
                new TimeoutException(
                    "the journal cannot commit; the retirement takes effect once it can")));
    incarnation.found(
        successor,
        () -> {
          founder = OperatorView.ofFounder(successor, refusesWrites());
          done.complete(new ReplicaSet(1, new TreeSet<>(List.of(successor))));
        });
  }

  /**
   * Treats this node's database as an old backup: it accepts no more writes, and the node continues
   * as a new incarnation, which recovers the writes that only this database has.
   *
   * @return completed before {@link ReplicasHost#comeBack} is called; fails with a {@link
   *     MembershipException} if the replica set has no other member
   */
  public CompletionStage<Void> restored() {
    return restored(false);
  }

  /**
   * Works like {@link #restored()}, but refuses unless a peer with data is reachable. If the
   * configured peers belong to another replica set, the new incarnation joins that one.
   */
  public CompletionStage<Void> rejoin() {
    return restored(true);
  }

  private CompletionStage<Void> restored(boolean needsPeer) {
    CompletableFuture<Void> response = new CompletableFuture<>();
    context.runOrFail(
        response,
        () -> {
          if (incarnation.move().isWanted()) {
            incarnation.move().rejoin(response);
            return;
          }
          Member now = incarnation.member();
          if (now != null && now.set().members().size() == 1 && !now.epochAudit().hasOtherSide()) {
            response.completeExceptionally(alone(context.self()));
            return;
          }
          if (needsPeer && !incarnation.peers().reachesMember()) {
            response.completeExceptionally(
                new MembershipException(
                    "no other member is reachable, so this replica would stay empty; nothing was"
                        + " changed. Start a member first, or continue with the local data by"
                        + " retiring the others with --force"));
            return;
          }
          incarnation.over(LostEventRecovery.AS_RETIRED);
          response.complete(null);
        });
    return response;
  }

  /**
   * Handles a database that has lost confirmed commits. Nothing more is accepted, and {@link
   * ReplicasHost#comeBack} is called; the next start gets back what the others have, or continues
   * as a new incarnation.
   */
  public void wentBack() {
    context.run(incarnation::lostCommits);
  }

  /**
   * Returns whether this database's incarnation has ended, so that the database must be set aside
   * and replaced by an empty one. Blocks on the database.
   */
  public static boolean isOver(ReplicaLog log) {
    return log.state(LostEventRecovery.OVER).isPresent();
  }

  /** Returns the incarnation that is due to take over this database. Blocks on the database. */
  public static Optional<ReplicaId> successor(ReplicaLog log) {
    return Succession.Choice.in(log)
        .filter(Succession.Choice::isDue)
        .map(Succession.Choice::successor);
  }

  /** Returns the named values that the {@link #successor} starts with. Blocks on the database. */
  public static Map<String, byte[]> statesOf(ReplicaId successor, ReplicaLog log) {
    return Succession.statesOf(successor, log);
  }

  /**
   * Marks the database of a stopped node as restored from an older copy, for its next start.
   *
   * @throws MembershipException if the replica set has no other member, so that there is nobody to
   *     be behind
   */
  public static CompletionStage<Void> markRestored(ReplicaLog log) {
    log.state(Epochs.STATE)
        .map(MembershipCodec::durable)
        .map(Membership::of)
        .filter(membership -> membership.set().members().size() == 1)
        .ifPresent(_ -> {
          throw alone(log.self());
        });
    return log.putState(
        LostEventRecovery.OVER, LostEventRecovery.over(LostEventRecovery.AS_RETIRED));
  }

  /**
   * Adds a node that no configuration names, so that it can join. The other nodes learn its address
   * from this one.
   *
   * @param address {@code host:port}
   */
  public void introduce(String name, String address) {
    context.run(() -> incarnation.peers().learn(name, Map.of(name, address)));
  }

  private static MembershipException alone(ReplicaId self) {
    return new MembershipException(
        self
            + " is the only replica, so there is no peer to recover from; it continues"
            + " with the data of the backup");
  }

  /** Disconnects from a permanently removed node that no configuration names any more. */
  public void forget(String name) {
    context.run(() -> incarnation.peers().forget(name));
  }

  /** Returns the current status of the set. */
  public CompletionStage<ReplicasStatus> status() {
    ReplicasStatus next = founder;
    if (next != null) {
      return CompletableFuture.completedFuture(next);
    }
    CompletableFuture<ReplicasStatus> response = new CompletableFuture<>();
    context.runOrFail(
        response,
        () -> {
          incarnation.publish();
          response.complete(
              new OperatorView(context, incarnation.peers(), incarnation.confirmations())
                  .status(
                      incarnation.member(),
                      frontier().finalTime(),
                      incarnation.state(),
                      refusesWrites(),
                      incarnation.notes()));
        });
    return response;
  }
}
