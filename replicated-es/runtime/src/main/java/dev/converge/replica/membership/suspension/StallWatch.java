package dev.converge.replica.membership.suspension;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.frontier.Promise;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Measures for how long members that send heartbeats have held finality back, as one does whose
 * disk hangs. A member whose watermark or log still advances is only slow. Pure; not thread-safe.
 * Times are monotonic nanoseconds.
 */
final class StallWatch {
  private record Stall(Promise progress, long since) {}

  private final long maxGap;
  private final Map<ReplicaId, Stall> stalls = new TreeMap<>();
  private long observedAt;

  /** Creates a watch; a longer time than {@code maxGap} between observations is a local pause. */
  StallWatch(Duration maxGap) {
    this.maxGap = maxGap.toNanos();
  }

  /**
   * Records how far the members are.
   *
   * @param progress for each member, the end of its log here and the time of its watermark
   * @param needed the time that should become final
   */
  void observe(Map<ReplicaId, Promise> progress, HybridTimestamp needed, long now) {
    if (now - observedAt > maxGap) {
      stalls.clear();
    }
    observedAt = now;
    stalls.entrySet().removeIf(it -> !it.getValue().progress().equals(progress.get(it.getKey())));
    progress.forEach((member, reached) -> {
      if (reached.time().compareTo(needed) < 0) {
        stalls.putIfAbsent(member, new Stall(reached, now));
      }
    });
  }

  /** Returns the members that had made no progress for so long at the last observation. */
  Set<ReplicaId> stalledFor(Duration time) {
    Set<ReplicaId> stalled = new TreeSet<>(stalls.keySet());
    stalls.forEach((member, stall) -> {
      if (observedAt - stall.since() < time.toNanos()) {
        stalled.remove(member);
      }
    });
    return stalled;
  }
}
