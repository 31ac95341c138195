package dev.converge.replica.entity.hooks;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.hooks.HookLedger.Report;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.PeerRequests;
import dev.converge.replica.wire.CborRecords;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the hooks of one {@link HookGroup} for this node's log, for those of the members that it
 * supersedes and, if it is the smallest voter, for those of retired and suspended replicas. Nodes
 * exchange their {@link HookLedger}, so that a successor resumes where a replica stopped.
 * Thread-safe.
 */
final class Hooks {
  private static final Logger LOG = Loggers.of(Hooks.class);
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration ENTITY_LIMIT = Duration.ofSeconds(1);
  private static final int TICKS_PER_EXCHANGE = 5;

  // Together they stay below the five seconds that a stopping node gives its entities.
  private static final Duration STOP_CALLS = Duration.ofSeconds(3);
  private static final Duration STOP_EXCHANGE = Duration.ofMillis(500);

  /** Own events stay in memory for their hook, but not when it lags by more rows than this. */
  private static final long MAX_HELD_ROWS = 100_000;

  private final EntityRuntime runtime;
  private final HookGroup group;
  private final String topic;
  private final HookLedger ledger;
  private final HookCalls calls;
  private final TurnNotices notices;
  private volatile OriginHooks own;
  private final Map<ReplicaId, OriginHooks> logs = new ConcurrentHashMap<>();
  private final AtomicBoolean exchanging = new AtomicBoolean();
  private volatile @Nullable Report stored;
  private volatile @Nullable ReplicaSet lastSet;
  private volatile boolean stopped;

  /**
   * Completes when the logs that were handed over have stored their progress. Changed under the
   * lock of {@link #logs}.
   */
  private volatile CompletionStage<Void> handedOver = CompletableFuture.completedFuture(null);

  /** Used by {@link #tick} alone. */
  private long ticks;

  /** Resumes from the ledger's progress. Blocks shortly on the database. */
  Hooks(EntityRuntime runtime, HookLedger ledger, HookCalls calls) {
    this.runtime = runtime;
    this.ledger = ledger;
    this.calls = calls;
    this.group = calls.group();
    this.topic = group.isNamed() ? "reactions/" + group.id() : "final-hooks";
    this.notices =
        new TurnNotices(
            runtime.parts().peers(), runtime.self().name(), group.id(), this::isOpenHere);
    this.own = new OriginHooks(runtime, runtime.self(), calls, ledger, notices);
    logs.put(runtime.self(), own);
    runtime.parts().peers().handle(topic, this::respond);
    if (group.isNamed()) {
      runtime.parts().peers().handle(turnTopic(), bytes -> encoded(reportOn(bytes)));
      notices.serve();
    }
  }

  /** A request to the runner of a log about one entity. */
  record EntityRequest(String origin, String key) {}

  /**
   * The exact progress for that entity, and the group's {@linkplain HookLedger#targets targets}.
   */
  record EntityProgress(HookProgress progress, List<String> targets) {}

  /**
   * An entity's progress, with what a later call must have to follow the commands of those done.
   *
   * @param token covers these commands within this partition; null if others may have sent some
   */
  record TurnReport(EntityProgress entity, @Nullable String token) {}

  private String turnTopic() {
    return "reaction-turn/" + group.id();
  }

  HookLedger ledger() {
    return ledger;
  }

  /** Returns whether this node runs the group for a log, or another has reported that it does. */
  boolean isRunFor(ReplicaId origin) {
    return logs.containsKey(origin) || ledger.knows(origin);
  }

  /** Records that a call of this group sends a command to an entity of a type. */
  void sendsTo(String type) {
    if (ledger.addTargets(List.of(type))) {
      store();
    }
  }

  /** Returns what this node knows of an entity's progress in a log; exact if it runs that log. */
  HookProgress progressOf(ReplicaId origin, String key) {
    OriginHooks log = logs.get(origin);
    return log == null ? ledger.progress(origin) : log.with(queue -> queue.progressOf(key));
  }

  /**
   * Works like {@link #progressOf}, but asks the log's runner. If that is down, the result is its
   * last report, which may show calls as open that are done.
   */
  CompletionStage<TurnReport> requestProgressOf(ReplicaId origin, String key) {
    ReplicaId runner = presentRunner(origin);
    if (runner.equals(runtime.self())) {
      return CompletableFuture.completedFuture(new TurnReport(known(origin, key), null));
    }
    byte[] request = CborRecords.write(new EntityRequest(origin.toString(), key));
    return runtime
        .parts()
        .peers()
        .ask(runner.name(), turnTopic(), request, ENTITY_LIMIT)
        .thenApply(bytes -> CborRecords.readPartial(bytes, TurnReport.class))
        .thenApply(report -> {
          ledger.addTargets(report.entity().targets());
          return report;
        })
        .exceptionally(_ -> new TurnReport(known(origin, key), null));
  }

  private ReplicaId presentRunner(ReplicaId origin) {
    ReplicaSet set = runtime.parts().replicas().activeSet();
    return logs.containsKey(origin) ? runtime.self() : set == null ? origin : runnerOf(origin, set);
  }

  private EntityProgress known(ReplicaId origin, String key) {
    return new EntityProgress(progressOf(origin, key), List.copyOf(ledger.targets()));
  }

  private TurnReport reportOn(byte[] bytes) {
    EntityRequest request = CborRecords.read(bytes, EntityRequest.class);
    ReplicaId origin = ReplicaId.parse(request.origin());
    EntityProgress progress = known(origin, request.key());
    // Read after the progress. A node that refuses writes may still be recovering its own.
    boolean hasAll =
        origin.equals(runtime.self()) && runtime.parts().replicas().refusesWrites() == null;
    return new TurnReport(progress, hasAll ? SessionToken.of(runtime.log().held()).text() : null);
  }

  private static CompletionStage<byte[]> encoded(Record response) {
    return CompletableFuture.completedFuture(CborRecords.write(response));
  }

  /** See {@link TurnNotices#await}. */
  CompletionStage<Boolean> awaitDone(ReplicaId origin, HookQueue.Entry entry) {
    return notices.await(
        presentRunner(origin).name(),
        new TurnNotices.Call(origin.toString(), entry.lsn()),
        entry.key());
  }

  private boolean isOpenHere(TurnNotices.Watch watch) {
    ReplicaId origin = ReplicaId.parse(watch.call().origin());
    return logs.containsKey(origin)
        && progressOf(origin, watch.key()).isOpen(watch.key(), watch.call().lsn());
  }

  HookGroup group() {
    return group;
  }

  /** Returns the runners of this node's log and of the logs that it has taken over. */
  Collection<OriginHooks> logs() {
    return logs.values();
  }

  void committed(List<LogRow> rows) {
    for (LogRow row : rows) {
      OriginHooks hooks = logs.get(row.origin());
      if (hooks != null) {
        hooks.committed(row);
      }
      if (!group.receivesErasures()
          && row.entry() instanceof LogEntry.Event event
          && runtime.isErased(event.key())) {
        logs().forEach(log -> log.forget(event.key()));
        ledger.forget(event.key());
      }
    }
    if (!group.awaitsFinality()) {
      // The frontier does not advance while a member is down.
      runtime.executor().execute(this::turn);
    }
  }

  /** Signals that a joining node has received the cluster's history. */
  void imported() {
    ledger.imported(runtime.log().held());
    store();
  }

  /** Starts the calls that are due; called when the frontier has moved. */
  void turn() {
    logs().forEach(OriginHooks::turn);
  }

  /** Runs due hooks, and stores and exchanges the progress; called every second. */
  void tick() {
    if (stopped) {
      return;
    }
    turn();
    logs().forEach(OriginHooks::saveIfIdle);
    ReplicaSet set = runtime.parts().replicas().activeSet();
    if ((++ticks % TICKS_PER_EXCHANGE == 0 || !Objects.equals(set, lastSet) || own.isOutdated())
        && exchanging.compareAndSet(false, true)) {
      lastSet = set;
      CompletionStage<Void> report = own.isOutdated() ? takeBack() : exchange(LIMIT);
      var unused =
          report
              .thenRunAsync(this::takeOver, runtime.blocking())
              .whenComplete((_, error) -> exchanged(error));
    }
  }

  /** Continues the own log where the node that ran it during a suspension has stopped. */
  private CompletionStage<Void> takeBack() {
    if (runtime.parts().replicas().refusesWrites() != null) {
      return CompletableFuture.allOf(); // the others may not know of the return yet
    }
    return own.stop()
        .thenCompose(_ -> exchange(LIMIT))
        .thenRunAsync(
            () -> {
              synchronized (this) {
                if (!stopped) {
                  own = new OriginHooks(runtime, runtime.self(), calls, ledger, notices);
                  logs.put(runtime.self(), own);
                }
              }
            },
            runtime.blocking());
  }

  private void exchanged(@Nullable Throwable error) {
    exchanging.set(false);
    if (error != null) {
      LOG.info("hooks of retired replicas are postponed: {}", error.getMessage());
    }
  }

  /** Returns the LSN after which own events stay in their entities' memory. */
  long holdBehind() {
    return Math.max(own.savedMark(), runtime.log().held().get(runtime.self()) - MAX_HELD_ROWS);
  }

  /** Returns whether a hook still needs any of an entity's rows up to {origin → LSN}. */
  boolean needs(String key, VersionVector rows) {
    for (Map.Entry<ReplicaId, Long> end : rows.entries().entrySet()) {
      long lsn = end.getValue();
      OriginHooks log = logs.get(end.getKey());
      if (log == null
          ? ledger.progress(end.getKey()).waits(key, lsn)
          : log.with(queue -> queue.mark() < lsn || queue.failing().waits(key, lsn))) {
        return true;
      }
    }
    return false;
  }

  /** Lets running calls end, and stores the progress and sends it to the peers. */
  CompletionStage<Void> stop() {
    synchronized (this) {
      stopped = true;
    }
    return all(logs(), OriginHooks::stop)
        .completeOnTimeout(null, STOP_CALLS.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(_ -> all(logs(), OriginHooks::save))
        .thenCompose(_ -> exchange(STOP_EXCHANGE))
        .exceptionally(error -> {
          LOG.warn(
              "{} cannot store the progress of hooks; some will be called again",
              runtime.self(),
              error);
          return null;
        });
  }

  private static <T> CompletableFuture<Void> all(
      Collection<T> items, Function<T, CompletionStage<?>> action) {
    return CompletableFuture.allOf(
        items.stream()
            .map(item -> action.apply(item).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  private byte[] report() {
    ReplicaSet set = runtime.parts().replicas().activeSet();
    return CborRecords.write(ledger.report(set != null && set.contains(runtime.self())));
  }

  private CompletionStage<byte[]> respond(byte[] request) {
    merge(request);
    // A peer takes over a log right after this reply, which must therefore include all its calls.
    ReplicaSet set = runtime.parts().replicas().activeSet();
    if (set != null) {
      handOver(set);
    }
    return handedOver.thenApply(_ -> report());
  }

  /** Never fails: a peer without hooks does not answer. */
  private CompletionStage<Void> exchange(Duration limit) {
    PeerRequests peers = runtime.parts().peers();
    byte[] report = report();
    return all(
        peers.peers(),
        peer ->
            peers.ask(peer, topic, report, limit).thenAccept(this::merge).exceptionally(_ -> null));
  }

  private void merge(byte[] report) {
    try {
      ledger.merge(CborRecords.readPartial(report, HookLedger.Report.class), runtime.self());
      store();
    } catch (WireException e) {
      LOG.warn("cannot decode a peer's hook progress report: {}", e.getMessage());
    }
  }

  private void store() {
    synchronized (ledger) { // so that reports are written in order
      Report report = ledger.report(true);
      if (!report.equals(stored)) {
        stored = report;
        HookMarks.save(runtime.log(), group, report)
            .whenComplete((_, error) -> stored = error == null ? stored : null);
      }
    }
  }

  private synchronized void takeOver() {
    store();
    ReplicaSet set = runtime.parts().replicas().activeSet();
    if (stopped || set == null) {
      return;
    }
    // Without progress of its own, a node must first hear from every member that could have some.
    boolean hasAskedAll =
        set.voters().stream()
            .filter(member -> !member.equals(runtime.self()))
            .allMatch(member -> runtime.parts().peers().peers().contains(member.name()));
    handOver(set);
    for (ReplicaId origin : runtime.log().held().entries().keySet()) {
      if (runnerOf(origin, set).equals(runtime.self())
          && !logs.containsKey(origin)
          && (set.contains(origin) || hasAskedAll || ledger.knows(origin))) {
        LOG.info(
            "this node takes over {} of the former replica {}",
            group.isNamed() ? group.shown() : "the hooks",
            origin);
        logs.put(origin, new OriginHooks(runtime, origin, calls, ledger, notices));
      }
    }
    turn();
  }

  /** Returns the replica that runs a log's hooks. A successor has its predecessor's progress. */
  static ReplicaId runnerOf(ReplicaId origin, ReplicaSet set) {
    return set.voters().stream()
        .filter(voter -> set.contains(origin) && voter.name().equals(origin.name()))
        .findFirst()
        .orElse(set.voters().first());
  }

  /** Stops the logs that have another runner now; see {@link #handedOver}. */
  private void handOver(ReplicaSet set) {
    synchronized (logs) {
      for (Map.Entry<ReplicaId, OriginHooks> running : List.copyOf(logs.entrySet())) {
        ReplicaId origin = running.getKey();
        if (!origin.equals(runtime.self()) && !runnerOf(origin, set).equals(runtime.self())) {
          OriginHooks log = running.getValue();
          logs.remove(origin);
          CompletionStage<Void> saved =
              log.stop().thenCompose(_ -> log.save()).exceptionally(_ -> null);
          handedOver = handedOver.thenCompose(_ -> saved);
        }
      }
    }
  }
}
