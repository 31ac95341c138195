package dev.converge.node.http;

import dev.converge.edge.protocol.WriteName;
import dev.converge.engine.event.OriginId;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The key under which a client repeats a write to an entity or to the store. */
public final class IdempotencyKey {
  /** The header that names the process run whose memory of store requests a key relies on. */
  public static final String RUN = "Converge-Run";

  private static final String HEADER = "Idempotency-Key";

  private IdempotencyKey() {}

  /** Returns the request's {@code Idempotency-Key}, if it has one. */
  public static Optional<OriginId> of(Call call) {
    return call.header(HEADER).map(key -> parse("header '" + HEADER + "'", key));
  }

  /** Returns the header as the client has sent it, which need not be valid. */
  public static @Nullable String given(HttpRequest request) {
    return request.getHeader(HEADER).map(HttpHeader::value).orElse(null);
  }

  /** Parses an idempotency key; the quoted form of a structured field means the same key. */
  public static OriginId parse(String where, String key) {
    boolean quoted = key.length() >= 2 && key.startsWith("\"") && key.endsWith("\"");
    String name = quoted ? key.substring(1, key.length() - 1) : key;
    if (name.startsWith(WriteName.MARK)) {
      // Otherwise a caller who reads a history could use up a device's next write ids.
      throw Problem.badRequest(
          where + ": keys that start with " + WriteName.MARK + " are reserved for devices");
    }
    try {
      return new OriginId(name);
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest(where + ": " + e.getMessage());
    }
  }
}
