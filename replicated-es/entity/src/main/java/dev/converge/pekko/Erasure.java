package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.internal.Backports;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.types.EventRecord;
import java.nio.charset.StandardCharsets;

/**
 * The record that remains when an entity and its history are erased. If two nodes erase an entity
 * concurrently, all nodes keep the record that comes first in the total order of events.
 *
 * @param dot the record's dot; its replica is the one that accepted the erasure
 * @param time the time of the erasure
 * @param reason the reason that the caller gave
 */
public record Erasure(Dot dot, HybridTimestamp time, String reason) {
  /** The maximum length of a reason, in characters. */
  public static final int MAX_REASON = 500;

  /** Decodes an erasure from an event record whose payload is the reason in UTF-8. */
  @InternalApi
  public static Erasure of(EventRecord record) {
    return new Erasure(
        record.dot(), record.time(), new String(record.payload(), StandardCharsets.UTF_8));
  }

  /**
   * Checks that a reason is neither blank nor too long.
   *
   * @throws IllegalArgumentException if it is blank or too long
   */
  public static void checkReason(String reason) {
    if (Backports.isBlank(reason) || reason.length() > MAX_REASON) {
      throw new IllegalArgumentException(
          "the reason for an erasure must be 1 to " + MAX_REASON + " characters and not blank");
    }
  }
}
