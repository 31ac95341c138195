package dev.converge.node.files;

import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Reads the pieces of a peer's file in order. While they arrive quickly, it requests several at a
 * time, which fills a long link. On a narrow link it requests one, so that an interruption loses
 * little. Not thread-safe.
 */
final class ReadAhead {
  private static final int MAX_PIECES = 8;
  private static final long QUICK_NANOS = Duration.ofSeconds(1).toNanos();

  private record Request(CompletableFuture<byte[]> piece, long sentAt) {}

  private final LongFunction<CompletionStage<byte[]>> read;
  private final long size;
  private final LongSupplier nanos;
  private final TreeMap<Long, Request> requests = new TreeMap<>();
  private int window = 1;

  /** Creates a reader of a file of this size; {@code read} requests the piece at an offset. */
  ReadAhead(LongFunction<CompletionStage<byte[]>> read, long size, LongSupplier nanos) {
    this.read = read;
    this.size = size;
    this.nanos = nanos;
  }

  /** Waits for the piece at an offset. */
  byte[] at(long offset) throws ExecutionException, InterruptedException {
    requests.headMap(offset).clear();
    Request first = request(offset);
    for (long i = 1; i < window && offset + i * PeerFiles.PIECE_BYTES < size; i++) {
      request(offset + i * PeerFiles.PIECE_BYTES);
    }
    requests.remove(offset);
    byte[] piece = first.piece().get();
    boolean isQuick = nanos.getAsLong() - first.sentAt() < QUICK_NANOS;
    window = isQuick ? Math.min(MAX_PIECES, 2 * window) : Math.max(1, window / 2);
    return piece;
  }

  private Request request(long offset) {
    return requests.computeIfAbsent(
        offset, _ -> new Request(read.apply(offset).toCompletableFuture(), nanos.getAsLong()));
  }
}
