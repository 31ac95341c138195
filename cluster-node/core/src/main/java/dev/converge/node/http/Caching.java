package dev.converge.node.http;

import java.util.Arrays;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Sets the cache headers of GET responses (RFC 9111). A JSON document may be kept in a private
 * cache, which must revalidate it on each use. A request with the current ETag gets a 304 without a
 * body.
 */
public final class Caching {
  private static final HttpHeader PRIVATE_NO_CACHE =
      RawHeader.create("Cache-Control", "private, no-cache");
  private static final HttpHeader NO_STORE = RawHeader.create("Cache-Control", "no-store");
  private static final HttpHeader VARY_ACCEPT = RawHeader.create("Vary", "Accept");

  private static final String TAG = "ETag";

  private Caching() {}

  /** Returns the header that identifies a document; a route that sends chunks sets it itself. */
  static HttpHeader tag(String id) {
    return RawHeader.create(TAG, '"' + id + '"');
  }

  public static HttpResponse applied(HttpRequest request, HttpResponse response) {
    if (!request.method().value().equals("GET")
        || response.status().intValue() < 200
        || response.getHeader("Cache-Control").isPresent()) {
      return response;
    }
    HttpResponse varying =
        response.getHeader("Vary").isPresent() ? response : response.addHeader(VARY_ACCEPT);
    if (!response.status().equals(StatusCodes.OK)
        || !response.entity().getContentType().equals(ContentTypes.APPLICATION_JSON)
        || !(response.entity() instanceof HttpEntity.Strict
            || response.getHeader(TAG).isPresent())) {
      return varying.addHeader(NO_STORE);
    }
    HttpResponse tagged =
        (response.entity() instanceof HttpEntity.Strict body
                ? varying.addHeader(tag(DocumentId.of(body.getData().toArray())))
                : varying)
            .addHeader(PRIVATE_NO_CACHE);
    return isKnown(request, tagged.getHeader(TAG).map(HttpHeader::value).orElse(""))
        ? HttpResponse.create().withStatus(StatusCodes.NOT_MODIFIED).addHeaders(tagged.getHeaders())
        : tagged;
  }

  static boolean isKnown(HttpRequest request, String tag) {
    Optional<String> known = request.getHeader("If-None-Match").map(HttpHeader::value);
    return known.isPresent()
        && Arrays.stream(known.get().split(",", -1))
            .map(String::strip)
            .anyMatch(one -> one.equals("*") || one.replaceFirst("^W/", "").equals(tag));
  }
}
