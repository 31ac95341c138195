package dev.converge.node.sync;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Limits;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.recording.Recorder;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.PeerQuestions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.membership.Replicas;
import dev.converge.pekko.memory.MemoryBudget;
import dev.converge.pekko.threads.Worker;
import dev.converge.pekko.wire.LogEntry;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * All that a node runs for devices, wired together. Changes are tracked from the first device on,
 * so a node without devices pays nothing for them. Thread-safe.
 */
public final class Edge implements AutoCloseable {
  /** The most entities whose last change is kept in memory, and the estimated heap of each. */
  private static final int RECENT = 100_000;

  private static final int RECENT_BYTES = 350;

  private static final Duration TICK = Duration.ofSeconds(5);

  private final Entities entities;
  private final Replicas replicas;
  private final ReplicaLog log;
  private final Worker worker;
  private final RecentChanges recent;
  private final IndexFollower index;
  private final DeviceRegistry registry;
  private final Gateway gateway;
  private final RoomRelay relay;
  private final DeviceDirectory directory;
  private final Recorder recorder;
  private boolean isTracking;

  /**
   * The rows held at the last tick: listeners have long been told of them, unless they were
   * imported.
   */
  private VersionVector heldBefore;

  /**
   * Starts the edge of a node.
   *
   * @param conflicts what conflicts and decisions are towards the outside
   * @param executor for short work that follows commits
   * @param ended is given an error that ends one of the threads
   */
  public Edge(
      NodeConfig config,
      Entities entities,
      Replicas replicas,
      JournalDatabase log,
      PeerQuestions peers,
      Collection<HostedType<?, ?, ?>> types,
      Conflicts conflicts,
      SyncMetrics metrics,
      MemoryBudget budget,
      Executor executor,
      CompletableFuture<Throwable> ended) {
    this.entities = entities;
    this.replicas = replicas;
    this.log = log;
    EdgeConfig edge = config.edge();
    Limits limits =
        new Limits(
            edge.maxWrites(),
            edge.maxWriteBytes(),
            (int) Math.min(config.maxBodyBytes(), Integer.MAX_VALUE));
    recorder = new Recorder(entities, log, types);
    NodeSide node = new ThisNode(executor);
    worker = new Worker("edge", 2, ended);
    heldBefore = log.held();
    GatewayMemory memory = new GatewayMemory(budget);
    recent =
        new RecentChanges(
            (int) Math.min(RECENT, 1 + memory.recentChanges() / RECENT_BYTES),
            heldBefore,
            executor);
    index = new IndexFollower(config.dataDir(), log, metrics, ended);
    registry = new DeviceRegistry(entities, log, worker);
    gateway =
        new Gateway(
            config.name(),
            node,
            recent,
            types,
            limits,
            conflicts,
            metrics,
            Pace.USUAL,
            edge,
            memory);
    gateway.connect(peers, executor);
    relay = new RoomRelay(config.name(), gateway.rooms(), peers, node::now, executor);
    directory =
        new DeviceDirectory(
            config.name(), gateway.sessions(), registry, peers, node::now, executor);
    registry.follow(device -> executor.execute(() -> gateway.review(device::equals)));
    worker.repeat(TICK, TICK, () -> tick(node.now()));
  }

  /** Returns the way in for messages of devices. */
  public Gateway gateway() {
    return gateway;
  }

  /** Returns the enrolled and revoked devices. */
  public DeviceRegistry registry() {
    return registry;
  }

  /** Returns the list of devices for operators. */
  public DeviceDirectory directory() {
    return directory;
  }

  /** Returns the recorder of the gateway's traffic. */
  public Recorder recorder() {
    return recorder;
  }

  private synchronized void track() {
    if (!isTracking) {
      index.start();
      log.addRowListener(recent);
      recent.skipTo(log.held());
      registry.reload();
      isTracking = true;
    }
  }

  private void tick(long now) {
    if (!recent.upTo().covers(heldBefore)) {
      registry.reload();
      recent.skipTo(heldBefore);
      gateway.review(device -> true);
    }
    heldBefore = log.held();
    gateway.expire(now);
    relay.refresh();
  }

  @Override
  public void close() {
    worker.shutdown();
    index.close();
  }

  private final class ThisNode implements NodeSide {
    private final Executor executor;

    ThisNode(Executor executor) {
      this.executor = executor;
    }

    @Override
    public Executor executor() {
      return executor;
    }

    @Override
    public long now() {
      return entities.clock().now().millis();
    }

    @Override
    public long finalTo() {
      // Of the last millisecond there may be more.
      return Math.max(0, entities.finalTime().millis() - 1);
    }

    @Override
    public void requestFinality() {
      replicas.requestFinality();
    }

    @Override
    public boolean isGivenUp(VersionVector rows) {
      return replicas.isGivenUp(rows);
    }

    @Override
    public boolean isRolledBack() {
      return replicas.isRolledBack();
    }

    @Override
    public VersionVector held() {
      return log.held();
    }

    @Override
    public VersionVector reachable(VersionVector rows) {
      return replicas.reachable(rows);
    }

    @Override
    public boolean hasWholeLog(ReplicaId origin) {
      ReplicaSet set = replicas.set();
      // A node that refuses writes may still be fetching its own rows.
      return set != null
          && replicas.refusesWrites() == null
          && (origin.equals(log.self()) || set.members().size() == 1);
    }

    @Override
    public CompletionStage<LogMatch> match(ReplicaId origin, long lsn, long time) {
      return CompletableFuture.supplyAsync(() -> LogMatch.in(log, origin, lsn, time), worker);
    }

    @Override
    public CompletionStage<Void> safe(SessionToken rows, Duration limit) {
      return replicas.heldBy(0, rows.positions(), limit);
    }

    @Override
    public CompletionStage<List<String>> ids(
        EntityType<?, ?, ?> type, String prefix, String after, int limit) {
      return CompletableFuture.supplyAsync(
          () -> entities.idsWithErased(type, prefix, after, limit), worker);
    }

    @Override
    public CompletionStage<Optional<Listing>> changed(
        VersionVector place, Wanted want, String after, int limit) {
      return index.since(place, want, after, limit);
    }

    @Override
    public CompletionStage<Boolean> isWrittenBy(VersionVector rows, String author) {
      return CompletableFuture.supplyAsync(
          () ->
              !rows.isEmpty()
                  && rows.lastDots().stream()
                      .map(last -> log.row(last.replica(), last.sequence()))
                      .allMatch(
                          row ->
                              row.isPresent()
                                  && row.get().entry() instanceof LogEntry.Event event
                                  && author.equals(event.record().fields().author())),
          worker);
    }

    @Override
    public Optional<Recorder> recording() {
      return Optional.of(recorder).filter(Recorder::isOn);
    }

    @Override
    public CompletionStage<DeviceRecord> device(String name) {
      track(); // every session begins with this question
      return registry.find(name);
    }

    @Override
    public <C, E, S> EntityRef<C, E, S> entity(EntityType<C, E, S> type, String id) {
      return entities.get(type, id);
    }
  }
}
