package dev.converge.node.http.message;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The body of a request, which may still be arriving. */
public interface RequestContent {
  /** The {@link #length} of a body that is sent in chunks. */
  long UNKNOWN = -1;

  /** Returns the number of bytes that the client has announced, or {@link #UNKNOWN}. */
  long length();

  /**
   * Passes the body on, one piece at a time. Call it at most once.
   *
   * @param pieces may keep each array; what it throws ends the reading
   * @return completes after the last piece. Fails with a {@code TimeoutException} after {@code
   *     limit}, and with an {@code IOException} if the body is cut off or malformed
   */
  CompletionStage<Void> read(Duration limit, Consumer<byte[]> pieces);

  /** Returns a body that has arrived. */
  static RequestContent of(byte[] whole) {
    return new RequestContent() {
      @Override
      public long length() {
        return whole.length;
      }

      @Override
      public CompletionStage<Void> read(Duration limit, Consumer<byte[]> pieces) {
        pieces.accept(whole);
        return CompletableFuture.completedFuture(null);
      }
    };
  }
}
