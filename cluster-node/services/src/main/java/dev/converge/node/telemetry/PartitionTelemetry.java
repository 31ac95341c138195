package dev.converge.node.telemetry;

import dev.converge.engine.internal.membership.ReplicaLifecycle;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.Erasure;
import dev.converge.replica.Partition;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.requests.NodeRequests;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.ThreadScheduler;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.telemetry.TelemetryType;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The telemetry of the devices in one partition, while that is open. Thread-safe. */
final class PartitionTelemetry {
  /** What the journal keys of all telemetry begin with. */
  static final String KEYS = TelemetryType.TYPE.key("");

  private static final Logger LOG = Loggers.of(TelemetryService.class);
  private static final int DEVICES_A_PAGE = 500;
  private static final Duration LONGEST_RETRY = Duration.ofMinutes(15);
  private static final long CATCH_UP_SECONDS = 30;

  private final Entities entities;
  private final BooleanSupplier isJoining;
  private final ColdPeers peers;
  private final TelemetryTiers tiers;
  private final ColdLock lock;
  private final ThreadScheduler worker;

  /** Segments by device since it was last archived for its size. Confined to the commit thread. */
  private final Map<String, Integer> arrivals = new HashMap<>();

  private volatile boolean isClosed;

  /** The result of the last complete sweep; null before the first. */
  private volatile @Nullable Missing missing;

  /**
   * The devices that lack cold files.
   *
   * @param failure why a peer's files could not be copied, if they could not
   */
  private record Missing(int devices, @Nullable String failure) {
    static final Missing NONE = new Missing(0, null);

    Missing and(Missing other) {
      return new Missing(devices + other.devices, failure == null ? other.failure : failure);
    }
  }

  PartitionTelemetry(
      Partition partition, TelemetryTiers tiers, ColdLock lock, ThreadScheduler worker) {
    this.entities = partition.entities();
    this.isJoining = () -> partition.replicas().phase() == ReplicaLifecycle.Phase.JOINING;
    this.peers = new ColdPeers(NodeRequests.of(partition), tiers);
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

  /** Sweeps after a pause, and again with growing pauses while files are missing. */
  void sweepUntilComplete(Duration pause) {
    worker.later(
        pause,
        () -> {
          sweep();
          if (!isComplete() && !isClosed && pause.compareTo(LONGEST_RETRY) < 0) {
            sweepUntilComplete(isJoining.getAsBoolean() ? pause : pause.multipliedBy(2));
          }
        });
  }

  private boolean isComplete() {
    return Missing.NONE.equals(missing);
  }

  /** See {@link TelemetryService#catchUp}. */
  void catchUp() {
    if (isComplete()) {
      return;
    }
    try {
      worker.submit(this::sweep).get(CATCH_UP_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      if (missing == null) {
        throw new IllegalStateException(
            "the node is still checking or copying its cold telemetry; retry later", e);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the node is stopping", e);
    }
    Missing left = missing;
    if (left != null && left.failure() != null) {
      throw new IllegalStateException(left.failure() + "; retry, or back up another node");
    }
  }

  /** Copies the missing files of every device, and archives what is old enough. Blocks. */
  void sweep() {
    if (isJoining.getAsBoolean()) {
      return; // its journal may have a snapshot, but not yet the rows
    }
    Missing found = Missing.NONE;
    String after = "";
    boolean isMore = true;
    try {
      while (isMore && !isClosed && !worker.isShutdown()) {
        List<String> devices =
            entities.idsWithErased(TelemetryType.TYPE, "", after, DEVICES_A_PAGE);
        for (String device : devices) {
          found = found.and(repair(device));
          maintain(device, 0);
          after = device;
        }
        isMore = devices.size() == DEVICES_A_PAGE;
      }
      if (found.devices() > 0 && !found.equals(missing)) {
        LOG.warn(
            "queries for older readings of {} devices fail until their cold files are copied: {}",
            found.devices(),
            Objects.requireNonNullElse(found.failure(), "no reachable node has them"));
      }
      missing = found;
    } catch (RuntimeException e) {
      if (Failures.cause(e) instanceof EntityUnavailableException) {
        LOG.debug("cannot list the devices with telemetry yet", e); // as while the node returns
      } else if (!isClosed) {
        LOG.warn("cannot list the devices with telemetry; will retry: {}", e.toString());
      }
    }
  }

  private Missing repair(String device) {
    if (!TelemetryType.isDevice(device)) {
      return Missing.NONE;
    }
    try {
      if (isClosed
          || entities.isErased(TelemetryType.TYPE, device)
          || tiers.isComplete(device, tiers.cold(device).manifest())) {
        return Missing.NONE;
      }
      if (!peers.copy(
          device,
          step -> change(() -> !entities.isErased(TelemetryType.TYPE, device) && step.run()))) {
        return new Missing(1, null);
      }
      LOG.info("copied the cold telemetry of {}", device);
      return Missing.NONE;
    } catch (IOException | RuntimeException e) {
      return new Missing(1, String.valueOf(e.getMessage()));
    }
  }

  /** Runs a change of the files as their only writer; returns false if this is closed. */
  private boolean change(ColdPeers.Change change) throws IOException {
    synchronized (tiers) {
      if (isClosed) {
        return false;
      }
      Closeable held = lock.take();
      try (held) {
        return change.run();
      }
    }
  }

  /** Archives a device up to a position, and returns whether the journal may drop those rows. */
  boolean maintain(String device, long position) {
    if (!TelemetryType.isDevice(device)) {
      return true; // any id can be erased, but only a device has readings
    }
    try {
      return change(() -> {
        if (entities.isErased(TelemetryType.TYPE, device)) {
          tiers.erase(device);
          return true;
        }
        return !worker.isShutdown() && tiers.archive(device, position);
      });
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
