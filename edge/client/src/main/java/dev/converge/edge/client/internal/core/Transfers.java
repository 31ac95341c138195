package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentSet;
import dev.converge.edge.client.core.EntityName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of long transfers within one sync.
 *
 * @param large the large command that is being uploaded in pieces, or null
 * @param uploaded the writes sent since states were last fetched
 * @param unfetched the earlier writes of a long upload whose states may not have arrived
 * @param requested the entities that were requested by name if more remained to request, else none
 * @param skipped outdated entities that are not requested again in this sync
 * @param held the writes that wait for other nodes
 */
record Transfers(
    @Nullable Large large,
    int uploaded,
    int unfetched,
    List<EntityName> requested,
    PersistentSet<EntityName> skipped,
    Held held) {
  static final Transfers NONE =
      new Transfers(null, 0, 0, List.of(), PersistentSet.empty(), Held.NONE);

  /**
   * A command in pieces.
   *
   * @param ask the number of the request for the piece in flight; 0 for none
   * @param upTo the bytes that the gateway has; -1 until it has said so
   * @param yields whether other writes go before the next piece
   */
  record Large(long seq, long ask, int upTo, boolean isWhole, boolean yields) {}

  boolean awaitsPiece() {
    return large != null && large.ask() != 0;
  }

  Transfers large(@Nullable Large next) {
    return new Transfers(next, uploaded, unfetched, requested, skipped, held);
  }

  Transfers uploaded(int writes) {
    return new Transfers(large, writes, unfetched, requested, skipped, held);
  }

  /** Returns an estimate of the writes that were sent and still wait for their states. */
  int awaitingStates() {
    return uploaded + unfetched;
  }

  Transfers unfetched(int writes) {
    return new Transfers(large, uploaded, Math.max(0, writes), requested, skipped, held);
  }

  Transfers requested(List<EntityName> names) {
    return new Transfers(large, uploaded, unfetched, names, skipped, held);
  }

  Transfers skip(EntityName name) {
    return new Transfers(large, uploaded, unfetched, requested, skipped.add(name), held);
  }

  Transfers unskip(EntityName name) {
    return new Transfers(large, uploaded, unfetched, requested, skipped.remove(name), held);
  }

  Transfers held(Held next) {
    return new Transfers(large, uploaded, unfetched, requested, skipped, next);
  }
}
