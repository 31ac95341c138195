package dev.converge.node.store.internal.sync;

import dev.converge.crdt.clock.Dot;
import dev.converge.node.store.internal.bucket.DotRuns;
import dev.converge.node.store.internal.bucket.Page;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A message between stores. It may be lost, duplicated or reordered.
 *
 * @param from the sender
 * @param body the content
 */
public record StoreMessage(Sender from, Body body) {
  /**
   * A node in one process run and one ActorSystem.
   *
   * @param name its configured name
   * @param process increases with each process run of the node
   * @param system identifies the ActorSystem, so that no response reaches a later one
   */
  public record Sender(String name, long process, long system) {}

  /** The content of a message. */
  public sealed interface Body {}

  /**
   * A batch of writes, in any order.
   *
   * @param batch the sender's number for the batch
   * @param isAwaited whether the receiver must save it before acknowledging it
   * @param parts the deltas to join
   */
  public record Push(long batch, boolean isAwaited, List<Part> parts) implements Body {}

  /**
   * A delta.
   *
   * @param bucket the bucket's number
   * @param base the writer's sequence number in the bucket before the delta. A node that lacks an
   *     earlier dot of this process run must not join the delta, since it may replace a write that
   *     itself replaced another; 0 if that does not matter
   * @param delta encoded by {@code BucketCodec}
   */
  public record Part(int bucket, long base, ByteString delta) {}

  /**
   * Acknowledges that a push was joined, and saved if it was awaited.
   *
   * @param batch the number of the push
   */
  public record PushAck(long batch) implements Body {}

  /**
   * Requests a comparison of the two stores.
   *
   * @param root the digest of all of the sender's buckets
   * @param since the version of the receiver's digests that the sender has; 0 for none
   */
  public record Compare(long root, long since) implements Body {}

  /**
   * Reports that the stores are equal.
   *
   * @param isAll whether the comparison covered the sender's entire state, with nothing unsaved
   */
  public record Equal(boolean isAll) implements Body {}

  /**
   * The digests of the buckets, sent when the stores differ.
   *
   * @param digests by bucket
   * @param status what else the sender reports
   */
  public record Digests(List<Long> digests, Status status) implements Body {}

  /**
   * The digests that have changed since the version in a {@link Compare}.
   *
   * @param changed by bucket
   * @param root the digest of all buckets, with which the receiver checks its result
   * @param status what else the sender reports
   */
  public record ChangedDigests(Map<Integer, Long> changed, long root, Status status)
      implements Body {}

  /**
   * What accompanies digests.
   *
   * @param partial the buckets in which the sender has unsaved changes that the digest omits
   * @param pushing the buckets for which the sender has a push to the receiver queued or in flight
   * @param version the version of the digests; 0 if the sender cannot report changes
   */
  public record Status(BitSet partial, BitSet pushing, long version) {}

  /**
   * Requests the pages of some buckets.
   *
   * @param pull the number of the sender's pull
   * @param buckets the buckets, each with the position to start from
   */
  public record PageRequest(long pull, List<BucketPosition> buckets) implements Body {}

  /**
   * A position in a bucket.
   *
   * @param bucket the bucket's number
   * @param after the preceding dot; null for the beginning
   */
  public record BucketPosition(int bucket, @Nullable Dot after) {}

  /**
   * The pages of some of the requested buckets.
   *
   * @param pull the number from the request
   * @param pages at least one
   */
  public record PageResponse(long pull, List<Page> pages) implements Body {}

  /**
   * Requests the deltas of some dots.
   *
   * @param pull the number of the sender's pull
   * @param dots the dots, by bucket
   */
  public record DeltaRequest(long pull, List<BucketDots> dots) implements Body {}

  /**
   * Some dots of one bucket.
   *
   * @param bucket the bucket's number
   * @param dots the dots
   */
  public record BucketDots(int bucket, DotRuns dots) {}

  /**
   * The deltas of some of the requested dots.
   *
   * @param pull the number from the request
   * @param parts the deltas
   * @param isLast whether the response ends here; dots that are still missing must be requested
   *     again
   */
  public record DeltaResponse(long pull, List<Part> parts, boolean isLast) implements Body {}

  /**
   * Requests that the gap before the sender's process run be closed.
   *
   * @param known the dots of its earlier runs that the sender has observed, by bucket
   */
  public record Close(List<BucketDots> known) implements Body {}

  /**
   * Reports that the gap is closed, and that this is saved.
   *
   * @param buckets the buckets in which it is closed
   */
  public record Closed(List<Integer> buckets) implements Body {}
}
