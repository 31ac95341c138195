package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Omits retired logs from positions, {origin → LSN}, and restores them exactly. A replica that has
 * joined writes only after it has the rows that its {@link JoinRecord} holds, so any position in
 * its log <em>implies</em> these. The argument is rule 18 of replicated-es/PROOFS.md.
 *
 * <p>Immutable and thread-safe.
 *
 * @param starts the rows with which each joiner began
 * @param retired the logs that may be omitted
 * @param tails the recovered rows of retired logs
 */
public record Lineage(
    Map<ReplicaId, VersionVector> starts, Set<ReplicaId> retired, Map<ReplicaId, Tail> tails) {
  public static final Lineage NONE =
      new Lineage(Collections.emptyMap(), Collections.emptySet(), Collections.emptyMap());

  /**
   * Rows beyond a cut-off that a successor has written again.
   *
   * @param end the last of their former positions
   * @param recoveredAt a row that follows all their copies
   */
  public record Tail(long end, Dot recoveredAt) {}

  /** Returns the lineage of several partitions. */
  public static Lineage union(Collection<Lineage> parts) {
    Lineage all = new Lineage(new HashMap<>(), new HashSet<>(), new HashMap<>());
    for (Lineage part : parts) {
      all.starts.putAll(part.starts);
      all.retired.addAll(part.retired);
      all.tails.putAll(part.tails);
    }
    return all;
  }

  /** Returns a copy that knows the start of one more replica. */
  public Lineage with(JoinRecord record) {
    Map<ReplicaId, VersionVector> more = new HashMap<>(starts);
    more.put(record.joiner(), record.holds());
    return new Lineage(more, retired, tails);
  }

  /** Adds the rows that these imply. It changes nothing in positions that a node has held. */
  public VersionVector expand(VersionVector rows) {
    return expand(rows, rows);
  }

  /**
   * Works like {@link #expand(VersionVector)}, but relies only on logs that {@code known} lists.
   */
  public VersionVector expand(VersionVector rows, VersionVector known) {
    if (starts.isEmpty()) {
      return rows;
    }
    Map<ReplicaId, Long> implied = implied(rows, known);
    implied.entrySet().removeIf(it -> it.getValue() <= rows.get(it.getKey()));
    return implied.isEmpty() ? rows : rows.merge(VersionVector.of(implied));
  }

  /** Omits the positions in retired logs that the remaining ones imply. */
  public VersionVector shorten(VersionVector rows) {
    return shorten(rows, rows);
  }

  /** Works like {@link #shorten(VersionVector)} for a reader that holds only {@code known}. */
  public VersionVector shorten(VersionVector rows, VersionVector known) {
    if (!hasRetired(rows)) {
      return rows;
    }
    Map<ReplicaId, Long> implied = implied(rows, known);
    List<Dot> kept = rows.lastDots();
    return kept.removeIf(it -> retired.contains(it.replica()) && isIn(implied, it))
        ? VersionVector.ofLastDots(kept)
        : rows;
  }

  /** Shortens a reader's progress, unless it lags behind what it implies. */
  public VersionVector shortenCursor(VersionVector rows) {
    VersionVector shortened = shorten(rows);
    return shortened == rows || expand(shortened).equals(rows) ? shortened : rows;
  }

  /** Shortens a session, and also omits each tail whose copies it covers. */
  public VersionVector shortenSession(VersionVector rows) {
    VersionVector shortened = shorten(rows);
    if (tails.isEmpty() || !hasRetired(shortened)) {
      return shortened;
    }
    Map<ReplicaId, Long> implied = implied(shortened, shortened);
    List<Dot> kept = shortened.lastDots();
    kept.removeIf(it -> {
      Tail tail = tails.get(it.replica());
      return tail != null
          && it.sequence() <= tail.end
          && (shortened.contains(tail.recoveredAt) || isIn(implied, tail.recoveredAt));
    });
    return VersionVector.ofLastDots(kept);
  }

  private boolean hasRetired(VersionVector rows) {
    return !retired.isEmpty()
        && rows.lastDots().stream().anyMatch(it -> retired.contains(it.replica()));
  }

  private static boolean isIn(Map<ReplicaId, Long> rows, Dot row) {
    return row.sequence() <= rows.getOrDefault(row.replica(), 0L);
  }

  private Map<ReplicaId, Long> implied(VersionVector rows, VersionVector known) {
    Map<ReplicaId, Long> implied = new HashMap<>();
    List<Dot> listed = rows.lastDots();
    // The newest incarnations first, because a start includes the starts of all that it lists.
    Collections.reverse(listed);
    for (Dot last : listed) {
      VersionVector start = starts.get(last.replica());
      if (start != null && !implied.containsKey(last.replica()) && known.get(last.replica()) > 0) {
        start.forEach((origin, lsn) -> implied.merge(origin, lsn, Math::max));
      }
    }
    return implied;
  }
}
