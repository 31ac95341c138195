package dev.converge.node.store.internal;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.DotRuns;
import dev.converge.node.store.internal.bucket.Page;
import dev.converge.node.store.internal.sync.LinkTimeout;
import dev.converge.node.store.internal.sync.Quorum;
import dev.converge.node.store.internal.sync.StoreMessage.BucketDots;
import dev.converge.node.store.internal.sync.StoreMessage.BucketPosition;
import dev.converge.replica.peer.LinkLoad;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * One round of fetching buckets from a peer. It requests pages, and then the missing dots until
 * none remain. Each page is joined once it is complete, and is kept even if the round fails later.
 * Not thread-safe.
 */
final class BucketPull {
  /** The silence after which a pull is abandoned, unless its messages wait for the link. */
  static final long TIMEOUT_MILLIS = 3_000;

  /** The maximum number of dots in one request. */
  private static final long MAX_DOTS = 50_000;

  final long number;
  final @Nullable Quorum reading;
  private final LocalStore store;
  private final Writer writer;
  private final InterruptedPages interrupted;
  private final LinkTimeout timeout;
  private boolean isProgress;

  /** The position from which to continue reading a bucket of several pages. */
  private @Nullable BucketPosition next;

  /**
   * A page with missing dots, and the deltas received for them so far. It is joined atomically,
   * since a part of it would add dots without removing those that they have replaced.
   */
  private static final class Incoming {
    final Page page;
    ORMap<String, Variant> given;

    Incoming(Page page, ORMap<String, Variant> given) {
      this.page = page;
      this.given = given;
    }
  }

  private final Map<Integer, Incoming> open = new LinkedHashMap<>();

  /**
   * Starts a pull.
   *
   * @param reading the read that waits for it; null if none does
   */
  BucketPull(
      long number,
      @Nullable Quorum reading,
      LocalStore store,
      Writer writer,
      InterruptedPages interrupted,
      long nowMillis) {
    this.writer = writer;
    this.number = number;
    this.reading = reading;
    this.store = store;
    this.interrupted = interrupted;
    this.timeout = new LinkTimeout(TIMEOUT_MILLIS, nowMillis);
  }

  /** Handles a page from the peer; returns the position to continue from, or null at the end. */
  @Nullable BucketPosition page(Page page, long nowMillis) {
    timeout.restart(nowMillis);
    Incoming incoming = new Incoming(page, interrupted.take(page));
    open.put(page.bucket(), incoming);
    finishIfComplete(incoming);
    next = page.end() == null ? null : new BucketPosition(page.bucket(), page.end());
    return next;
  }

  /** Returns the position to continue from once all earlier pages are complete; otherwise null. */
  @Nullable BucketPosition takeNext() {
    BucketPosition position = open.isEmpty() ? next : null;
    next = position == null ? next : null;
    return position;
  }

  /** Handles a requested delta. */
  void given(int bucket, ByteString delta, long nowMillis) {
    timeout.restart(nowMillis);
    Incoming incoming = open.get(bucket);
    if (incoming != null) {
      isProgress = true;
      incoming.given = incoming.given.merge(BucketCodec.decode(delta.toArrayUnsafe()));
      finishIfComplete(incoming);
    }
  }

  private void finishIfComplete(Incoming incoming) {
    if (missing(incoming).isEmpty()) {
      store.finish(incoming.page, incoming.given, writer);
      open.remove(incoming.page.bucket());
    }
  }

  private DotRuns missing(Incoming incoming) {
    CausalContext here = Buckets.context(store.bucket(incoming.page.bucket()).state());
    return incoming.page.missing(here.merge(Buckets.context(incoming.given)));
  }

  /**
   * Returns the dots to request next; none if all have arrived or the last request brought nothing.
   */
  List<BucketDots> wanted(boolean isFirst) {
    List<BucketDots> wanted = new ArrayList<>();
    if (!isFirst && !isProgress) {
      return wanted;
    }
    isProgress = false;
    long left = MAX_DOTS;
    for (Iterator<Incoming> pages = List.copyOf(open.values()).iterator();
        pages.hasNext() && left > 0; ) {
      Incoming incoming = pages.next();
      DotRuns missing = missing(incoming).first(left);
      if (missing.isEmpty()) {
        finishIfComplete(incoming);
      } else {
        wanted.add(new BucketDots(incoming.page.bucket(), missing));
        left -= missing.size();
      }
    }
    return wanted;
  }

  /** Returns whether all requested data has arrived. */
  boolean isComplete() {
    return open.isEmpty() && next == null;
  }

  /** Returns whether deltas of this bucket are requested, or are about to be. */
  boolean isFetching(int bucket) {
    return open.containsKey(bucket);
  }

  /** Returns whether some deltas of this bucket have arrived, and others are still to come. */
  boolean hasPartOf(int bucket) {
    Incoming incoming = open.get(bucket);
    return incoming != null && !Buckets.store(incoming.given).isEmpty();
  }

  boolean hasTimedOut(long nowMillis, LinkLoad load) {
    return timeout.hasExpired(nowMillis, load, load.sendsBulk() || load.receivesBulk());
  }

  /** Leaves the incomplete pages to a later pull. */
  void abandon() {
    open.forEach((bucket, incoming) -> interrupted.keep(bucket, incoming.given));
  }
}
