package dev.converge.node.cluster.internal;

import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Region.WorkerState;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Shares the simulated network partitions among a region's workers, since any of them can carry a
 * partition's traffic. The last change wins. Thread-safe.
 */
public final class RegionFaults {
  private static final Logger LOG = Loggers.of(RegionFaults.class);
  private static final String FACT = "faults";

  private static final Service<String, Empty> SERVICE =
      Service.of("faults/1", Delivery.ONCE, Wire.REST_STRING, Wire.EMPTY)
          .withTimeout(Duration.ofSeconds(2));

  private final Region region;
  private final Consumer<Set<String>> apply;
  private long version;

  /** The version and the names of the peers that are cut off, separated by spaces. */
  private volatile String state = "0";

  public RegionFaults(Region region, Consumer<Set<String>> apply) {
    this.region = region;
    this.apply = apply;
  }

  public void start() {
    region.publish(FACT, () -> state);
    SERVICE.serve(
        region,
        (_, changed) -> {
          adopt(changed);
          return CompletableFuture.completedFuture(Empty.VALUE);
        });
  }

  /** Adopts a change that this worker has missed, because it joined later or was unreachable. */
  void catchUp() {
    region.workers().forEach(worker -> adopt(worker.facts().getOrDefault(FACT, "0")));
  }

  /** Applies a change, and blocks until the reachable workers have done so too. */
  public void change(Set<String> cut) {
    String changed;
    synchronized (this) {
      changed = (version + 1 + " " + String.join(" ", new TreeSet<>(cut))).strip();
      adopt(changed);
    }
    List<CompletableFuture<?>> calls =
        region.workers().stream()
            .filter(worker -> worker.isReachable() && !worker.name().equals(region.worker()))
            .<CompletableFuture<?>>map(worker -> tell(worker, changed))
            .toList();
    calls.forEach(CompletableFuture::join);
  }

  private CompletableFuture<?> tell(WorkerState worker, String changed) {
    return SERVICE
        .callWorker(region, worker.name(), changed)
        .exceptionally(error -> {
          LOG.warn("{} will apply the simulated fault late: {}", worker.name(), error.toString());
          return Empty.VALUE;
        })
        .toCompletableFuture();
  }

  private synchronized void adopt(String other) {
    List<String> words = List.of(other.split(" ", -1));
    long otherVersion = Long.parseLong(words.get(0));
    if (otherVersion > version || (otherVersion == version && other.compareTo(state) > 0)) {
      version = otherVersion;
      state = other;
      apply.accept(Set.copyOf(words.subList(1, words.size())));
    }
  }
}
