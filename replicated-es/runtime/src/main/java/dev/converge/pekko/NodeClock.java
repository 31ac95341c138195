package dev.converge.pekko;

import dev.converge.crdt.clock.HybridLogicalClock;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.replica.clock.ClockLimit;
import dev.converge.replica.clock.ClockVote;
import dev.converge.replica.clock.HybridClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A node's hybrid logical clock. It is shared by all writers on the node and tracks the writes in
 * flight. Thread-safe; reading the clock is lock-free.
 */
public final class NodeClock implements HybridClock {
  /**
   * The maximum time for which a pending write holds back the watermark. After that, the journal
   * rejects the write.
   */
  public static final Duration MOST_HELD = Duration.ofSeconds(5);

  private final LongSupplier wallMillis;
  private final LongSupplier nanos;
  private final AtomicReference<HybridLogicalClock> clock =
      new AtomicReference<>(HybridLogicalClock.START);

  private volatile ClockLimit limit = ClockLimit.NONE;
  private volatile CompletableFuture<Boolean> compared = CompletableFuture.completedFuture(true);

  private volatile Supplier<ClockVote> votes;

  /** The clock whose limit and vote apply. */
  private volatile NodeClock limited = this;

  /** The pending writes in start order, which is also timestamp order. Guarded by itself. */
  private final ArrayDeque<Minting> underWay = new ArrayDeque<>();

  /** A pending write of local events. All its events have timestamps after its start. */
  public static final class Minting implements AutoCloseable {
    private final HybridTimestamp after;
    private final long since;
    private volatile boolean ended;

    private Minting(HybridTimestamp after, long since) {
      this.after = after;
      this.since = since;
    }

    /** Signals that the events are stored, or never will be. */
    @Override
    public void close() {
      ended = true;
    }
  }

  /**
   * Creates a clock over a wall clock.
   *
   * @param wallMillis milliseconds since the epoch; may jump
   */
  public NodeClock(LongSupplier wallMillis) {
    this(wallMillis, System::nanoTime);
  }

  /**
   * Creates a clock over a wall clock and a monotonic one.
   *
   * @param wallMillis milliseconds since the epoch; may jump
   * @param nanos nanoseconds, to measure how long something takes
   */
  public NodeClock(LongSupplier wallMillis, LongSupplier nanos) {
    this.wallMillis = wallMillis;
    this.nanos = nanos;
    this.votes = () -> ClockVote.alone(wallMillis.getAsLong());
  }

  @Override
  @InternalApi
  public ClockVote vote() {
    return limited.votes.get();
  }

  @Override
  @InternalApi
  public void voteBy(Supplier<ClockVote> votes) {
    this.votes = votes;
  }

  @Override
  public LongSupplier wallMillis() {
    return wallMillis;
  }

  @Override
  @InternalApi
  public ClockLimit limit() {
    return limited.limit;
  }

  @Override
  @InternalApi
  public void limit(ClockLimit next) {
    limit = next;
    if (next.verdict() != ClockLimit.Verdict.COMPARING) {
      compared.complete(true);
    } else if (compared.isDone()) {
      compared = new CompletableFuture<>();
    }
  }

  /** Completes once the wall clock is no longer being compared with those of the peers. */
  public CompletableFuture<Boolean> compared() {
    return limited.compared.copy();
  }

  /** Trusts the wall clock as far as another clock of this node does. */
  public void shareLimitOf(NodeClock other) {
    limited = other;
  }

  @Override
  public HybridTimestamp now() {
    return tick(trustedMillis());
  }

  /** Works like {@link #now()} for a write, which also gets a time that no peer has confirmed. */
  public HybridTimestamp nowForWrite() {
    return tick(limit().forWrite(wallMillis.getAsLong()));
  }

  private HybridTimestamp tick(long wall) {
    return clock.updateAndGet(c -> c.tick(wall)).last();
  }

  /**
   * Reserves {@code count} consecutive timestamps for the events of one request, and returns the
   * first; see {@link #now()}. If two nodes accept the same request, each event of the copy that
   * comes second in the total order is therefore ordered after the event that it duplicates.
   *
   * @param count at least 1
   */
  @Override
  public HybridTimestamp now(int count) {
    long wall = trustedMillis();
    long more = count - 1L;
    HybridLogicalClock after =
        clock.updateAndGet(c ->
            new HybridLogicalClock(HybridTimestamp.ofPacked(c.tick(wall).last().packed() + more)));
    return HybridTimestamp.ofPacked(after.last().packed() - more);
  }

  @Override
  public void observe(HybridTimestamp seen) {
    // Read first: most times are old, and a write takes the cache line from all other threads.
    if (seen.compareTo(Objects.requireNonNull(clock.get()).last()) > 0) {
      clock.updateAndGet(c -> c.observe(seen));
    }
  }

  @Override
  public Runnable writing() {
    return minting()::close;
  }

  /**
   * Registers a pending write. Call it before timestamping local events, and close the result once
   * they are stored.
   */
  public Minting minting() {
    synchronized (underWay) {
      while (!underWay.isEmpty() && underWay.peekFirst().ended) {
        underWay.removeFirst();
      }
      Minting minting = new Minting(nowForWrite(), nanos.getAsLong());
      underWay.addLast(minting);
      return minting;
    }
  }

  /**
   * Returns a time that is safe to publish as a watermark: all unstored and future local events are
   * later, except those pending for longer than {@link #MOST_HELD}.
   */
  @Override
  public HybridTimestamp promisable() {
    synchronized (underWay) {
      long now = nanos.getAsLong();
      while (!underWay.isEmpty() && isOver(underWay.peekFirst(), now)) {
        underWay.removeFirst();
      }
      return underWay.isEmpty() ? now() : underWay.peekFirst().after;
    }
  }

  private static boolean isOver(Minting minting, long now) {
    return minting.ended || now - minting.since > MOST_HELD.toNanos();
  }
}
