package dev.converge.node.files;

import dev.converge.node.files.FileStatistics.Count;
import dev.converge.pekko.EntityKey;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Deletes the files of erased entities, and files that have long been without a reference.
 *
 * <p>A late write can bring a reference back. The retention period therefore runs in final time: it
 * does not end while a node that might hold such a write is unreachable. It starts again with each
 * event that names the file. Only {@link #committed} is thread-safe.
 */
final class Collector {
  private final FileStore store;
  private final WorkDirectory work;
  private final LocalFiles local;
  private final Catalog catalog;
  private final FileStatistics statistics;
  private final long keepMillis;
  private final LongSupplier wallMillis;
  private final Mentions mentions = new Mentions();

  /** When a mention was last lost, so that no earlier mark can be trusted. */
  private long uncertainAt;

  Collector(
      FileStore store,
      WorkDirectory work,
      LocalFiles local,
      Catalog catalog,
      FileStatistics statistics,
      Duration keepUnused,
      LongSupplier wallMillis) {
    this.store = store;
    this.work = work;
    this.local = local;
    this.catalog = catalog;
    this.statistics = statistics;
    this.keepMillis = keepUnused.toMillis();
    this.wallMillis = wallMillis;
  }

  /** Takes a new event of an entity, before the entity is reviewed for it. Does not block. */
  void committed(EntityKey entity, byte[] event) {
    mentions.add(entity, event);
  }

  /** Removes the marks of the files that events have named. */
  private void restartPeriods() throws IOException {
    if (mentions.takeOverflow()) {
      uncertainAt = wallMillis.getAsLong();
    }
    try {
      for (FileKey key : mentions.take()) {
        if (work.unusedSince(key.entity()).containsKey(key.hash())) {
          local.change(
              key.entity(),
              () -> {
                work.forget(key);
                return true;
              });
        }
      }
    } catch (IOException e) {
      uncertainAt = wallMillis.getAsLong();
      throw e;
    }
  }

  /** Compares an entity's files with its references. Deletes nothing if it cannot be read. */
  void review(EntityKey entity) throws IOException {
    restartPeriods();
    Set<String> stored = store.list(entity).keySet();
    if (stored.isEmpty() && !work.has(entity)) {
      return;
    }
    if (catalog.isErased(entity)) {
      statistics.add(Count.ERASED, local.change(entity, () -> erase(entity)));
      return;
    }
    // Read first, so that the state includes all events up to this time.
    long finalMillis = catalog.finalMillis(entity);
    Set<String> referenced = catalog.referenced(entity, stored).keySet();
    Set<String> used =
        referenced.containsAll(stored) || catalog.hasUnreadEvents(entity) ? stored : referenced;
    // Again, for the events that came while the state was read.
    restartPeriods();
    statistics.add(
        Count.COLLECTED, local.change(entity, () -> collect(entity, stored, used, finalMillis)));
  }

  private long erase(EntityKey entity) throws IOException {
    int count = store.list(entity).size();
    store.deleteAll(entity);
    work.deleteAll(entity);
    return count;
  }

  private long collect(EntityKey entity, Set<String> stored, Set<String> used, long finalMillis)
      throws IOException {
    Map<String, Long> marks = work.unusedSince(entity);
    // Either time may have jumped ahead.
    long passed = Math.min(finalMillis, wallMillis.getAsLong());
    long deleted = 0;
    for (Map.Entry<String, Long> mark : marks.entrySet()) {
      FileKey key = new FileKey(entity, mark.getKey());
      if (used.contains(key.hash()) || !stored.contains(key.hash())) {
        work.forget(key);
      } else if (passed - Math.max(mark.getValue(), uncertainAt) >= keepMillis) {
        store.delete(key);
        work.forget(key);
        deleted++;
      }
    }
    for (String hash : stored) {
      if (!used.contains(hash) && !marks.containsKey(hash)) {
        work.markUnused(new FileKey(entity, hash), Math.max(finalMillis, wallMillis.getAsLong()));
      }
    }
    return deleted;
  }

  /** Deletes what interrupted transfers have left before the given time of the file system. */
  void tidy(EntityKey entity, long beforeMillis) throws IOException {
    local.change(
        entity,
        () -> {
          work.expire(entity, beforeMillis);
          store.tidy(entity, beforeMillis);
          return true;
        });
  }
}
