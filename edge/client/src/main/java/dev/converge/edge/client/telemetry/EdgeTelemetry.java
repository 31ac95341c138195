package dev.converge.edge.client.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.WritePolicy;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.store.StorageFullException;
import dev.converge.edge.client.store.StoreException;
import dev.converge.entity.internal.json.Numbers;
import dev.converge.entity.internal.telemetry.ReadingMigrator;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.telemetry.Reading;
import dev.converge.telemetry.ReadingSchemas;
import dev.converge.telemetry.TelemetryType;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records telemetry readings on a device. Readings are appended to a log on disk and uploaded in
 * segments, and the cluster deduplicates them. Thread-safe.
 *
 * <pre>{@code
 * try (EdgeTelemetry sensor = EdgeTelemetry.open(config, TelemetryOptions.DEFAULT)) {
 *   sensor.append("climate", Map.of("celsius", 21.5)); // on the disk when this returns
 * }
 * }</pre>
 *
 * <p>Methods throw {@link StoreException} on disk errors.
 */
public final class EdgeTelemetry implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EdgeTelemetry.class);
  private static final long TICK_MILLIS = 1_000;

  private final EdgeClient client;
  private final TelemetryLog log;
  private final SegmentUploader uploader;
  private final ReadingMigrator migrator;
  private final Map<CompletableFuture<Void>, Long> flushes = new ConcurrentHashMap<>();
  private final AtomicLong unknownFields = new AtomicLong();
  private final AtomicBoolean hasChanged = new AtomicBoolean();
  private final ScheduledThreadPoolExecutor worker =
      new ScheduledThreadPoolExecutor(
          1, EdgeTelemetry::daemon, new ThreadPoolExecutor.DiscardPolicy());
  private volatile @Nullable String problem;
  private volatile @Nullable String heldUp;
  private volatile @Nullable String syncError;

  private EdgeTelemetry(
      EdgeClient client, TelemetryLog log, EdgeConfig config, TelemetryOptions options) {
    this.client = client;
    this.log = log;
    this.migrator = new ReadingMigrator(options.schemas(), LOG::warn);
    this.uploader =
        new SegmentUploader(
            client, log, options.steadyMillis(), config.settings().longestBackoff());
  }

  /**
   * Opens a client and its telemetry log, and starts uploading. Use this instead of {@link
   * EdgeClient#open}.
   */
  public static EdgeTelemetry open(EdgeConfig config, TelemetryOptions options) {
    return open(config, options, EdgeClient::open);
  }

  /**
   * Opens a telemetry log with a client created by {@code opener}, for a custom transport or store.
   */
  public static EdgeTelemetry open(
      EdgeConfig config, TelemetryOptions options, Function<EdgeConfig, EdgeClient> opener) {
    File folder = config.folder();
    if (folder == null) {
      throw new IllegalArgumentException(
          "telemetry requires a data directory; use EdgeConfig.in(folder)");
    }
    TelemetryOptions timed =
        options.steadyMillis() == TelemetryOptions.DEFAULT.steadyMillis()
            ? options.clocks(options.wallMillis(), config.platform()::steadyMillis)
            : options;
    WritePolicy policy = WritePolicy.DEFAULT.majority().priority(Priority.LOW);
    // The client comes first, as it locks the folder against other processes.
    EdgeClient client =
        opener.apply(
            config.type(new TelemetryType(options.schemas())).write(TelemetryType.NAME, policy));
    try {
      TelemetryLog log =
          onDisk(() ->
              new TelemetryLog(
                  folder.toPath().resolve("telemetry"),
                  timed,
                  config.survivesPowerLoss(),
                  config.storageKeys()));
      EdgeTelemetry telemetry = new EdgeTelemetry(client, log, config, timed);
      telemetry.start(Math.min(TICK_MILLIS, options.segmentAge().toMillis()));
      return telemetry;
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "converge-telemetry");
    thread.setDaemon(true);
    return thread;
  }

  private void start(long tickMillis) {
    client.listen(this::hear);
    uploader.mergeRemovals();
    worker.scheduleWithFixedDelay(this::work, 0, tickMillis, TimeUnit.MILLISECONDS);
  }

  /**
   * Appends a reading. When this method returns, the reading survives a power failure. With {@link
   * EdgeConfig#riskingWritesOnPowerLoss}, it survives only a process crash.
   *
   * @return the reading with its id, sequence number and timestamp
   * @throws IllegalArgumentException if the reading exceeds a limit of {@link Reading}
   * @throws StorageFullException if undelivered readings have reached {@link
   *     TelemetryOptions#maxBytes}
   */
  public Reading append(String type, Map<String, ?> fields) {
    return append(type, fields, null);
  }

  /**
   * Appends a reading of a type that {@linkplain ReadingSchemas#trackingIds tracks ids}. The
   * reading is not counted if its id is already active.
   */
  public Reading append(String type, Map<String, ?> fields, @Nullable UUID eventId) {
    ObjectNode json = checked(fields);
    Reading reading = onDisk(() -> log.append(type, json, eventId));
    unknownFields.addAndGet(migrator.unknownFields(reading));
    return reading;
  }

  /** Reads the fields as a node will, as a reading that it refused would hold up all later ones. */
  private static ObjectNode checked(Map<String, ?> fields) {
    try {
      JsonNode json = Json.readByValue(Json.show(Json.tree(fields)));
      Numbers.check(json);
      return (ObjectNode) json;
    } catch (BadInputException e) {
      throw new IllegalArgumentException("the fields cannot be stored: " + e.getMessage(), e);
    }
  }

  /**
   * Removes an id from the set of active ids, without contacting the cluster, and returns whether
   * it was active. The reading itself is retained.
   */
  public boolean remove(UUID eventId) {
    return onDisk(() -> log.remove(eventId));
  }

  /**
   * Returns the ids that were added to this log and have not been removed locally or in the
   * cluster.
   */
  public Set<UUID> activeIds() {
    return log.activeIds();
  }

  /**
   * Returns up to {@code limit} retained entries after a sequence number, including tombstones,
   * migrated to the current schema.
   */
  public List<Reading> since(long sequence, int limit) {
    return onDisk(() -> log.since(sequence, limit)).stream()
        .map(migrator::migrate)
        .collect(Collectors.toList());
  }

  /**
   * Returns the latest reading of a type, migrated to the current schema, even if its segment has
   * been deleted.
   */
  public Optional<Reading> latest(String type) {
    return log.latest(type).map(migrator::migrate);
  }

  /**
   * Seals the open segment so that it is uploaded. The future completes when all readings appended
   * so far have been delivered, and fails if this instance is closed first.
   */
  public CompletableFuture<Void> flush() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    synchronized (log) {
      flushes.put(done, onDisk(log::seal));
    }
    worker.execute(this::work);
    // Asynchronous, so that the caller's next stage cannot block the upload.
    return done.thenRunAsync(() -> {}, task -> daemon(task).start());
  }

  /** Returns the upload progress. */
  public TelemetryStatus status() {
    String why =
        Stream.of(
                client.stopped().map(stop -> stop.detail()).orElse(null),
                problem,
                syncError,
                heldUp)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    return log.status(unknownFields.get(), why);
  }

  /** Returns the underlying client, which can be used to access entities and to pause syncing. */
  public EdgeClient client() {
    return client;
  }

  private void hear(News news) {
    if (news instanceof News.Changed changed
        && changed.entity().type().equals(TelemetryType.NAME)) {
      hasChanged.set(true);
    } else if (news instanceof News.Moved moved
        && moved.write().entity().type().equals(TelemetryType.NAME)) {
      heldUp = moved.write().status() == Status.SAFE ? null : moved.write().why();
      worker.execute(this::work);
    } else if (news instanceof News.Synced synced) {
      syncError = synced.error();
      worker.execute(this::work);
    }
  }

  private void work() {
    String before = problem;
    try {
      try {
        if (hasChanged.getAndSet(false)) {
          uploader.mergeRemovals();
        }
        log.maintain();
      } finally {
        problem = uploader.step();
      }
    } catch (IOException | RuntimeException e) {
      problem = e.toString();
    }
    if (problem != null && !Objects.equals(problem, before) && !worker.isShutdown()) {
      LOG.warn("telemetry upload is blocked and will be retried: {}", problem);
    }
    long delivered = log.delivered();
    flushes
        .entrySet()
        .removeIf(flush -> flush.getValue() <= delivered && flush.getKey().complete(null));
  }

  private interface DiskTask<T> {
    T run() throws IOException;
  }

  private static <T> T onDisk(DiskTask<T> task) {
    try {
      return task.run();
    } catch (IOException e) {
      throw new StoreException("the telemetry log cannot be read or written: " + e, e);
    }
  }

  /** Closes the log and the client. Undelivered readings are sent after the next start. */
  @Override
  public void close() {
    worker.shutdown();
    try {
      log.close();
    } catch (IOException e) {
      throw new StoreException("the telemetry log cannot be closed: " + e, e);
    } finally {
      client.close();
      flushes
          .keySet()
          .forEach(flush ->
              flush.completeExceptionally(new IllegalStateException("the device is closed")));
    }
  }
}
