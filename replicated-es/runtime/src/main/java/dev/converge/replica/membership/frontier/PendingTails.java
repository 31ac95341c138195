package dev.converge.replica.membership.frontier;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.Roster;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The suspended replicas whose unreplicated writes may still return. A later incarnation declares
 * them recovered by its first floor row, which it writes after the last recovered event. Pure.
 *
 * @param cutOffs the end of each such log
 */
public record PendingTails(Map<ReplicaId, Long> cutOffs) {
  public static final PendingTails NONE = new PendingTails(Map.of());

  /** Derives the pending tails from the decided changes and the stored floors. */
  public static PendingTails of(Membership membership, LogSummary summary) {
    Roster roster = membership.roster();
    Map<ReplicaId, Long> pending = new TreeMap<>(roster.cutOffs());
    pending
        .keySet()
        .removeIf(closed ->
            summary.hasFloorAfter(closed)
                || !hasSameName(closed, roster.set().members().ceiling(closed))
                || !roster.wasSuspended(closed));
    return new PendingTails(pending);
  }

  private static boolean hasSameName(ReplicaId replica, @Nullable ReplicaId other) {
    return other != null && other.name().equals(replica.name());
  }

  /** Returns whether some of these rows are in a pending tail, and not among those {@code held}. */
  public boolean includeAny(VersionVector rows, VersionVector held) {
    return !cutOffs.isEmpty()
        && cutOffs.entrySet().stream()
            .anyMatch(
                end -> rows.get(end.getKey()) > Math.max(end.getValue(), held.get(end.getKey())));
  }

  /** Returns whether a replica has to declare the tail of a former incarnation recovered. */
  public boolean areOwedBy(ReplicaId replica) {
    return cutOffs.keySet().stream().anyMatch(closed -> hasSameName(closed, replica));
  }
}
