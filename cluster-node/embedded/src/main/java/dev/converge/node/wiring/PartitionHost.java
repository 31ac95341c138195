package dev.converge.node.wiring;

import dev.converge.node.cluster.internal.Channels;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.storage.CommitWitness;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.types.DocumentSettings;
import dev.converge.node.types.ReplacedTypes;
import dev.converge.pekko.Entities;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.NodeParts;
import dev.converge.replica.Partition;
import dev.converge.replica.connection.PartitionTransport;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.lifecycle.Housekeeping;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.lifecycle.Replication;
import dev.converge.replica.membership.Replicas;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.peer.PeerLink;
import dev.converge.replica.requests.LinkRequests;
import dev.converge.replica.trace.WriteTraces;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * A partition's replica on its open journal: clock, replication, entities and housekeeping. It runs
 * once; {@link LocalPartitions} decides when it stops and whether another one follows. Thread-safe.
 */
final class PartitionHost implements Partition {
  private final PartitionId id;
  private final JournalDatabase database;
  private final Replication replication;
  private final Entities entities;
  private final CommitWitness witness;
  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();

  /** Guarded by this until the host is stopped. */
  private final StartedParts parts;

  private boolean isStopped;

  /** Starts a host, or stops what it has started and throws. Blocks on the database. */
  static PartitionHost start(PartitionId id, ReplicaHome home, HostContext node) {
    StartedParts parts = new StartedParts(id.replicaName(node.setup().config().name()));
    try {
      return new PartitionHost(id, home, node, parts);
    } catch (RuntimeException e) {
      parts.stop();
      throw e;
    }
  }

  private PartitionHost(PartitionId id, ReplicaHome home, HostContext node, StartedParts parts) {
    NodeConfig config = node.setup().config();
    this.id = id;
    this.parts = parts;
    database = home.database();
    ReplacedTypes.check(database, node.types());
    // With one clock, a slow write would hold back the watermarks of all partitions.
    NodeClock clock = id.isWhole() ? node.clock() : new NodeClock(node.setup().wallMillis());
    PartitionTransport transport = Channels.entities(node.connections(), id);
    parts.add("transport", transport::close);
    replication =
        new Replication(
            home,
            transport,
            config.peers().stream()
                .map(peer -> id.replicaName(peer.name()))
                .collect(Collectors.toSet()),
            clock,
            NodeStorage.settings(config),
            node.shared());
    parts.add("replication", replication::close);
    if (node.setup().region().isEmpty()) {
      // A worker's partitions come and go, and each judges the clock only for itself.
      node.clock().shareLimitOf(clock);
    }
    parts.add("departure", () -> depart(node.departure().get()));
    WriteTraces traces = replication.link().traces();
    LinkRequests requests = new LinkRequests(replication.link());
    entities =
        Entities.ofPartition(
            node.system(),
            database,
            NodeParts.on(database, replication.replicas(), requests, clock).with(traces),
            node.types(),
            NodeStorage.entities(config.entities()),
            id,
            node.shared());
    parts.add("entities", () -> StartedParts.await(entities.stop()));
    config.documents().forEach((type, rules) -> entities.declareSettings(type, describe(rules)));
    DocumentSettings.Copy documents = node.documents().copyIn(database, entities::reload);
    parts.add("document settings", documents::close);
    documents.start(requests, replication.replicas(), node.system().executionContext());
    witness = witness(node.setup());
    boolean isRejoining = !home.attics().isEmpty();
    replication.start(entities.side(), witness.findLoss(database.held(), isRejoining).orElse(null));
    parts.add("commit witness", this::recordCommits);
    Housekeeping housekeeping =
        Housekeeping.start(
            replication,
            entities,
            config.entities().retention(),
            node.setup().archive(id),
            node.setup().formerArchives(id),
            node.release(),
            node.shared());
    parts.add("housekeeping", housekeeping::close);
    List.of(database.ended(), replication.ended(), housekeeping.ended())
        .forEach(stage -> stage.thenAccept(ended::complete));
  }

  private void depart(Duration limit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!limit.isZero()) {
      StartedParts.await(replicas().depart(limit));
    }
  }

  private CommitWitness witness(NodeSetup setup) {
    Path directory = setup.region().map(RegionSettings::sharedDir).orElse(setup.config().dataDir());
    return new CommitWitness(directory, database.self());
  }

  /** Records the journal's positions outside its database. Blocks. */
  void recordCommits() {
    // The evidence of a loss must stay until the replica has recovered.
    if (replicas().membershipRefusal() == null
        && database.isConfirmed()
        && witness.record(database.held(), database.tableCommits())) {
      replicas().wentBack();
    }
  }

  private static String describe(NodeConfig.DocumentTypeConfig rules) {
    return "resolver %s, on-delete-update %s, on-create-create %s"
            .formatted(rules.resolver(), rules.onDeleteUpdate(), rules.onCreateCreate())
            .toLowerCase(Locale.ROOT)
            .replace('_', '-')
        + ", sealed "
        + new TreeSet<>(rules.sealed());
  }

  @Override
  public PartitionId id() {
    return id;
  }

  @Override
  public Entities entities() {
    return entities;
  }

  @Override
  public Replicas replicas() {
    return replication.replicas();
  }

  @Override
  public PeerLink link() {
    return replication.link();
  }

  @Override
  public JournalDatabase database() {
    return database;
  }

  /** Completes when the replica's incarnation is over, or its journal has lost commits. */
  CompletionStage<Void> over() {
    return replication.over();
  }

  /** Completes when a part that the host cannot do without has ended. */
  CompletionStage<Throwable> ended() {
    return ended;
  }

  /** Reports that an attached service has failed, so that the partition is opened again. */
  void fail(Throwable cause) {
    ended.complete(cause);
  }

  @Override
  public void onClose(Runnable action) {
    synchronized (this) {
      if (!isStopped) {
        parts.add("an attached service", action::run);
        return;
      }
    }
    action.run();
  }

  /** Stops what was attached, then the host's own parts. The journal stays open. Call it once. */
  void stop() {
    synchronized (this) {
      isStopped = true;
    }
    parts.stop();
  }
}
