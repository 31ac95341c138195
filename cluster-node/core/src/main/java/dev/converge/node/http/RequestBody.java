package dev.converge.node.http;

import dev.converge.edge.protocol.Compression;
import dev.converge.node.http.listener.HttpListener;
import dev.converge.pekko.threads.Failures;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import java.util.zip.GZIPInputStream;
import javax.net.ssl.SSLException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.stream.AbruptStageTerminationException;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.util.ByteString;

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

  private final Materializer materializer;
  private final long max;

  /** Reads bodies of up to {@code max} bytes, both before and after decompression. */
  public RequestBody(ActorSystem<?> system, long max) {
    this.max = max;
    this.materializer = HttpListener.materializer(system.classicSystem());
  }

  /**
   * Returns the whole body. Fails with a {@link Problem}.
   *
   * @param reserve is given the size so far, and returns whether there is memory for it
   */
  public CompletionStage<byte[]> read(HttpRequest request, LongPredicate reserve) {
    return bytes(request, max, reserve)
        .thenApply(
            bytes -> {
              byte[] body = decompressed(request, bytes, reserve);
              if (!reserve.test(body.length)) {
                throw noMemory();
              }
              return body;
            });
  }

  /** Discards the body; completes when it has been received or has timed out. */
  public CompletionStage<?> drop(HttpRequest request) {
    return bytes(request, 0, size -> true).handle((none, error) -> true);
  }

  private CompletionStage<ByteString> bytes(HttpRequest request, long kept, LongPredicate reserve) {
    Received received = new Received(kept, reserve);
    if (request.entity() instanceof HttpEntity.Strict strict) {
      return received.add(strict.getData()).result();
    }
    return request
        .entity()
        .withSizeLimit(max + MAX_DISCARDED)
        .getDataBytes()
        .completionTimeout(TIMEOUT)
        .runFold(received, Received::add, materializer)
        .exceptionallyCompose(error -> CompletableFuture.failedFuture(problem(error)))
        .thenCompose(Received::result);
  }

  /** The part of a body that has arrived; only its size once it is too large or has no room. */
  private final class Received {
    private final long kept;
    private final LongPredicate reserve;
    private ByteString bytes = ByteString.emptyByteString();
    private long size;
    private boolean isDiscarded;

    Received(long kept, LongPredicate reserve) {
      this.kept = kept;
      this.reserve = reserve;
    }

    Received add(ByteString part) {
      size += part.size();
      isDiscarded = isDiscarded || size > kept || !reserve.test(size);
      bytes = isDiscarded ? ByteString.emptyByteString() : bytes.concat(part);
      return this;
    }

    CompletionStage<ByteString> result() {
      return isDiscarded
          ? CompletableFuture.failedFuture(size > kept ? tooLarge() : noMemory())
          : CompletableFuture.completedFuture(bytes);
    }
  }

  public static Problem noMemory() {
    return Problem.overloaded(
        "in-flight request bodies have exhausted their share of converge.memory.budget", 1);
  }

  private Throwable problem(Throwable error) {
    Throwable cause = Failures.cause(error);
    if (cause instanceof EntityStreamSizeException) {
      return tooLarge();
    }
    if (cause instanceof StreamTcpException
        || cause instanceof AbruptStageTerminationException
        || cause instanceof SSLException) {
      return Problem.badRequest("the request body is incomplete"); // the client has gone
    }
    return cause instanceof TimeoutException
        ? new Problem(
            ProblemType.REQUEST_TIMEOUT,
            "the request body was not received within "
                + TIMEOUT.toSeconds()
                + " s; the request was not executed")
        : error;
  }

  private Problem tooLarge() {
    return new Problem(
        ProblemType.BODY_TOO_LARGE,
        "the request body exceeds "
            + max
            + " bytes; send a smaller body or raise converge.http.max-body");
  }

  private byte[] decompressed(HttpRequest request, ByteString bytes, LongPredicate reserve) {
    String encoding =
        request
            .getHeader("Content-Encoding")
            .map(HttpHeader::value)
            .orElse("identity")
            .toLowerCase(Locale.ROOT);
    return switch (encoding) {
      case "identity" -> bytes.toArray();
      case "gzip", "x-gzip" -> gunzipped(bytes.toArray(), reserve);
      default ->
          throw new Problem(
                  ProblemType.UNSUPPORTED_MEDIA_TYPE,
                  "Content-Encoding must be gzip or identity, not " + encoding)
              .withHeader(RawHeader.create("Accept-Encoding", "gzip"));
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
