package dev.converge.node.store.sync;

import dev.converge.crdt.clock.Dot;
import dev.converge.node.store.bucket.DotRuns;
import dev.converge.node.store.bucket.Page;
import java.util.BitSet;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A message between stores. It may be lost, duplicated or reordered.
 *
 * @param from who sends it
 * @param body what it says
 */
public record StoreMessage(Sender from, Body body) {
  /**
   * A node in one life of its process, and in that of its ActorSystem.
   *
   * @param name its configured name
   * @param process larger for each process of that name
   * @param system the life of the ActorSystem, so that no answer reaches a later one
   */
  public record Sender(String name, long process, long system) {}

  /** The content of a message. */
  public sealed interface Body {}

  /**
   * Writes, in any order.
   *
   * @param batch the sender's number for it
   * @param isAwaited whether somebody waits for it to be saved too
   * @param parts what to join
   */
  public record Push(long batch, boolean isAwaited, List<Part> parts) implements Body {}

  /**
   * A delta.
   *
   * @param bucket which bucket
   * @param base how far the writer had counted in the bucket before: whoever lacks something of
   *     this life up to there must not join it, as it may replace what replaced something else; 0
   *     where that does not matter
   * @param delta as {@code BucketCodec} writes it
   */
  public record Part(int bucket, long base, ByteString delta) {}

  /**
   * A push has been joined, and saved if that was awaited.
   *
   * @param batch as in the push
   */
  public record PushAck(long batch) implements Body {}

  /**
   * Compares all that both have.
   *
   * @param root stands for all of the sender's buckets
   */
  public record Compare(long root) implements Body {}

  /**
   * All is equal.
   *
   * @param isAll whether the sender has nothing that it did not show
   */
  public record Equal(boolean isAll) implements Body {}

  /**
   * The digests of the buckets, sent when the stores differ.
   *
   * @param digests by bucket
   * @param partial the buckets of which the sender has more than it shows
   */
  public record Digests(List<Long> digests, BitSet partial) implements Body {}

  /**
   * Asks what there is in buckets.
   *
   * @param pull the asker's number
   * @param buckets which
   */
  public record Ask(long pull, List<Place> buckets) implements Body {}

  /**
   * A place in a bucket.
   *
   * @param bucket which bucket
   * @param after behind which dot; null for the beginning
   */
  public record Place(int bucket, @Nullable Dot after) {}

  /**
   * The pages of some of the requested buckets.
   *
   * @param pull as asked
   * @param pages at least one
   */
  public record Pages(long pull, List<Page> pages) implements Body {}

  /**
   * Asks for dots.
   *
   * @param pull the asker's number
   * @param dots by bucket
   */
  public record Want(long pull, List<Wanted> dots) implements Body {}

  /**
   * Dots of one bucket.
   *
   * @param bucket which bucket
   * @param dots which dots
   */
  public record Wanted(int bucket, DotRuns dots) {}

  /**
   * Some of the dots that were asked for.
   *
   * @param pull as asked
   * @param parts deltas
   * @param isLast whether no more comes; what is still missing has to be asked for again
   */
  public record Given(long pull, List<Part> parts, boolean isLast) implements Body {}

  /**
   * Asks to close the gap before the sender's life.
   *
   * @param known by bucket, what the sender has seen of its own earlier lives
   */
  public record Close(List<Wanted> known) implements Body {}

  /**
   * The gap is closed, and that is saved.
   *
   * @param buckets in which
   */
  public record Closed(List<Integer> buckets) implements Body {}
}
