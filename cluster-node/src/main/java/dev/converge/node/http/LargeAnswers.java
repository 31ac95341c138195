package dev.converge.node.http;

import dev.converge.node.json.LazyJson;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Documents as answers to a GET. A large one is made twice, piece by piece: for its length and its
 * {@code ETag}, then as fast as the client reads. What is put in order for it stays until then, so
 * there is a limit to what is under way. Thread-safe.
 */
final class LargeAnswers {
  /** The largest document, in characters, that is built in one piece. */
  static final long WHOLE = 256 << 10;

  private final long mostUnderWay;
  private final AtomicLong underWay = new AtomicLong();

  /**
   * Creates the instance for a node.
   *
   * @param mostUnderWay bytes of large documents; one is always possible
   */
  LargeAnswers(long mostUnderWay) {
    this.mostUnderWay = mostUnderWay;
  }

  /** Creates an instance sized for this JVM's heap. */
  static LargeAnswers ofHeap() {
    return new LargeAnswers(Runtime.getRuntime().maxMemory() / 4);
  }

  /**
   * Returns an answer with all of {@code document}.
   *
   * @throws Problem 429 if too much is under way
   */
  HttpResponse of(Call call, LazyJson document) {
    if (document.fits(WHOLE)) {
      return Answers.json(document.tree());
    }
    boolean isNumbersAsText = NumbersAsText.isWanted(call);
    DocumentId id = DocumentId.of(document, isNumbersAsText);
    long length = id.length();
    if (underWay.get() > 0 && underWay.get() + length > mostUnderWay) {
      throw Problem.tooMany(
          "others read large values here already; this one has " + length + " bytes");
    }
    return HttpResponse.create()
        .addHeader(Caching.tag(id.text()))
        .withEntity(
            HttpEntities.create(
                ContentTypes.APPLICATION_JSON, length, body(document, isNumbersAsText, length)));
  }

  /** Returns the bytes of the large documents that somebody reads just now. */
  long underWay() {
    return underWay.get();
  }

  private Source<ByteString, NotUsed> body(
      LazyJson document, boolean isNumbersAsText, long length) {
    return Source.fromIterator(() -> document.pieces(isNumbersAsText))
        .map(ByteString::fromArrayUnsafe)
        .watchTermination(
            (none, ended) -> {
              underWay.addAndGet(length);
              StreamEnd.then(ended, () -> underWay.addAndGet(-length));
              return none;
            });
  }
}
