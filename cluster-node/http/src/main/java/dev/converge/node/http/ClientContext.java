package dev.converge.node.http;

import dev.converge.node.store.StoreSession;
import dev.converge.pekko.SessionToken;
import java.util.Optional;

/**
 * A client's session for entities and store: the request header {@code Converge-Context}, a
 * comma-separated list of tokens.
 */
public record ClientContext(SessionToken entities, StoreSession store) {
  /** The maximum number of tokens in a header; a longer list is invalid. */
  private static final int MAX_TOKENS = 256;

  /** The least length of the four header lines that the Java client fills before it merges. */
  private static final int FULL_LENGTH = 7_900;

  /** Returns whether the Java client reads this entity to have a large session's tokens merged. */
  public static boolean isMergeTarget(String type, String id) {
    return type.equals("counter") && id.equals("-");
  }

  /** Returns whether the request carries as many tokens as a client can send at once. */
  public static boolean isFull(Call call) {
    String header = call.header(Responses.CONTEXT_HEADER).orElse("");
    long tokens = header.chars().filter(c -> c == ',').count() + 1;
    return tokens >= MAX_TOKENS || (tokens > 1 && header.length() >= FULL_LENGTH);
  }

  /** Parses the request's context; empty if it has none. */
  public static Optional<ClientContext> of(Call call) {
    return call.header(Responses.CONTEXT_HEADER).map(ClientContext::parse);
  }

  private static ClientContext parse(String header) {
    try {
      SessionToken entities = SessionToken.EMPTY;
      StoreSession store = StoreSession.EMPTY;
      for (String part : header.split(",", MAX_TOKENS)) {
        String token = part.strip();
        if (token.startsWith(StoreSession.MARK)) {
          store = store.merge(StoreSession.parse(token));
        } else {
          entities = entities.merge(SessionToken.parse(token));
        }
      }
      return new ClientContext(entities, store);
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest("header '" + Responses.CONTEXT_HEADER + "': " + e.getMessage());
    }
  }

  /** Returns the header value for the next request. */
  String text() {
    if (store.isEmpty()) {
      return entities.text();
    }
    return entities.equals(SessionToken.EMPTY)
        ? store.text()
        : entities.text() + "," + store.text();
  }
}
