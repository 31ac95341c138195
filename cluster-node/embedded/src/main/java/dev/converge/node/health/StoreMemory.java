package dev.converge.node.health;

import dev.converge.replica.logging.Loggers;
import dev.converge.replica.memory.MemoryBudget;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Makes room for the store, which cannot leave the heap, at the cost of live entities, and warns
 * before it has to refuse writes. One thread samples; any may read.
 */
public final class StoreMemory {

  private static final Logger LOG = Loggers.of(StoreMemory.class);

  private final LongSupplier storeBytes;
  private final long heap;
  private final long spare;
  private final LongConsumer displace;
  private volatile Optional<String> warning = Optional.empty();

  /**
   * Creates the account of a store.
   *
   * @param heap the bytes that long-lived objects can take
   * @param displace takes the bytes that live entities are to give up
   */
  public StoreMemory(
      LongSupplier storeBytes, long heap, MemoryBudget budget, LongConsumer displace) {
    this.storeBytes = storeBytes;
    this.heap = heap;
    // The last quarter is for running requests and the garbage collector.
    this.spare = Math.max(0, heap / 4 * 3 - budget.bytes());
    this.displace = displace;
  }

  void sample() {
    long bytes = storeBytes.getAsLong();
    displace.accept(Math.max(0, bytes - spare));
    if (bytes <= heap / 2) {
      warning = Optional.empty();
      return;
    }
    String detail =
        ("the store takes about %s of %s MiB of heap; delete unused keys, or start the node with a"
                + " larger heap (-Xmx), before writes are rejected")
            .formatted(bytes >> 20, heap >> 20);
    if (warning.isEmpty()) {
      LOG.warn(detail);
    }
    warning = Optional.of(detail);
  }

  Optional<String> warning() {
    return warning;
  }
}
