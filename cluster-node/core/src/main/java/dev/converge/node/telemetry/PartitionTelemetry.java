package dev.converge.node.telemetry;

import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.threads.ThreadScheduler;
import dev.converge.pekko.types.Keys;
import dev.converge.pekko.wire.Erased;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import dev.converge.telemetry.TelemetryType;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The telemetry of the devices in one partition, while that is open. Thread-safe. */
final class PartitionTelemetry {
  /** What the journal keys of all telemetry begin with. */
  static final String KEYS = TelemetryType.TYPE.key("");

  private static final Logger LOG = LoggerFactory.getLogger(TelemetryService.class);
  private static final int DEVICES_A_PAGE = 500;

  private final Entities entities;
  private final TelemetryTiers tiers;
  private final ColdLock lock;
  private final ThreadScheduler worker;

  /** Segments by device since it was last archived for its size. Confined to the commit thread. */
  private final Map<String, Integer> arrivals = new HashMap<>();

  private volatile boolean isClosed;

  PartitionTelemetry(
      Entities entities, TelemetryTiers tiers, ColdLock lock, ThreadScheduler worker) {
    this.entities = entities;
    this.tiers = tiers;
    this.lock = lock;
    this.worker = worker;
  }

  /**
   * Archives a busy device early: files are indexed by time, while a query reads all that is hot.
   */
  void committed(LogRow row) {
    if (row.entry() instanceof LogEntry.Event event && event.key().startsWith(KEYS)) {
      String device = Keys.idOf(event.key());
      if (arrivals.merge(device, 1, Integer::sum) >= ColdDirectory.SEGMENTS
          || Erased.shows(event)) {
        arrivals.remove(device);
        try {
          worker.execute(() -> maintain(device, row.position()));
        } catch (RejectedExecutionException e) {
          // The node stops, and sweeps after its next start.
        }
      }
    }
  }

  /** Archives what is old enough of every device. Blocks. */
  void sweep() {
    String after = "";
    boolean isMore = true;
    try {
      while (isMore && !isClosed && !worker.isShutdown()) {
        List<String> devices =
            entities.idsWithErased(TelemetryType.TYPE, "", after, DEVICES_A_PAGE);
        for (String device : devices) {
          maintain(device, 0);
          after = device;
        }
        isMore = devices.size() == DEVICES_A_PAGE;
      }
    } catch (RuntimeException e) {
      if (Failures.cause(e) instanceof EntityUnavailableException) {
        LOG.debug("cannot list the devices with telemetry yet", e); // as while the node returns
      } else if (!isClosed) {
        LOG.warn("cannot list the devices with telemetry; will retry: {}", e.toString());
      }
    }
  }

  /** Archives a device up to a position, and returns whether the journal may drop those rows. */
  boolean maintain(String device, long position) {
    if (!TelemetryType.isDevice(device)) {
      return true; // any id can be erased, but only a device has readings
    }
    try {
      synchronized (tiers) {
        if (isClosed) {
          return false;
        }
        Closeable held = lock.take();
        try (held) {
          if (entities.isErased(TelemetryType.TYPE, device)) {
            tiers.erase(device);
            return true;
          }
          return !worker.isShutdown() && tiers.archive(device, position);
        }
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
   * Begins a query. Blocks.
   *
   * @throws EntityErasedException if the device's telemetry is erased
   */
  ReadingCursor open(TelemetryQuery query) throws IOException {
    Optional<Erasure> erasure = entities.erasure(TelemetryType.TYPE, query.device());
    if (erasure.isPresent()) {
      throw new EntityErasedException(
          "the telemetry of " + query.device(),
          erasure.get(),
          entities.names().nodeOf(erasure.get().dot().replica()));
    }
    return tiers.open(query);
  }

  /** Waits for the archiving in progress, as the next instance writes the same files. */
  void close() {
    synchronized (tiers) {
      isClosed = true;
    }
  }
}
