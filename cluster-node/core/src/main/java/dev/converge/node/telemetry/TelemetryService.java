package dev.converge.node.telemetry;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.TelemetryConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.peer.Keys;
import dev.converge.pekko.threads.Worker;
import dev.converge.pekko.wire.Erased;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import dev.converge.telemetry.ReadingSchemas;
import dev.converge.telemetry.TelemetryType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The telemetry of a running node: answers queries, and archives in the background. Thread-safe.
 */
public final class TelemetryService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TelemetryService.class);
  private static final String KEYS = TelemetryType.TYPE.key("");
  private static final int DEVICES_A_PAGE = 500;
  private static final long SHORTEST_PAUSE = 1_000;
  private static final long LONGEST_PAUSE = 3_600_000;

  private final Entities entities;
  private final TelemetryTiers tiers;
  private final Worker worker;

  /** Segments by device since it was last archived for its size. Confined to the commit thread. */
  private final Map<String, Integer> arrivals = new HashMap<>();

  private TelemetryService(Entities entities, TelemetryTiers tiers, Worker worker) {
    this.entities = entities;
    this.tiers = tiers;
    this.worker = worker;
  }

  /** Adds the telemetry type to the served ones, unless a type has its name. */
  public static void addType(List<HostedType<?, ?, ?>> served, List<EntityType<?, ?, ?>> unserved) {
    if (Stream.concat(served.stream().map(HostedType::type), unserved.stream())
        .noneMatch(type -> type.name().equals(TelemetryType.NAME))) {
      served.add(new TelemetryType(ReadingSchemas.NONE));
    }
  }

  /**
   * Starts the service, if the telemetry type is served.
   *
   * @param ended completed if its thread meets an {@link Error}
   */
  public static Optional<TelemetryService> start(
      NodeConfig node,
      List<HostedType<?, ?, ?>> served,
      Entities entities,
      ReplicaLog log,
      LongSupplier wallMillis,
      CompletableFuture<Throwable> ended) {
    TelemetryConfig config = node.edge().telemetry();
    Path root =
        config
            .cold()
            .map(cold -> cold.resolve(node.name()))
            .orElse(node.dataDir().resolve("telemetry"));
    for (HostedType<?, ?, ?> type : served) {
      if (type instanceof TelemetryType telemetry) {
        TelemetryTiers tiers =
            new TelemetryTiers(
                new HotSegments.Journal(log.self().toString(), log::entityRows),
                root,
                config,
                telemetry.schemas(),
                wallMillis);
        TelemetryService service =
            new TelemetryService(entities, tiers, new Worker("converge-telemetry", 1, ended));
        log.addRowListener(rows -> rows.forEach(service::committed));
        long pause =
            Math.max(SHORTEST_PAUSE, Math.min(LONGEST_PAUSE, config.hot().toMillis() / 10));
        service.worker.repeat(
            Duration.ofMillis(SHORTEST_PAUSE), Duration.ofMillis(pause), service::sweep);
        return Optional.of(service);
      }
    }
    return Optional.empty();
  }

  /**
   * Archives a busy device early: files are indexed by time, while a query reads all that is hot.
   */
  private void committed(LogRow row) {
    if (row.entry() instanceof LogEntry.Event event && event.key().startsWith(KEYS)) {
      String device = Keys.idOf(event.key());
      if (arrivals.merge(device, 1, Integer::sum) >= ColdFolder.SEGMENTS || Erased.shows(event)) {
        arrivals.remove(device);
        try {
          worker.execute(() -> maintain(device, row.position()));
        } catch (RejectedExecutionException e) {
          // The node stops, and sweeps after its next start.
        }
      }
    }
  }

  private void sweep() {
    String after = "";
    List<String> devices;
    do {
      devices = entities.idsWithErased(TelemetryType.TYPE, "", after, DEVICES_A_PAGE);
      for (String device : devices) {
        maintain(device, 0);
        after = device;
      }
    } while (devices.size() == DEVICES_A_PAGE && !worker.isShutdown());
  }

  private boolean maintain(String device, long position) {
    if (!TelemetryType.isDevice(device)) {
      return true; // any id can be erased, but only a device has readings
    }
    try {
      synchronized (tiers) {
        if (entities.isErased(TelemetryType.TYPE, device)) {
          tiers.erase(device);
          return true;
        }
        return !worker.isShutdown() && tiers.archive(device, position);
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "cannot update the cold telemetry of {}, so its segments remain in the journal:" + " {}",
          device,
          e.toString());
      return false;
    }
  }

  /**
   * Archives an entity's rows up to a position if they are telemetry, and returns whether the
   * journal may drop them. Blocks.
   */
  public boolean release(String key, long position) {
    return !key.startsWith(KEYS) || maintain(Keys.idOf(key), position);
  }

  /**
   * Begins a query. Blocks.
   *
   * @throws EntityErasedException if the device's telemetry is erased
   */
  public ReadingCursor open(TelemetryQuery query) throws IOException {
    Optional<Erasure> erasure = entities.erasure(TelemetryType.TYPE, query.device());
    if (erasure.isPresent()) {
      throw new EntityErasedException("the telemetry of " + query.device(), erasure.get());
    }
    return tiers.open(query);
  }

  @Override
  public void close() {
    worker.shutdownNow();
    try {
      if (!worker.awaitTermination(10, TimeUnit.SECONDS)) {
        LOG.warn("telemetry archiving did not stop in time");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
