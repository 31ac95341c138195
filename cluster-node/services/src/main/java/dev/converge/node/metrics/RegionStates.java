package dev.converge.node.metrics;

import dev.converge.node.cluster.internal.ClusterRuntime;
import dev.converge.node.cluster.internal.PartitionStatus;
import dev.converge.node.cluster.internal.ReplicaSummary;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.health.Health;
import dev.converge.node.region.RegionMember;
import dev.converge.node.security.NodeTls;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.Partitions;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Collects the state of a whole region, and contributes this worker's part to the other workers.
 * Metrics do not use it for their totals, because each worker is scraped. Thread-safe.
 */
public final class RegionStates {
  /** Lets a status request end within the timeout of {@code converge status}. */
  public static final Duration REPORT_LIMIT = Duration.ofSeconds(2);

  private static final Wire<PartitionReport> REPORT =
      Wire.REST.as(ReportJson::read, ReportJson::write);

  private static final Service<Empty, PartitionReport> SERVICE =
      Service.of("status/1", Delivery.REPEATABLE, Wire.EMPTY, REPORT);

  private final NodeConfig config;
  private final RegionMember region;
  private final Partitions partitions;
  private final ClusterRuntime cluster;
  private final Supplier<Health> health;
  private final AtomicLong openings = new AtomicLong();

  /** A partition's part of the state; without a sample if it did not respond. */
  private record Part(
      PartitionStatus status, Optional<ReplicaSample> sample, Optional<String> problem) {}

  /**
   * Begins to publish this worker's facts, and to report its partitions.
   *
   * @param storeKeys counts the keys in this worker's partitions
   */
  public RegionStates(
      NodeConfig config,
      boolean hasHttp,
      RegionMember region,
      Partitions partitions,
      ClusterRuntime cluster,
      Supplier<Health> health,
      IntSupplier storeKeys) {
    this.config = config;
    this.region = region;
    this.partitions = partitions;
    this.cluster = cluster;
    this.health = health;
    FactsSampler facts = new FactsSampler(config, hasHttp, partitions, cluster, health, storeKeys);
    region.publish(WorkerFacts.NAME, () -> facts.sample().write());
    SERVICE.serve(region, (call, _) -> report(call));
    partitions.onOpen(_ -> openings.incrementAndGet());
  }

  private CompletionStage<PartitionReport> report(Region.Request request) {
    int number = request.partition();
    Optional<String> problem =
        Optional.ofNullable(health.get().unavailablePartitions().get(number));
    return PartitionReport.of(partitions.get(number), problem, request.timeout().dividedBy(2));
  }

  /** Returns the region as its workers last published it. Does not block. */
  public RegionView view() {
    return RegionView.of(
        region.name(), region.worker(), partitions.layout().count(), region.workers());
  }

  RegionMember.CallCounts calls() {
    return region.counts();
  }

  /** Returns how often a partition has opened on this worker. */
  long openings() {
    return openings.get();
  }

  /**
   * Asks the host of every partition. A partition that does not respond within {@code limit} is
   * shown as closed and unavailable. Readiness and the certificate are this worker's.
   */
  public CompletionStage<NodeState> collect(Duration limit) {
    RegionView view = view();
    List<CompletableFuture<Part>> parts =
        view.partitions().stream().map(placement -> ask(placement, limit)).toList();
    return CompletableFuture.allOf(parts.toArray(new CompletableFuture<?>[0]))
        .thenApply(_ -> state(view, parts.stream().map(CompletableFuture::join).toList()));
  }

  private CompletableFuture<Part> ask(RegionView.Placement placement, Duration limit) {
    PartitionId id = partitions.layout().id(placement.number());
    return SERVICE
        .withTimeout(limit)
        .call(region, id.number(), Empty.VALUE)
        .thenApply(it -> new Part(it.status(id), Optional.of(it.sample()), it.problem()))
        .exceptionally(error -> missing(id, placement, Failures.cause(error)))
        .toCompletableFuture();
  }

  private static Part missing(PartitionId id, RegionView.Placement placement, Throwable error) {
    // Every reader sees the reason, while the problem may name a database server.
    String reason =
        placement
            .host()
            .map(host -> "its host " + host + " did not report its status")
            .orElse("no reachable worker hosts it");
    String fallback =
        error instanceof PartitionUnavailableException
            ? reason
            : reason + " (" + error.getMessage() + ")";
    return new Part(
        PartitionStatus.closed(id, reason),
        Optional.empty(),
        Optional.of(placement.problem().orElse(fallback)));
  }

  private NodeState state(RegionView view, List<Part> parts) {
    List<PartitionStatus> statuses = new ArrayList<>();
    Map<PartitionId, ReplicaSample> samples = new LinkedHashMap<>();
    Map<Integer, String> unavailable = new TreeMap<>();
    for (Part part : parts) {
      PartitionId id = part.status().id();
      statuses.add(part.status());
      part.sample().ifPresent(sample -> samples.put(id, sample));
      part.problem().ifPresent(problem -> unavailable.put(id.number(), problem));
    }
    ReplicaSample total = new NodeTotals(config.name()).update(samples);
    Health own = health.get();
    return new NodeState(
        total.self(),
        new Health(own.causes(), own.disk(), unavailable, own.largeStore()),
        cluster.view(),
        total.held(),
        total.entities(),
        total.conflicts(),
        (int) Math.min(view.keys(), Integer.MAX_VALUE),
        total.peers(),
        total.reports(),
        Optional.of(ReplicaSummary.of(config.name(), total.peers().keySet(), statuses)),
        config.tls().map(files -> NodeTls.of(files).state()),
        total.types(),
        statuses,
        cluster.layoutMismatches());
  }
}
