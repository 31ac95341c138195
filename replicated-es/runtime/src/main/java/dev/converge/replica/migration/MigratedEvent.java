package dev.converge.replica.migration;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.event.OriginId;
import java.nio.charset.StandardCharsets;

/**
 * A converted event that is ready to be written as a local event.
 *
 * @param request the request id; an event whose id was already applied must not be written again
 * @param writtenMillis when the old event was written, in milliseconds since the epoch; 0 if
 *     unknown
 * @param event the converted event
 * @param <E> the replicated entity's event type
 */
public record MigratedEvent<E>(OriginId request, long writtenMillis, E event) {
  /** The prefix of the names of all migrated events. */
  static final String NAMED = "migrated:";

  /**
   * Returns the timestamp for the event: the original write time if that is after {@code floor},
   * and otherwise the current time.
   *
   * <p>Keeping the original time keeps the history readable, and orders the event before all new
   * writes. However, a replica cannot write an event that is older than its watermark. In that
   * case, the migrated events keep their order but get the time of the migration. To preserve the
   * original times, migrate before the replica's first start.
   *
   * @param floor the latest of the replica's watermark, the timestamps of the entity's events, and
   *     the timestamps assigned to earlier migrated events
   * @param now a fresh reading of the replica's clock, later than {@code floor}
   */
  public HybridTimestamp time(HybridTimestamp floor, HybridTimestamp now) {
    if (writtenMillis > floor.millis() && writtenMillis <= now.millis()) {
      return new HybridTimestamp(writtenMillis, 0);
    }
    boolean sameMoment = writtenMillis == floor.millis() && writtenMillis > 0;
    return sameMoment && floor.next().compareTo(now) < 0 ? floor.next() : now;
  }

  /** Returns the name of an old event; long persistence ids are shortened by their hash. */
  static OriginId nameOf(String persistenceId, long sequence) {
    String name = NAMED + persistenceId + ":" + sequence;
    return new OriginId(
        name.length() <= OriginId.MAX_LENGTH
            ? name
            : NAMED
                + "sha256-"
                + Sha256.hex(persistenceId.getBytes(StandardCharsets.UTF_8))
                + ":"
                + sequence);
  }
}
