package dev.converge.node.http;

import dev.converge.node.json.LazyJson;
import dev.converge.node.load.CallerQuota;
import java.util.Iterator;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ws.BinaryMessage;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The data of one response or stream that its client has not read yet. Large data is passed to the
 * connection in pieces, which is the only way to learn when it has left the heap. Methods throw a
 * {@link Problem} 429 if it does not fit the caller's quota. Thread-safe.
 */
public final class UnsentData {
  /** Data of up to this size is not counted; the limit on connections bounds it. */
  static final int SMALL = 16 << 10;

  private static final int PIECE = 16 << 10;

  /** A lazy document holds the order of its elements, which is about a quarter of its text. */
  private static final int LAZY_RATIO = 4;

  private final CallerQuota.Holding holding;

  UnsentData(CallerQuota.Holding holding) {
    this.holding = holding;
  }

  /** Returns a response whose body, if it is large and in memory, counts until it is sent. */
  public HttpResponse response(HttpResponse response) {
    if (!(response.entity() instanceof HttpEntity.Strict body) || body.getData().size() <= SMALL) {
      return response;
    }
    int size = body.getData().size();
    return response.withEntity(
        HttpEntities.create(body.getContentType(), size, body(size, pieces(body.getData()))));
  }

  /** Returns the body of a response that is rendered as the client reads it. */
  Source<ByteString, NotUsed> body(
      LazyJson document, boolean isNumbersAsText, long length, long heap) {
    return body(heap + length / LAZY_RATIO, pieces(document, isNumbersAsText));
  }

  /** Counts a body only once it is being sent, as that of a HEAD or a 304 never is. */
  private Source<ByteString, NotUsed> body(long heap, Source<ByteString, NotUsed> pieces) {
    if (!holding.hasRoom(heap)) {
      throw noRoom();
    }
    return pieces.watchTermination(
        (none, ended) -> {
          holding.add(heap);
          StreamEnd.then(ended, () -> holding.add(-heap));
          return none;
        });
  }

  /** Returns a part of a stream. */
  public Source<ByteString, NotUsed> bytes(ByteString data) {
    return data.size() <= SMALL ? Source.single(data) : held(data.size(), pieces(data));
  }

  /** Returns a part of a stream that is rendered as the client reads it. */
  public Source<ByteString, NotUsed> bytes(LazyJson document, boolean isNumbersAsText) {
    return held(document.size(Long.MAX_VALUE) / LAZY_RATIO, pieces(document, isNumbersAsText));
  }

  public Message binaryMessage(byte[] bytes) {
    ByteString data = ByteString.fromArrayUnsafe(bytes);
    return bytes.length <= SMALL ? BinaryMessage.create(data) : BinaryMessage.create(bytes(data));
  }

  public Message textMessage(String text) {
    if (text.length() <= SMALL) {
      return TextMessage.create(text);
    }
    // Pekko's encoder joins a surrogate pair that is split between two pieces.
    Source<String, NotUsed> pieces =
        Source.fromIterator(() -> offsets(text.length()))
            .map(from -> text.substring(from, Math.min(text.length(), from + PIECE)));
    return TextMessage.create(held(2L * text.length(), pieces));
  }

  /** Returns a message that is rendered as the client reads it. */
  public Message textMessage(LazyJson document, boolean isNumbersAsText) {
    // A piece ends between two characters.
    return TextMessage.create(bytes(document, isNumbersAsText).map(ByteString::utf8String));
  }

  /** Releases what was never sent; called at the end of a stream. */
  public void close() {
    holding.close();
  }

  private <T> Source<T, NotUsed> held(long heap, Source<T, NotUsed> pieces) {
    // An ended stream discards its last message, which must not be reported as overload.
    if (!holding.tryAdd(heap) && !holding.isClosed()) {
      throw noRoom();
    }
    return pieces.watchTermination(
        (none, ended) -> {
          StreamEnd.then(ended, () -> holding.add(-heap));
          return none;
        });
  }

  private static Source<ByteString, NotUsed> pieces(ByteString data) {
    // Copies: a slice that waits at the socket would keep all of the data on the heap.
    return Source.fromIterator(() -> offsets(data.size()))
        .map(from -> data.slice(from, Math.min(data.size(), from + PIECE)).compact());
  }

  private static Source<ByteString, NotUsed> pieces(LazyJson document, boolean isNumbersAsText) {
    return Source.fromIterator(() -> document.pieces(isNumbersAsText))
        .map(ByteString::fromArrayUnsafe);
  }

  private static Iterator<Integer> offsets(int size) {
    return IntStream.iterate(0, from -> from < size, from -> from + PIECE).iterator();
  }

  private static Problem noRoom() {
    return Problem.tooMany(
        "the memory limit for unread responses is reached; read fewer large values"
            + " concurrently and retry");
  }
}
