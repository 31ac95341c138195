package dev.converge.node.http;

import dev.converge.node.http.message.HttpRequest;
import java.util.Optional;
import java.util.stream.Stream;

/** The subprotocols that a WebSocket handshake requests. */
public final class Subprotocols {
  public static final String HEADER = "Sec-WebSocket-Protocol";

  private static final String BEARER = "bearer.";

  private Subprotocols() {}

  /** Finds a token among the subprotocols, the only header that a browser's WebSocket can set. */
  public static Optional<String> token(HttpRequest request) {
    return request.isWebSocket()
        ? of(request)
            .filter(one -> one.startsWith(BEARER))
            .findFirst()
            .map(one -> one.substring(BEARER.length()))
        : Optional.empty();
  }

  public static Stream<String> of(HttpRequest handshake) {
    return handshake.listed(HEADER);
  }
}
