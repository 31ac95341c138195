package dev.converge.node.store.internal.sync;

import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.Traffic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The queue of pushes to one peer. At most one batch is in flight, so a slow peer gets fewer and
 * larger batches. While the peer is unreachable, deltas that no write waits for are dropped, and
 * anti-entropy repairs them. The caller supplies the time. Not thread-safe.
 */
public final class PeerQueue {
  /** A batch is closed when it has this many bytes. */
  public static final int BATCH_BYTES = 512 << 10;

  /** The maximum size of the queue, including awaited deltas. */
  static final int MAX_BYTES = 8 << 20;

  /** A batch that is not acknowledged in this time is lost, unless it waits for the link. */
  static final long LOST_AFTER_MILLIS = 1_000;

  private static final int MAX_PARTS = 1_000;

  /** Upper estimates of what a message and each of its parts add to the deltas. */
  private static final int MESSAGE_BYTES = 300;

  private static final int PART_BYTES = 16;

  /**
   * A delta to push.
   *
   * @param bucket the bucket's number
   * @param base see {@link StoreMessage.Part}
   * @param delta the encoded delta
   * @param waiting the quorum that waits for its acknowledgement, if any
   */
  public record Item(int bucket, long base, ByteString delta, @Nullable Quorum waiting) {
    public boolean isAwaited() {
      return waiting != null && !waiting.done().isDone();
    }
  }

  /**
   * The items sent as one message.
   *
   * @param number the batch's number
   * @param items its content
   */
  public record Batch(long number, List<Item> items) {
    public boolean isAwaited() {
      return items.stream().anyMatch(Item::isAwaited);
    }
  }

  private final Deque<Item> queue = new ArrayDeque<>();
  private long queuedBytes;
  private @Nullable Batch inFlight;
  private boolean isBulkInFlight;
  private final LinkTimeout timeout = new LinkTimeout(LOST_AFTER_MILLIS, 0);
  private final LongSupplier numbers;

  /**
   * Creates an empty queue.
   *
   * @param numbers supplies batch numbers, which must never repeat, since an acknowledgement may be
   *     for an earlier queue
   */
  public PeerQueue(LongSupplier numbers) {
    this.numbers = numbers;
  }

  /** Adds an item, unless there are too many. */
  public void offer(Item item) {
    if (queuedBytes + item.delta().size() <= MAX_BYTES) {
      queue.add(item);
      queuedBytes += item.delta().size();
    }
  }

  /** Adds an item, and returns the batch to send now, if any. */
  public Optional<Batch> add(Item item, long nowMillis) {
    offer(item);
    return next(nowMillis);
  }

  /** Returns whether nothing is in flight. */
  public boolean isIdle() {
    return inFlight == null;
  }

  /**
   * Records the acknowledgement of batch {@code number} and returns its items for the waiters; none
   * if it was not in flight.
   */
  public List<Item> confirmed(long number) {
    Batch batch = inFlight;
    if (batch == null || batch.number() != number) {
      return List.of();
    }
    inFlight = null;
    return batch.items();
  }

  /** Returns the buckets of the items that are queued or in flight. */
  public BitSet buckets() {
    BitSet buckets = new BitSet();
    queue.forEach(item -> buckets.set(item.bucket()));
    if (inFlight != null) {
      inFlight.items().forEach(item -> buckets.set(item.bucket()));
    }
    return buckets;
  }

  /** Drops all items, including awaited ones. */
  public void clear() {
    inFlight = null;
    queue.clear();
    queuedBytes = 0;
  }

  /** Abandons a batch that has timed out, keeping only the awaited items of it and of the queue. */
  public void tick(long nowMillis, LinkLoad load) {
    Batch lost = inFlight;
    if (lost == null || !timeout.hasExpired(nowMillis, load, isBulkInFlight && load.sendsBulk())) {
      return;
    }
    inFlight = null;
    List<Item> kept = new ArrayList<>();
    lost.items().stream().filter(Item::isAwaited).forEach(kept::add);
    queue.stream().filter(Item::isAwaited).forEach(kept::add);
    queue.clear();
    queue.addAll(kept);
    queuedBytes = kept.stream().mapToLong(item -> item.delta().size()).sum();
  }

  /** Returns the next batch, if none is in flight and items are queued. */
  public Optional<Batch> next(long nowMillis) {
    if (inFlight != null || queue.isEmpty()) {
      return Optional.empty();
    }
    List<Item> items = new ArrayList<>();
    int bytes = 0;
    while (!queue.isEmpty() && items.size() < MAX_PARTS) {
      int size = queue.element().delta().size();
      if (bytes > 0 && bytes + size > BATCH_BYTES) {
        break;
      }
      items.add(queue.remove());
      bytes += size;
    }
    queuedBytes -= bytes;
    isBulkInFlight =
        Traffic.ofLength(MESSAGE_BYTES + items.size() * PART_BYTES + bytes) == Traffic.BULK;
    timeout.restart(nowMillis);
    Batch batch = new Batch(numbers.getAsLong(), items);
    inFlight = batch;
    return Optional.of(batch);
  }
}
