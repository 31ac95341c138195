package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;

/**
 * The entry in a sponsor's log from which a joiner counts as a member. It is later than the
 * sponsor's watermark, so no node treats a later event as final without having it. The joiner's
 * clock starts at it, so the joiner's events are all later. Immutable and thread-safe.
 *
 * @param change the decision that admits the joiner
 * @param time the entry's time; later than every earlier watermark of the sponsor
 * @param holds {origin → LSN} that the sponsor has. The joiner starts with at least these rows,
 *     whichever member it copies from, because others may have released them
 */
public record JoinRecord(EpochChange change, HybridTimestamp time, VersionVector holds) {
  /**
   * Checks that the change admits a replica.
   *
   * @throws IllegalArgumentException if the change admits nobody
   */
  public JoinRecord {
    if (change.admission() == null) {
      throw new IllegalArgumentException("epoch " + change.epoch() + " admits no replica");
    }
  }

  /**
   * Returns the record to write, in the transaction that holds the row of LSN and promise.
   *
   * @param promise the sponsor's newest
   * @param reading of the sponsor's clock, after it observed the promise
   * @param holds what the sponsor has stored
   * @throws IllegalArgumentException if the reading is not later than the promise
   */
  public static JoinRecord write(
      EpochChange change, Promise promise, HybridTimestamp reading, VersionVector holds) {
    if (reading.compareTo(promise.time()) <= 0) {
      throw new IllegalArgumentException(
          "a join record at " + reading + " is not later than the watermark " + promise.time());
    }
    return new JoinRecord(change, reading, holds);
  }

  /** Returns the admitted replica. */
  public ReplicaId joiner() {
    Admission admission = change.admission();
    if (admission == null) {
      throw new AssertionError("the constructor checks that there is an admission");
    }
    return admission.joiner();
  }

  /** Returns the joiner's promise before its first event. */
  public Promise start() {
    return new Promise(0, time);
  }
}
