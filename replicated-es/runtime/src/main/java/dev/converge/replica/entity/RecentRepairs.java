package dev.converge.replica.entity;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.replica.remote.Wire;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys of the entities that were repaired last. A repair adds no row to a log, so without this
 * list an index could miss it in a crash. Thread-safe; blocks on the database.
 */
final class RecentRepairs {
  private static final String STATE = "recent-repairs";

  /** An index follows a repair at once, so it never lags by this many. */
  private static final int MAX_KEYS = 100;

  private static final Wire<List<String>> KEYS = Wire.STRING.list();

  private final EntityRuntime runtime;

  RecentRepairs(EntityRuntime runtime) {
    this.runtime = runtime;
  }

  List<String> keys() {
    return runtime
        .log()
        .state(STATE)
        .map(bytes -> KEYS.read(new BinaryReader(bytes, DecodingLimits.INPUT_SIZE)))
        .orElse(List.of());
  }

  /** Stores a key; call it before the entity changes. */
  synchronized void add(String key) {
    List<String> keys = new ArrayList<>(keys());
    keys.remove(key);
    keys.add(key);
    List<String> newest = keys.subList(Math.max(0, keys.size() - MAX_KEYS), keys.size());
    runtime
        .log()
        .putState(STATE, KEYS.write(new BinaryWriter(), newest).toByteArray())
        .toCompletableFuture()
        .join();
  }
}
