package dev.converge.node.http.message;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A response. Immutable.
 *
 * @param headers without those that describe the body's type and length
 */
public record HttpResponse(int status, List<HttpHeader> headers, Body body) {
  private static final HttpResponse EMPTY = new HttpResponse(200, List.of(), Body.EMPTY);

  /** Returns a 200 without headers or a body. */
  public static HttpResponse create() {
    return EMPTY;
  }

  /** Returns the response that accepts a {@linkplain HttpRequest#isWebSocket handshake}. */
  public static HttpResponse webSocket(Function<WebSocket, WebSocket.Listener> opened) {
    return new HttpResponse(101, List.of(), new Body.Upgrade(opened));
  }

  public HttpResponse withStatus(int other) {
    return new HttpResponse(other, headers, body);
  }

  public HttpResponse withBody(Body other) {
    return new HttpResponse(status, headers, other);
  }

  /** Returns a copy with a body in memory, whose array must not be changed afterwards. */
  public HttpResponse withBody(String type, byte[] data) {
    return withBody(new Body.Strict(type, data));
  }

  public HttpResponse addHeader(HttpHeader header) {
    HttpHeader[] all = headers.toArray(new HttpHeader[headers.size() + 1]);
    all[all.length - 1] = header;
    return new HttpResponse(status, List.of(all), body);
  }

  public HttpResponse addHeaders(List<HttpHeader> more) {
    List<HttpHeader> all = new ArrayList<>(headers);
    all.addAll(more);
    return new HttpResponse(status, List.copyOf(all), body);
  }

  /** Returns the first line of a header. */
  public Optional<HttpHeader> getHeader(String name) {
    return HttpHeader.first(headers, name);
  }
}
