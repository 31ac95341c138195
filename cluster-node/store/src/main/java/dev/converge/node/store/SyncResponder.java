package dev.converge.node.store;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.bucket.Buckets;
import dev.converge.node.store.bucket.Digest;
import dev.converge.node.store.bucket.Page;
import dev.converge.node.store.sync.StoreMessage.Body;
import dev.converge.node.store.sync.StoreMessage.BucketDots;
import dev.converge.node.store.sync.StoreMessage.BucketPosition;
import dev.converge.node.store.sync.StoreMessage.Close;
import dev.converge.node.store.sync.StoreMessage.Compare;
import dev.converge.node.store.sync.StoreMessage.DeltaRequest;
import dev.converge.node.store.sync.StoreMessage.DeltaResponse;
import dev.converge.node.store.sync.StoreMessage.Digests;
import dev.converge.node.store.sync.StoreMessage.Equal;
import dev.converge.node.store.sync.StoreMessage.PageRequest;
import dev.converge.node.store.sync.StoreMessage.PageResponse;
import dev.converge.node.store.sync.StoreMessage.Part;
import dev.converge.node.store.sync.StoreMessage.Sender;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.pekko.util.ByteString;

/**
 * The responding side of {@link StoreGossip}, which serves the requests of a peer that lacks data.
 * No response depends on an earlier one, so it keeps no state for the peer. Not thread-safe.
 */
final class SyncResponder {
  private static final int MAX_MESSAGE_RUNS = 20_000;
  private static final int PIECE_BYTES = 192 << 10;
  private static final long MAX_RESPONSE_BYTES = 1 << 20;

  private final LocalStore store;

  SyncResponder(LocalStore store) {
    this.store = store;
  }

  /** Returns the digest of each bucket. */
  List<Long> digests() {
    List<Long> digests = new ArrayList<>(Buckets.COUNT);
    for (int i = 0; i < Buckets.COUNT; i++) {
      digests.add(store.bucket(i).digest());
    }
    return digests;
  }

  /** Returns one digest of all buckets. */
  long root() {
    long root = 0;
    for (int i = 0; i < Buckets.COUNT; i++) {
      root += Digest.mix(store.bucket(i).digest() + i);
    }
    return root;
  }

  /** Responds that the stores are equal, or else with the digests of all buckets. */
  Body respond(Compare compare) {
    BitSet partial = partial();
    return root() == compare.root()
        ? new Equal(partial.isEmpty())
        : new Digests(digests(), partial);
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
