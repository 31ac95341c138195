package dev.converge.edge.client;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.internal.query.Index;
import dev.converge.edge.client.internal.store.KeyTable;
import dev.converge.edge.client.internal.store.MemoryKeys;
import dev.converge.edge.client.internal.threads.Threads;
import dev.converge.edge.client.store.StoreException;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The indexes that the application has declared, and their upkeep in the background. To be used
 * under the lock of the loop.
 */
final class Indexes {
  private static final Logger LOG = LoggerFactory.getLogger(EdgeClient.class);

  /** The wait before keys are updated, so that a burst of changes shares a transaction. */
  private static final long DELAY_MILLIS = 250;

  private final Loop loop;
  private final DeviceTypes types;
  private final Rows rows;
  private final Map<String, TypeIndexes> byType = new HashMap<>();
  private final ScheduledThreadPoolExecutor updater = Threads.single("converge-sync-index");
  private boolean isScheduled;

  Indexes(Loop loop, DeviceTypes types, Rows rows) {
    this.loop = loop;
    this.types = types;
    this.rows = rows;
  }

  void declare(String type, List<List<String>> paths) {
    String version = types.viewVersion(type);
    List<Index> indexes = new ArrayList<>();
    paths.forEach(one -> indexes.add(new Index(indexes.size(), one)));
    byType.remove(type);
    // Keys would reveal the plaintext of sealed fields.
    boolean isStored = !indexes.isEmpty() && types.sealing(type) == null;
    KeyTable stored = storedKeys(type, isStored ? version + " " + Json.tree(paths) : null);
    if (!indexes.isEmpty()) {
      byType.put(
          type, new TypeIndexes(type, indexes, stored == null ? new MemoryKeys() : stored, rows));
      if (stored == null) {
        markAll(type);
      }
      schedule(0);
    }
  }

  private @Nullable KeyTable storedKeys(String type, @Nullable String definition) {
    try {
      return loop.keys(type, definition);
    } catch (StoreException e) {
      LOG.warn("the indexes of '{}' are kept in memory: {}", type, e.getMessage());
      return null;
    }
  }

  @Nullable TypeIndexes of(String type) {
    return byType.get(type);
  }

  void markChanged(EntityName name) {
    TypeIndexes indexes = byType.get(name.type());
    if (indexes != null) {
      indexes.markChanged(name.id());
      schedule(DELAY_MILLIS);
    }
  }

  /** Marks the entities of a type as changed. */
  private void markAll(String type) {
    rows.ids(type, "").forEach(id -> markChanged(new EntityName(type, id)));
  }

  private void schedule(long delay) {
    if (!isScheduled && !updater.isShutdown()) {
      isScheduled = true;
      updater.schedule(this::update, delay, TimeUnit.MILLISECONDS);
    }
  }

  /** Does one batch at a time, so that writes and syncs can take the lock in between. */
  private void update() {
    synchronized (loop) {
      isScheduled = false;
      try {
        for (TypeIndexes indexes : byType.values()) {
          if (indexes.updateSome()) {
            schedule(1);
          }
        }
      } catch (StoreException e) {
        LOG.debug("the indexes will be updated after the next change: {}", e.getMessage());
      }
    }
  }

  void close() {
    updater.shutdownNow();
    byType.clear();
  }
}
