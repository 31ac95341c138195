package dev.converge.node.http.message;

import java.util.List;
import java.util.Optional;

/** One line of a header. Names are compared without regard to case. */
public record HttpHeader(String name, String value) {
  /** Asks the client to close its connection after the response. */
  public static final HttpHeader CLOSE = new HttpHeader("Connection", "close");

  public static final HttpHeader GZIP = new HttpHeader("Content-Encoding", "gzip");

  public boolean is(String other) {
    return name.equalsIgnoreCase(other);
  }

  static Optional<HttpHeader> first(List<HttpHeader> headers, String name) {
    for (int i = 0; i < headers.size(); i++) {
      if (headers.get(i).is(name)) {
        return Optional.of(headers.get(i));
      }
    }
    return Optional.empty();
  }

  /** Omits the value, which may be a credential. */
  @Override
  public String toString() {
    return name;
  }
}
