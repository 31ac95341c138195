package dev.converge.replica.memory;

import com.typesafe.config.Config;
import java.util.stream.Stream;

/**
 * The heap that a node may fill with data that it could also do without, divided into fixed shares.
 * The rest of the heap is for requests in progress and for the garbage collector. Immutable.
 *
 * @param bytes the whole budget
 */
public record MemoryBudget(long bytes) {
  /** The setting that overrides the default; 0 selects the default. */
  public static final String SETTING = "converge.memory.budget";

  /** What the JVM, Pekko and a few large requests need beside the budget. */
  private static final long MIN_REST = 192 << 20;

  /** A use of memory with its own limit. */
  public enum Share {
    /** The states and actors of live entities. */
    ENTITIES(30),
    /** The events that live entities keep because they are not final yet. */
    EVENTS(20),
    /** Data that is kept only to avoid reading or computing it again; see {@link Cache}. */
    CACHES(15),
    /** The sessions of devices and streams. */
    SESSIONS(20),
    /** Requests and messages that wait to be processed or sent. */
    QUEUES(15);

    private final int percent;

    Share(int percent) {
      this.percent = percent;
    }
  }

  /** The parts of {@link Share#CACHES}, which add up to the whole share. */
  public enum Cache {
    /** The last states of those who read events that have left memory. */
    OLD_EVENTS(2),
    /** The Bloom filters of stored keys. */
    STORED_KEYS(2),
    /** The gateway's recent changes. */
    RECENT_CHANGES(2),
    /** The gateway's latest states. */
    LATEST_STATES(1),
    /** The states from which the gateway computes patches. */
    PATCH_BASES(1);

    private static final int TOTAL_WEIGHT =
        Stream.of(values()).mapToInt(cache -> cache.weight).sum();

    private final int weight;

    Cache(int weight) {
      this.weight = weight;
    }
  }

  /** Validates the size. */
  public MemoryBudget {
    if (bytes <= 0) {
      throw new IllegalArgumentException("the memory budget must be positive, but was " + bytes);
    }
  }

  /** Returns the default budget: half of this JVM's maximum heap, or less of a small one. */
  public static MemoryBudget ofHeap() {
    long heap = Runtime.getRuntime().maxMemory();
    return new MemoryBudget(Math.max(heap / 4, Math.min(heap / 2, heap - MIN_REST)));
  }

  /** Returns the budget that a node's or an actor system's settings ask for. */
  public static MemoryBudget of(Config settings) {
    long bytes = settings.hasPath(SETTING) ? settings.getBytes(SETTING) : 0;
    return bytes == 0 ? ofHeap() : new MemoryBudget(bytes);
  }

  /** Returns the size of a share in bytes. */
  public long bytes(Share share) {
    return bytes / 100 * share.percent;
  }

  /** Returns the size of a cache in bytes. */
  public long bytes(Cache cache) {
    return bytes(Share.CACHES) * cache.weight / Cache.TOTAL_WEIGHT;
  }
}
