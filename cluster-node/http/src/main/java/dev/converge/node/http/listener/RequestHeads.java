package dev.converge.node.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.RequestContent;
import dev.converge.node.http.message.RequestTarget;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the request line and the headers of a request. No error quotes them, because they may
 * contain a token.
 */
final class RequestHeads {
  private static final Set<String> METHODS =
      Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE");

  private static final Pattern ABSOLUTE = Pattern.compile("(?i)https?://([^/?]*)(.*)");

  private RequestHeads() {}

  /** The checked head of a request; {@code length} is that of {@link RequestContent}. */
  record Head(String method, RequestTarget target, List<HttpHeader> headers, long length) {}

  /** A request that cannot be served. Its connection is closed after the response. */
  static final class MalformedException extends Exception {
    private static final long serialVersionUID = 1L;

    final int status;
    final String title;

    MalformedException(String detail) {
      this(400, "Bad Request", detail);
    }

    MalformedException(int status, String title, String detail) {
      super(detail, null, false, false);
      this.status = status;
      this.title = title;
    }
  }

  static Head check(HttpRequest request, ListenerSettings settings) throws MalformedException {
    Throwable failure = request.decoderResult().cause();
    if (failure instanceof TooLongHttpLineException || request.uri().length() > settings.maxUri()) {
      throw new MalformedException(
          414, "URI Too Long", "the URI exceeds " + settings.maxUri() + " characters");
    }
    if (failure instanceof TooLongHttpHeaderException) {
      throw tooLarge("the headers exceed " + settings.maxHeaderBytes() + " bytes in total");
    }
    if (failure != null) {
      throw new MalformedException("the request line or a header is not valid HTTP/1.1");
    }
    HttpVersion version = request.protocolVersion();
    if (!version.equals(HttpVersion.HTTP_1_1) && !version.equals(HttpVersion.HTTP_1_0)) {
      throw new MalformedException(
          505,
          "HTTP Version Not Supported",
          "the HTTP version is not supported; use HTTP/1.1, or enable HTTP/2 with "
              + ListenerSettings.HTTP2);
    }
    String method = request.method().name();
    if (!METHODS.contains(method)) {
      throw new MalformedException(501, "Not Implemented", "the HTTP method is not supported");
    }
    return fields(request, method, settings);
  }

  private static Head fields(HttpRequest request, String method, ListenerSettings settings)
      throws MalformedException {
    if (request.headers().size() > settings.maxHeaders()) {
      throw new MalformedException(
          "the request has more than " + settings.maxHeaders() + " headers");
    }
    List<HttpHeader> headers = new ArrayList<>(request.headers().size());
    String host = "";
    String type = "";
    long length = 0;
    Iterator<Map.Entry<CharSequence, CharSequence>> all = request.headers().iteratorCharSequence();
    while (all.hasNext()) {
      HttpHeader header = header(all.next(), settings);
      headers.add(header);
      if (header.is("Host")) {
        host = only(header, host);
      } else if (header.is("Content-Type")) {
        type = only(header, type);
      } else if (header.is("Content-Length") || header.is("Transfer-Encoding")) {
        length = length(header, length);
      }
    }
    if (host.isEmpty()) {
      host = settings.defaultHost();
      // RFC 9112, 3.2 requires the header only of HTTP/1.1, and health checks often omit it.
      if (host.isEmpty() && request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
        throw new MalformedException("the header 'Host' is required");
      }
      Matcher absolute = ABSOLUTE.matcher(request.uri());
      if (host.isEmpty() && absolute.matches()) {
        host = absolute.group(1);
      }
      headers.add(0, new HttpHeader("Host", host));
    }
    return new Head(method, target(request.uri(), host, settings), headers, length);
  }

  private static HttpHeader header(
      Map.Entry<CharSequence, CharSequence> line, ListenerSettings settings)
      throws MalformedException {
    if (line.getKey().length() > settings.maxHeaderName()) {
      throw tooLarge("a header name exceeds " + settings.maxHeaderName() + " characters");
    }
    String value = line.getValue().toString();
    if (value.length() > settings.maxHeaderValue()) {
      throw tooLarge("a header value exceeds " + settings.maxHeaderValue() + " characters");
    }
    for (int i = 0; i < value.length(); i++) {
      if (value.charAt(i) > Byte.MAX_VALUE) {
        return new HttpHeader(line.getKey().toString(), utf8(value));
      }
    }
    return new HttpHeader(line.getKey().toString(), value);
  }

  /**
   * Netty has read each byte as Latin-1, which is right for clients such as fetch unless it is
   * UTF-8.
   */
  private static String utf8(String bytes) {
    String text = new String(bytes.getBytes(ISO_8859_1), UTF_8);
    return new String(text.getBytes(UTF_8), ISO_8859_1).equals(bytes) ? text : bytes;
  }

  private static String only(HttpHeader header, String before) throws MalformedException {
    if (!before.isEmpty()
        && (header.is("Host")
            || !withoutUtf8(before).equalsIgnoreCase(withoutUtf8(header.value())))) {
      throw new MalformedException("the header '" + header.name() + "' must be given once");
    }
    return header.value();
  }

  private static String withoutUtf8(String mediaType) {
    return mediaType.replaceFirst("(?i); ?charset=\"?utf-8\"?$", "");
  }

  private static long length(HttpHeader header, long before) throws MalformedException {
    if (before == 0 && header.is("Content-Length")) {
      return Long.parseLong(header.value()); // the decoder has validated it
    }
    if (before == 0 && header.value().toLowerCase(Locale.ROOT).equals("chunked")) {
      return RequestContent.UNKNOWN;
    }
    throw new MalformedException(
        "a body must have either a Content-Length or the Transfer-Encoding chunked");
  }

  private static RequestTarget target(String uri, String host, ListenerSettings settings)
      throws MalformedException {
    String relative = uri;
    if (uri.equals("*")) {
      relative = "/";
    } else if (!uri.startsWith("/")) {
      Matcher absolute = ABSOLUTE.matcher(uri);
      if (!absolute.matches() || !absolute.group(1).equalsIgnoreCase(host)) {
        throw new MalformedException(
            "the URI must be a path, or name the host of the header 'Host'");
      }
      relative = absolute.group(2).startsWith("/") ? absolute.group(2) : "/" + absolute.group(2);
    }
    try {
      return settings.isUriRelaxed()
          ? RequestTarget.parseRelaxed(relative)
          : RequestTarget.parse(relative);
    } catch (IllegalArgumentException e) {
      throw new MalformedException(String.valueOf(e.getMessage()));
    }
  }

  private static MalformedException tooLarge(String detail) {
    return new MalformedException(431, "Request Header Fields Too Large", detail);
  }
}
