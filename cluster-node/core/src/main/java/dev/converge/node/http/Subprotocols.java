package dev.converge.node.http;

import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.ws.WebSocketUpgrade;

/** The subprotocols that a WebSocket handshake requests. */
public final class Subprotocols {
  private static final String BEARER = "bearer.";

  private Subprotocols() {}

  /** Finds a token among the subprotocols, the only header that a browser's WebSocket can set. */
  public static Optional<String> token(HttpRequest request) {
    return request
        .getAttribute(AttributeKeys.webSocketUpgrade)
        .flatMap(upgrade -> of(upgrade).filter(one -> one.startsWith(BEARER)).findFirst())
        .map(one -> one.substring(BEARER.length()));
  }

  public static Stream<String> of(WebSocketUpgrade upgrade) {
    return StreamSupport.stream(upgrade.getRequestedProtocols().spliterator(), false);
  }
}
