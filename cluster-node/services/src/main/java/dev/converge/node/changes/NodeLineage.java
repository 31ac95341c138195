package dev.converge.node.changes;

import dev.converge.engine.internal.membership.Lineage;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * The lineage of all partitions of a node. That of a closed partition stays as it was last seen,
 * because a join record never changes. Thread-safe.
 */
public final class NodeLineage {
  private record Known(List<Lineage> parts, Lineage union) {}

  private final IntFunction<Optional<Lineage>> ofOpenPartition;
  private volatile Known known;

  public NodeLineage(int partitions, IntFunction<Optional<Lineage>> ofOpenPartition) {
    this.ofOpenPartition = ofOpenPartition;
    this.known = new Known(Collections.nCopies(partitions, Lineage.NONE), Lineage.NONE);
  }

  /** Returns the present lineage. O(partitions), unless one has changed. */
  public Lineage get() {
    Known before = known;
    List<Lineage> parts = before.parts;
    for (int number = 0; number < parts.size(); number++) {
      Lineage part = ofOpenPartition.apply(number).orElse(parts.get(number));
      if (part != parts.get(number)) {
        parts = new ArrayList<>(parts);
        parts.set(number, part);
      }
    }
    if (parts == before.parts) {
      return before.union;
    }
    Lineage union = Lineage.union(parts);
    known = new Known(parts, union);
    return union;
  }

  /** Returns the short form of a session or of an entity's context. */
  public SessionToken shorten(SessionToken token) {
    return SessionToken.of(get().shortenSession(token.positions()));
  }
}
