package dev.converge.replica.membership.join;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import java.util.HashMap;
import java.util.Map;

/**
 * Fetches the rows of the current epoch's base that this node lacks. Nobody pushes the logs of
 * retired replicas, and no change can be decided without them.
 */
public final class BaseFetch {
  private static final long AGAIN_NANOS = 1_000_000_000L;

  private final MembershipContext context;
  private final Epochs epochs;

  /** The time of the last request to each peer. */
  private final Map<String, Long> asked = new HashMap<>();

  public BaseFetch(MembershipContext context, Epochs epochs) {
    this.context = context;
    this.epochs = epochs;
  }

  /** Requests missing rows from a peer that has {@code theirs}, at a limited rate. */
  public void fetch(ReplicaId from, VersionVector theirs) {
    VersionVector mine = context.log.held();
    VersionVector base = epochs.base();
    if (mine.covers(base)) {
      return;
    }
    VersionVector wanted = VersionVector.empty();
    for (Map.Entry<ReplicaId, Long> e : base.meet(theirs).entries().entrySet()) {
      if (e.getValue() > mine.get(e.getKey()) && !e.getKey().equals(context.self())) {
        wanted = wanted.with(e.getKey(), e.getValue());
      }
    }
    Long last = asked.get(from.name());
    if (!wanted.isEmpty() && (last == null || context.nanos() - last > AGAIN_NANOS)) {
      asked.put(from.name(), context.nanos());
      context.link.fetch(from.name(), wanted);
    }
  }
}
