package dev.converge.node.http;

import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Documents as responses to a GET. A large one is rendered twice, piece by piece: for its length
 * and its {@code ETag}, then as fast as the client reads.
 */
public final class LargeResponses {
  /** The largest document, in characters, that is built in one piece. */
  public static final long MAX_STRICT_CHARS = 256 << 10;

  private LargeResponses() {}

  /**
   * Returns a response with all of {@code document}. Fails with a {@link Problem} 429 if it does
   * not fit the caller's {@link UnsentData}.
   *
   * @param heap the bytes that the document holds before it is rendered
   */
  public static CompletionStage<HttpResponse> of(Call call, LazyJson document, long heap) {
    return document.fits(MAX_STRICT_CHARS)
        ? CompletableFuture.completedFuture(Responses.json(document.tree()))
        : call.share().render(() -> inPieces(call, document, heap));
  }

  private static HttpResponse inPieces(Call call, LazyJson document, long heap) {
    boolean isNumbersAsText = NumbersAsText.isWanted(call);
    DocumentId id = DocumentId.of(document, isNumbersAsText);
    return HttpResponse.create()
        .addHeader(Caching.tag(id.text()))
        .withBody(
            new Body.Streamed(
                MediaTypes.JSON,
                id.length(),
                call.share().unsent().body(document, isNumbersAsText, id.length(), heap)));
  }
}
