package dev.converge.node.metrics;

import dev.converge.node.files.FileService;
import dev.converge.node.index.Indexes;
import dev.converge.node.region.PartitionLeases;
import dev.converge.pekko.FinalFeed;
import dev.converge.replica.Partitions;
import dev.converge.replica.escrow.EscrowStatus;
import dev.converge.replica.feed.FeedReaders;
import dev.converge.replica.journal.JournalGroup;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * All metrics of one node: those of HTTP, of the node's parts, and of the JVM. A JVM can run
 * several nodes. Thread-safe.
 */
public final class NodeMetrics {
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final HttpMetrics http = new HttpMetrics(registry);
  private final SyncMetrics sync = new SyncMetrics(registry);
  private final StuckWork stuck = new StuckWork();
  private final Alarms alarms = new Alarms(stuck);
  private final Supplier<CompletionStage<NodeState>> states;

  /**
   * The response to a scrape.
   *
   * @param contentType of {@code body}
   * @param body in UTF-8
   */
  public record Scrape(String contentType, String body) {}

  /**
   * Metrics of the node whose state {@code states} gives.
   *
   * @param states asked at each scrape; must not block
   */
  public NodeMetrics(Supplier<CompletionStage<NodeState>> states) {
    this.states = states;
    JvmMemoryMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
    JvmThreadsMetrics.builder().register(registry);
    ProcessMetrics.builder().register(registry);
    FastPathMetrics.register(registry);
  }

  /** Returns the state from which the metrics are made. */
  public CompletionStage<NodeState> state() {
    return states.get();
  }

  /** Adds the metrics of the node's indexes, if it has any. */
  public void addIndexes(Indexes indexes) {
    if (!indexes.status().isEmpty()) {
      new IndexMetrics(registry, indexes).register();
    }
  }

  /** Adds the metrics of the node's files. Call it at most once. */
  public void addFiles(FileService files) {
    new FileMetrics(registry, files).register();
  }

  /** Adds the metric and the alarm of lost commits. Call it at most once. */
  public void addLosses(Partitions partitions, LongSupplier wallMillis) {
    LongSupplier latest =
        () ->
            partitions.open().stream()
                .mapToLong(it -> it.replicas().latestLossMillis())
                .max()
                .orElse(0);
    stuck.add(new LossMetrics(registry, latest, wallMillis)::alarms);
  }

  /** Adds the metric of the compaction of idle entities. Call it at most once. */
  public void addCompaction(Partitions partitions) {
    CompactionMetrics.register(
        registry,
        () -> partitions.open().stream().mapToLong(it -> it.database().compactionBacklog()).sum());
  }

  /** Adds the metric and the alarms of events that are set aside. Call it at most once. */
  public void addSetAside(Supplier<Map<String, Integer>> byEntity) {
    stuck.add(new SetAsideMetrics(registry, byEntity)::alarms);
  }

  /** Adds the metrics and the alarms of escrows. Call it at most once. */
  public void addEscrows(Supplier<EscrowStatus> status) {
    stuck.add(new EscrowMetrics(registry, status)::alarms);
  }

  /** Adds the metrics of a worker's region. Call it at most once. */
  public void addRegion(RegionStates added) {
    new RegionMetrics(registry, added::view).register(added::openings, added::calls);
    alarms.addRegion(added::view);
  }

  /** Adds the metrics of the pools on PostgreSQL, if there are any. Call it at most once. */
  public void addPools(JournalGroup journals) {
    new DatabaseMetrics(registry).registerPools(journals);
  }

  /** Adds the metrics of a worker's leases. Call it at most once. */
  public void addLeases(PartitionLeases leases) {
    new DatabaseMetrics(registry).registerLeases(leases);
  }

  /** Returns the HTTP server's metrics. */
  public HttpMetrics http() {
    return http;
  }

  /** Returns the device gateway's metrics. */
  public SyncMetrics sync() {
    return sync;
  }

  /** Adds the metrics of timers. Call it at most once. */
  public TimerMetrics registerTimers() {
    return registerTimers("timer");
  }

  /** Works like {@link #registerTimers()} for expiries and purges. */
  public TimerMetrics registerLifetimes() {
    return registerTimers("lifetime");
  }

  private TimerMetrics registerTimers(String kind) {
    TimerMetrics timers = new TimerMetrics(registry, kind);
    stuck.add(timers::alarms);
    return timers;
  }

  /** Adds the metrics of the projections that read a feed. Call it at most once. */
  public void addProjections(FinalFeed feed, LongSupplier wallMillis) {
    ProjectionMetrics projections = new ProjectionMetrics(FeedReaders.of(feed), wallMillis);
    projections.register(registry);
    stuck.add(projections::alarms);
  }

  /** Returns the alarms of timers, projections and lost commits. */
  public StuckWork stuck() {
    return stuck;
  }

  /** Returns all alarms of the node. */
  public Alarms alarms() {
    return alarms;
  }

  /**
   * Collects all metrics. O(live entities + peers + series).
   *
   * @param accept the header {@code Accept} of whoever asks: OpenMetrics for those that prefer it,
   *     as Prometheus does, else Prometheus' text format
   */
  public CompletionStage<Scrape> scrape(String accept) {
    return snapshots().thenApply(all -> written(all, accept));
  }

  /** Collects all of them, unformatted. */
  public CompletionStage<MetricSnapshots> snapshots() {
    return states.get().thenApply(this::collected);
  }

  private MetricSnapshots collected(NodeState state) {
    MetricSnapshots.Builder all = MetricSnapshots.builder();
    NodeFamilies.add(state, alarms, all);
    registry.scrape().stream().forEach(all::metricSnapshot);
    return all.build();
  }

  private static Scrape written(MetricSnapshots all, String accept) {
    ExpositionFormatWriter open = new OpenMetricsTextFormatWriter(false, true);
    ExpositionFormatWriter writer =
        open.accepts(accept) ? open : PrometheusTextFormatWriter.create();
    ByteArrayOutputStream out = new ByteArrayOutputStream(16_384);
    try {
      writer.write(out, all);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the metrics to a buffer", e);
    }
    return new Scrape(writer.getContentType(), out.toString(StandardCharsets.UTF_8));
  }
}
