package dev.converge.node.http;

import dev.converge.edge.protocol.internal.Compression;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.replica.threads.Failures;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads request bodies, and decompresses them if necessary. An oversized or unwanted body is still
 * read and discarded, up to a limit, because a client that is still sending when the connection
 * closes would lose the response.
 */
public final class RequestBody {
  /** The time limit for receiving a body. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The most bytes read from a body that is being discarded. */
  private static final long MAX_DISCARDED = 64L << 20;

  private final long max;
  private final Executor decompressor;

  /**
   * Reads bodies of up to {@code max} bytes, both before and after decompression.
   *
   * @param decompressor takes the work that would hold up the other connections of a thread
   */
  public RequestBody(long max, Executor decompressor) {
    this.decompressor = decompressor;
    this.max = max;
  }

  /**
   * Returns the whole body. Fails with a {@link Problem}.
   *
   * @param reserve is given the size so far, and returns whether there is memory for it
   */
  public CompletionStage<byte[]> read(HttpRequest request, LongPredicate reserve) {
    boolean isPacked = request.getHeader("Content-Encoding").isPresent();
    return bytes(request, max, reserve)
        .thenApplyAsync(
            bytes -> {
              byte[] body = decompressed(request, bytes, reserve);
              if (!reserve.test(body.length)) {
                throw noMemory();
              }
              return body;
            },
            isPacked ? decompressor : Runnable::run);
  }

  /** Discards the body; completes when it has been received or has timed out. */
  public CompletionStage<?> drop(HttpRequest request) {
    return bytes(request, 0, _ -> true).handle((_, _) -> true);
  }

  private CompletionStage<byte[]> bytes(HttpRequest request, long kept, LongPredicate reserve) {
    if (request.content().length() > max + MAX_DISCARDED) {
      return CompletableFuture.failedFuture(tooLarge());
    }
    Received received = new Received(kept, reserve);
    return request
        .content()
        .read(TIMEOUT, received::add)
        .handle((_, error) -> received.result(error));
  }

  /** The part of a body that has arrived; only its size once it is too large or has no room. */
  private final class Received {
    private final long kept;
    private final LongPredicate reserve;
    private final List<byte[]> pieces = new ArrayList<>(1);
    private long size;
    private boolean isDiscarded;

    Received(long kept, LongPredicate reserve) {
      this.kept = kept;
      this.reserve = reserve;
    }

    void add(byte[] piece) {
      size += piece.length;
      if (size > max + MAX_DISCARDED) {
        throw tooLarge();
      }
      isDiscarded = isDiscarded || size > kept || !reserve.test(size);
      if (isDiscarded) {
        pieces.clear();
      } else {
        pieces.add(piece);
      }
    }

    byte[] result(@Nullable Throwable error) {
      if (error != null) {
        throw problem(Failures.cause(error));
      }
      if (isDiscarded) {
        throw size > kept ? tooLarge() : noMemory();
      }
      if (pieces.size() == 1) {
        return pieces.remove(0);
      }
      ByteBuffer whole = ByteBuffer.allocate((int) size);
      pieces.forEach(whole::put);
      pieces.clear();
      return whole.array();
    }
  }

  public static Problem noMemory() {
    return Problem.overloaded(
        "in-flight request bodies have exhausted their share of converge.memory.budget", 1);
  }

  private static Problem problem(Throwable cause) {
    if (cause instanceof IOException) {
      return Problem.badRequest("the request body is incomplete");
    }
    return cause instanceof TimeoutException
        ? new Problem(
            ProblemType.REQUEST_TIMEOUT,
            "the request body was not received within "
                + TIMEOUT.toSeconds()
                + " s; the request was not executed")
        : Problem.of(cause);
  }

  private Problem tooLarge() {
    return new Problem(
        ProblemType.BODY_TOO_LARGE,
        "the request body exceeds "
            + max
            + " bytes; send a smaller body or raise converge.http.max-body");
  }

  private byte[] decompressed(HttpRequest request, byte[] bytes, LongPredicate reserve) {
    String encoding =
        request
            .getHeader("Content-Encoding")
            .map(HttpHeader::value)
            .orElse("identity")
            .toLowerCase(Locale.ROOT);
    return switch (encoding) {
      case "identity" -> bytes;
      case "gzip", "x-gzip" -> gunzipped(bytes, reserve);
      default ->
          throw new Problem(
                  ProblemType.UNSUPPORTED_MEDIA_TYPE,
                  "Content-Encoding must be gzip or identity, not " + encoding)
              .withHeader(new HttpHeader("Accept-Encoding", "gzip"));
    };
  }

  /**
   * Returns the decompressed size of a message as gzip's trailer states it, so that it can be
   * refused before it is decompressed. A false size fails the decompression.
   */
  public static long claimedSize(byte[] message, long max) {
    if (!Compression.isPacked(message) || message.length < Integer.BYTES) {
      return message.length;
    }
    int trailer =
        ByteBuffer.wrap(message)
            .order(ByteOrder.LITTLE_ENDIAN)
            .getInt(message.length - Integer.BYTES);
    return Math.max(message.length, Math.min(max, Integer.toUnsignedLong(trailer)));
  }

  private byte[] gunzipped(byte[] packed, LongPredicate reserve) {
    if (!reserve.test(claimedSize(packed, max))) {
      throw noMemory();
    }
    try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(packed))) {
      byte[] body = in.readNBytes(Math.toIntExact(max + 1));
      if (body.length > max) {
        throw tooLarge();
      }
      return body;
    } catch (IOException e) {
      throw Problem.badRequest("the request body is not valid gzip: " + e.getMessage());
    }
  }
}
