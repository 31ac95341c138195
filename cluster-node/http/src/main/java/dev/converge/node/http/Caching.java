package dev.converge.node.http;

import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import java.util.Arrays;
import java.util.Optional;

/**
 * Sets the cache headers of GET responses (RFC 9111). A JSON document may be kept in a private
 * cache, which must revalidate it on each use. A request with the current ETag gets a 304 without a
 * body.
 */
public final class Caching {
  private static final HttpHeader PRIVATE_NO_CACHE =
      new HttpHeader("Cache-Control", "private, no-cache");
  private static final HttpHeader NO_STORE = new HttpHeader("Cache-Control", "no-store");
  private static final HttpHeader VARY_ACCEPT = new HttpHeader("Vary", "Accept");

  private static final String TAG = "ETag";

  private Caching() {}

  /** Returns the header that identifies a document; a route that sends chunks sets it itself. */
  static HttpHeader tag(String id) {
    return new HttpHeader(TAG, '"' + id + '"');
  }

  public static HttpResponse applied(HttpRequest request, HttpResponse response) {
    if (!request.method().equals("GET")
        || response.status() < 200
        || response.getHeader("Cache-Control").isPresent()) {
      return response;
    }
    HttpResponse varying =
        response.getHeader("Vary").isPresent() ? response : response.addHeader(VARY_ACCEPT);
    if (response.status() != 200
        || !response.body().type().equals(MediaTypes.JSON)
        || !(response.body() instanceof Body.Strict || response.getHeader(TAG).isPresent())) {
      return varying.addHeader(NO_STORE);
    }
    HttpResponse tagged =
        (response.body() instanceof Body.Strict body && response.getHeader(TAG).isEmpty()
                ? varying.addHeader(tag(DocumentId.of(body.data())))
                : varying)
            .addHeader(PRIVATE_NO_CACHE);
    return isKnown(request, tagged.getHeader(TAG).map(HttpHeader::value).orElse(""))
        ? HttpResponse.create().withStatus(304).addHeaders(tagged.headers())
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
