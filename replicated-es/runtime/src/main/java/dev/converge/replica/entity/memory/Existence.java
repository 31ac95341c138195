package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an entity exists: it does if it has an event that is no discarded linearizable
 * attempt. An attempt loses only to an applied event, so those of an entity without one are all
 * {@linkplain EventFields#isVoid void}, which needs no fold to tell.
 *
 * <p>No snapshot covers only such attempts. So a snapshot proves existence, and compaction leaves
 * an entity that does not exist alone. Single-threaded.
 */
public final class Existence {
  private final boolean hasSnapshot;
  private boolean hasAttempts;

  /** The first event in the total order that makes the entity exist. */
  private @Nullable Dot first;

  private HybridTimestamp firstTime = HybridTimestamp.ZERO;

  Existence(boolean hasSnapshot) {
    this.hasSnapshot = hasSnapshot;
  }

  /** Returns whether an event with these fields makes its entity exist. */
  public static boolean follows(EventFields fields) {
    return !fields.isVoid();
  }

  void add(Dot dot, HybridTimestamp time, EventFields fields) {
    int order = time.compareTo(firstTime);
    if (!follows(fields)) {
      hasAttempts = true;
    } else if (first == null || order < 0 || (order == 0 && dot.compareTo(first) < 0)) {
      first = dot;
      firstTime = time;
    }
  }

  /** Returns whether a prefix of the total order has nothing but discarded attempts. */
  boolean isVoid(VersionVector prefix) {
    return hasAttempts && !hasSnapshot && (first == null || !prefix.contains(first));
  }
}
