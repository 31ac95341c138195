package dev.converge.node.files;

import dev.converge.pekko.EntityKey;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Backoff;
import dev.converge.replica.threads.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Compares this node's files with each peer's when the peer becomes reachable, and periodically, so
 * that a node gets the files it missed while it was down, partitioned or not yet a member. Only
 * referenced files are copied, so that deleted ones do not return. Not thread-safe.
 */
final class CatchUp {
  private static final Logger LOG = Loggers.of(CatchUp.class);

  private static final long INTERVAL = Duration.ofMinutes(10).toNanos();
  private static final Backoff RETRY = new Backoff(Duration.ofSeconds(1).toNanos(), INTERVAL);
  private static final EntityKey BEFORE_ALL = new EntityKey("", "");

  private final FileStore store;
  private final Supplier<Custody> custodies;
  private final Catalog catalog;
  private final PeerFiles peers;
  private final Replicator replicator;
  private final Map<String, Pause> pauses = new HashMap<>();
  private Custody custody = Custody.NONE;

  private record Pause(long start, long nanos) {}

  CatchUp(
      FileStore store,
      Supplier<Custody> custodies,
      Catalog catalog,
      PeerFiles peers,
      Replicator replicator) {
    this.store = store;
    this.custodies = custodies;
    this.catalog = catalog;
    this.peers = peers;
    this.replicator = replicator;
  }

  /** Runs the comparisons that are due. */
  void run(Scheduler clock) {
    Custody earlier = custody;
    custody = custodies.get();
    if (custody.hasGainedSince(earlier)) {
      pauses.clear(); // the previous host may not have finished, and offers were lost meanwhile
    }
    Set<String> reachable = peers.reachable();
    pauses.keySet().retainAll(reachable);
    try {
      for (String peer : reachable) {
        Pause last = pauses.get(peer);
        if (last == null || clock.nanoTime() - last.start() >= last.nanos()) {
          // A file may be ahead of the event that references it, above all while this node joins.
          long retry = RETRY.after(last == null ? 0 : last.nanos());
          long nanos = copyAll(peer) ? INTERVAL : retry;
          pauses.put(peer, new Pause(clock.nanoTime(), nanos));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether this node now has all files of the peer. */
  private boolean copyAll(String peer) throws InterruptedException {
    boolean isComplete = true;
    try {
      for (int shard : peers.differingShards(peer, store)) {
        EntityKey after = BEFORE_ALL;
        Map<EntityKey, Set<String>> page;
        do {
          page = peers.list(peer, shard, after).toCompletableFuture().get();
          for (Map.Entry<EntityKey, Set<String>> entry : page.entrySet()) {
            after = entry.getKey();
            isComplete &= !custody.includes(after) || copyMissing(after, entry.getValue());
          }
        } while (!page.isEmpty());
      }
    } catch (ExecutionException | RuntimeException e) {
      LOG.debug("Cannot list the files of {}", peer, e);
      return false;
    }
    return isComplete;
  }

  private boolean copyMissing(EntityKey entity, Set<String> hashes) throws InterruptedException {
    Set<String> missing = new HashSet<>(hashes);
    try {
      missing.removeAll(store.list(entity).keySet());
      if (!missing.isEmpty()) {
        for (Map.Entry<String, Long> file : catalog.referenced(entity, missing).entrySet()) {
          if (copy(new FileKey(entity, file.getKey()), file.getValue())) {
            missing.remove(file.getKey());
          }
        }
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("Cannot compare the files of {}", entity, e);
    }
    return missing.isEmpty();
  }

  private boolean copy(FileKey key, long size) throws InterruptedException {
    try {
      return replicator.fetch(key, size).get();
    } catch (ExecutionException e) {
      return false; // the replicator has logged it
    }
  }
}
