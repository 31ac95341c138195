package dev.converge.node.store.internal;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.Digest;
import dev.converge.node.store.internal.bucket.Page;
import dev.converge.node.store.internal.sync.StoreMessage.Body;
import dev.converge.node.store.internal.sync.StoreMessage.BucketDots;
import dev.converge.node.store.internal.sync.StoreMessage.BucketPosition;
import dev.converge.node.store.internal.sync.StoreMessage.ChangedDigests;
import dev.converge.node.store.internal.sync.StoreMessage.Close;
import dev.converge.node.store.internal.sync.StoreMessage.Compare;
import dev.converge.node.store.internal.sync.StoreMessage.DeltaRequest;
import dev.converge.node.store.internal.sync.StoreMessage.DeltaResponse;
import dev.converge.node.store.internal.sync.StoreMessage.Digests;
import dev.converge.node.store.internal.sync.StoreMessage.Equal;
import dev.converge.node.store.internal.sync.StoreMessage.PageRequest;
import dev.converge.node.store.internal.sync.StoreMessage.PageResponse;
import dev.converge.node.store.internal.sync.StoreMessage.Part;
import dev.converge.node.store.internal.sync.StoreMessage.Sender;
import dev.converge.node.store.internal.sync.StoreMessage.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;

/**
 * The responding side of {@link StoreGossip}, which serves the requests of a peer that lacks data.
 * It keeps no state for any peer. Not thread-safe.
 */
final class SyncResponder {
  private static final int MAX_MESSAGE_RUNS = 20_000;
  private static final int PIECE_BYTES = 192 << 10;
  private static final long MAX_RESPONSE_BYTES = 1 << 20;

  private final LocalStore store;

  /** The digests in the last response to any peer, and the version in which each has changed. */
  private final long[] digests = new long[Buckets.COUNT];

  private final long[] changedIn = new long[Buckets.COUNT];
  private long version = PeerDigests.EMPTY;

  SyncResponder(LocalStore store) {
    this.store = store;
  }

  /** Returns the version of the digests in the last response that had any. */
  long version() {
    return version;
  }

  /** Returns one digest of all buckets. */
  long root() {
    return root(i -> store.bucket(i).digest());
  }

  static long root(IntToLongFunction digestOfBucket) {
    long root = 0;
    for (int i = 0; i < Buckets.COUNT; i++) {
      root += Digest.mix(digestOfBucket.applyAsLong(i) + i);
    }
    return root;
  }

  /**
   * Responds that the stores are equal, or else with the digests that the peer lacks. All of them
   * take 32 KiB, which twice a second would fill a link of 512 kbit/s.
   *
   * @param pushing the buckets that are being pushed to the peer
   */
  Body respond(Compare compare, Supplier<BitSet> pushing) {
    BitSet partial = partial();
    if (root() == compare.root()) {
      return new Equal(partial.isEmpty());
    }
    Status status = new Status(partial, pushing.get(), ++version);
    Map<Integer, Long> changed = new TreeMap<>();
    for (int i = 0; i < Buckets.COUNT; i++) {
      long digest = store.bucket(i).digest();
      changedIn[i] = digest == digests[i] ? changedIn[i] : version;
      digests[i] = digest;
      if (compare.since() > 0 && changedIn[i] > compare.since()) {
        changed.put(i, digest);
      }
    }
    // A changed digest also needs its number.
    return compare.since() == 0 || changed.size() > Buckets.COUNT * 4 / 5
        ? new Digests(Arrays.stream(digests).boxed().toList(), status)
        : new ChangedDigests(changed, root(i -> digests[i]), status);
  }

  private BitSet partial() {
    BitSet partial = new BitSet();
    for (int i = 0; i < Buckets.COUNT; i++) {
      if (!store.bucket(i).isFullyShared()) {
        partial.set(i);
      }
    }
    return partial;
  }

  /** Closes the gap before the sender's process run; returns the buckets in which it is closed. */
  List<Integer> closeGaps(Sender sender, Close close) {
    List<Integer> closed = new ArrayList<>();
    for (BucketDots known : close.known()) {
      ReplicaId replica = ReplicaId.of(sender.name());
      if (store.close(known.bucket(), replica, sender.process(), known.dots())) {
        closed.add(known.bucket());
      }
    }
    return closed;
  }

  /** Responds with the observed and the live dots of as many buckets as fit into one message. */
  PageResponse respond(PageRequest request) {
    List<Page> pages = new ArrayList<>();
    int runs = 0;
    for (BucketPosition position : request.buckets()) {
      Page page =
          Page.of(
              position.bucket(),
              store.bucket(position.bucket()).shared().state(),
              position.after());
      runs += page.alive().runCount() + page.seen().runCount();
      if (!pages.isEmpty() && runs > MAX_MESSAGE_RUNS) {
        break;
      }
      pages.add(page);
    }
    return new PageResponse(request.pull(), pages);
  }

  /** Responds with the requested deltas, in pieces, up to the size limit of one response. */
  List<DeltaResponse> respond(DeltaRequest want) {
    List<DeltaResponse> responses = new ArrayList<>();
    List<Part> parts = new ArrayList<>();
    long left = MAX_RESPONSE_BYTES;
    long bytes = 0;
    for (BucketDots wanted : want.dots()) {
      for (var piece :
          DeltaSlicer.of(
              store.bucket(wanted.bucket()).shared().state(), wanted.dots(), PIECE_BYTES, left)) {
        ByteString delta = ByteString.fromArrayUnsafe(BucketCodec.encode(piece));
        if (bytes > 0 && bytes + delta.size() > 2 * PIECE_BYTES) {
          responses.add(new DeltaResponse(want.pull(), parts, false));
          parts = new ArrayList<>();
          bytes = 0;
        }
        parts.add(new Part(wanted.bucket(), 0, delta));
        bytes += delta.size();
        left -= delta.size();
      }
      if (left <= 0) {
        break;
      }
    }
    responses.add(new DeltaResponse(want.pull(), parts, true));
    return responses;
  }
}
