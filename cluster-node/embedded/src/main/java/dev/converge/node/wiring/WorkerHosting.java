package dev.converge.node.wiring;

import dev.converge.node.region.Hosting;
import dev.converge.replica.Partition;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** Opens and closes a worker's partitions as its region assigns them. Thread-safe. */
final class WorkerHosting implements Hosting {
  /** How long calls wait for a newly opened replica to accept writes. */
  private static final long SETTLING_NANOS = Duration.ofMillis(1_500).toNanos();

  private final WorkerPartitions partitions;

  /** The partitions that have just opened, each with the check whether its time is up. */
  private final Map<Integer, BooleanSupplier> settling = new ConcurrentHashMap<>();

  WorkerHosting(WorkerPartitions partitions, Scheduler scheduler) {
    this.partitions = partitions;
    partitions.onOpen(partition -> {
      long end = scheduler.nanoTime() + SETTLING_NANOS;
      settling.put(partition.id().number(), () -> scheduler.nanoTime() - end > 0);
    });
  }

  @Override
  public void assign(int partition) {
    partitions.assign(partition);
  }

  @Override
  public CompletionStage<Void> revoke(int partition) {
    return partitions.revoke(partition);
  }

  @Override
  public boolean isServing(int number) {
    Partition partition = partitions.find(number).orElse(null);
    BooleanSupplier isTimeUp = settling.get(number);
    if (partition == null || isTimeUp == null) {
      return partition != null;
    }
    // Without other regions, a replica may refuse writes for long, and can still be read.
    boolean isSettled = partition.replicas().membershipRefusal() == null || isTimeUp.getAsBoolean();
    if (isSettled) {
      settling.remove(number, isTimeUp);
    }
    return isSettled;
  }
}
