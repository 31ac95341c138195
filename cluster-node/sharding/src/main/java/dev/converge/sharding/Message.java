package dev.converge.sharding;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What workers send to each other. The names and the order of fields are part of the format. */
@SuppressWarnings("ArrayRecordComponent") // never compared, and too large to copy
sealed interface Message {
  /**
   * Asks a partition's sharded entity where it is, and starts it if necessary.
   *
   * @param sentAt the sender's monotonic clock, which the response repeats
   */
  record Locate(int partition, long sentAt) implements Message {}

  /**
   * The response to {@link Locate}; its sender is the host's endpoint.
   *
   * @param hostTime the host's monotonic clock
   * @param served all partitions that the host serves
   */
  record Located(int partition, long sentAt, long hostTime, List<Integer> served)
      implements Message {}

  /**
   * What a worker says about itself.
   *
   * @param member the unique number of the sender's membership
   */
  record Reported(long member, Directory.Report report) implements Message {}

  /** Independent calls and replies in one frame. */
  record Batch(List<Call> calls, List<Reply> replies) implements Message {}

  /**
   * A request.
   *
   * @param partition -1 for the worker itself
   * @param timeout in nanoseconds from its sending
   * @param expiresAt by the host's monotonic clock; null if the caller does not know that clock
   */
  record Call(
      long id,
      int partition,
      String service,
      String caller,
      boolean isPoll,
      long timeout,
      @Nullable Long expiresAt,
      Payload payload)
      implements Message {}

  /** The response to a {@link Call}; the payload of a failure is its message. */
  record Reply(long id, Outcome outcome, Payload payload) implements Message {}

  /**
   * Bytes in a message.
   *
   * @param stream if not null, a serialized stream reference that delivers the bytes instead
   */
  record Payload(byte[] bytes, @Nullable String stream, int length) {
    static Payload of(byte[] bytes) {
      return new Payload(bytes, null, bytes.length);
    }
  }

  enum Outcome {
    DONE,
    /** The request has had no effect, and can be sent again. */
    NOT_HERE,
    /** The handler has thrown. */
    FAILED,
    /** The handler has not responded in time, or its response was lost. */
    UNKNOWN
  }
}
