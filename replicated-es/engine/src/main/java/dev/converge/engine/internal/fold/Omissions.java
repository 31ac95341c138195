package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The conflicting events that a fold has left out of its index to bound its memory. Plain data,
 * stored with a snapshot. Internal to a node.
 *
 * @param upTo of each replica, the last event that was omitted
 * @param gaps where omitted events were
 */
public record Omissions(VersionVector upTo, List<Gap> gaps) {
  /** Nothing is omitted. */
  public static final Omissions NONE = new Omissions(VersionVector.empty(), List.of());

  /** Copies the list. */
  public Omissions {
    gaps = List.copyOf(gaps);
  }

  /**
   * Returns, of each replica, the last event that a query must take for omitted. A gap records only
   * the event that follows it, so it extends to just before that one, even beyond {@link #upTo}.
   */
  VersionVector possiblyUpTo() {
    VersionVector last = upTo;
    for (Gap gap : gaps) {
      ReplicaId replica = gap.next().replica();
      last = last.with(replica, Math.max(last.get(replica), gap.next().sequence() - 1));
    }
    return last;
  }

  /**
   * Omitted events of one replica with one conflict key.
   *
   * @param kind null for the list of all kinds
   * @param next the retained event that follows them
   */
  public record Gap(String key, @Nullable String kind, Dot next) {}
}
