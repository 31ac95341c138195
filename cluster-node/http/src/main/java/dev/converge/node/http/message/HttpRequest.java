package dev.converge.node.http.message;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;

/**
 * A request. Its body is read through {@link #content}.
 *
 * @param method GET also for a HEAD request, whose response the listener sends without its body
 * @param address the client's address; empty for a request that another worker has forwarded
 * @param tls the session of an encrypted connection
 */
public record HttpRequest(
    String method,
    RequestTarget target,
    List<HttpHeader> headers,
    RequestContent content,
    Optional<InetAddress> address,
    Optional<SSLSession> tls) {
  private static final int WEB_SOCKET_KEY_BYTES = 16;

  /** Returns a request that has not arrived on a connection, and has no headers or body yet. */
  public static HttpRequest of(String method, String target) {
    return new HttpRequest(
        method,
        RequestTarget.parseRelaxed(target),
        List.of(),
        RequestContent.of(new byte[0]),
        Optional.empty(),
        Optional.empty());
  }

  public HttpRequest addHeader(HttpHeader header) {
    return addHeaders(List.of(header));
  }

  public HttpRequest addHeaders(List<HttpHeader> more) {
    List<HttpHeader> all = new ArrayList<>(headers);
    all.addAll(more);
    return new HttpRequest(method, target, all, content, address, tls);
  }

  public HttpRequest withContent(byte[] body) {
    return new HttpRequest(method, target, headers, RequestContent.of(body), address, tls);
  }

  public HttpRequest from(InetAddress client) {
    return new HttpRequest(method, target, headers, content, Optional.of(client), tls);
  }

  /** Returns the first line of a header. */
  public Optional<HttpHeader> getHeader(String name) {
    return HttpHeader.first(headers, name);
  }

  /** Returns the elements of a header that is a comma-separated list, from all of its lines. */
  public Stream<String> listed(String name) {
    return headers.stream()
        .filter(header -> header.is(name))
        .flatMap(header -> Arrays.stream(header.value().split(",", -1)))
        .map(String::strip)
        .filter(element -> !element.isEmpty());
  }

  /** Returns the media type of the body, in lower case and without parameters. */
  public String mediaType() {
    return getHeader("Content-Type")
        .map(header -> MediaTypes.of(header.value()))
        .orElse(content.length() == 0 ? MediaTypes.NONE : MediaTypes.OCTET_STREAM);
  }

  /** Returns whether this is the opening handshake of a WebSocket (RFC 6455, 4.2.1). */
  public boolean isWebSocket() {
    return getHeader("Sec-WebSocket-Key").filter(HttpRequest::isKey).isPresent()
        && method.equals("GET")
        && listed("Upgrade").anyMatch("websocket"::equalsIgnoreCase)
        && listed("Connection").anyMatch("upgrade"::equalsIgnoreCase)
        && listed("Sec-WebSocket-Version").anyMatch("13"::equals);
  }

  private static boolean isKey(HttpHeader key) {
    try {
      return Base64.getDecoder().decode(key.value()).length == WEB_SOCKET_KEY_BYTES;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Omits the query, which may contain a credential. */
  @Override
  public String toString() {
    return method + " " + target.path();
  }
}
