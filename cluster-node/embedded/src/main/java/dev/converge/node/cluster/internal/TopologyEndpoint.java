package dev.converge.node.cluster.internal;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The responses to peers at {@link #PATH}, which tell them where this node accepts connections.
 * Thread-safe and non-blocking.
 */
public final class TopologyEndpoint {
  /** The path, for GET. */
  public static final String PATH = "/v1/internal/topology";

  /** The request header in which a peer says its name. */
  public static final String FROM_HEADER = "Converge-From";

  private final String self;
  private final Supplier<String> address;
  private final Predicate<String> isCut;

  TopologyEndpoint(String self, Supplier<String> address, Predicate<String> isCut) {
    this.self = self;
    this.address = address;
    this.isCut = isCut;
  }

  /**
   * An HTTP answer.
   *
   * @param status 200, or 503 where a fault cuts the asking peer off
   * @param contentType the media type of the body
   * @param body the body
   */
  public record Answer(int status, String contentType, String body) {}

  /**
   * Answers a peer.
   *
   * @param from what the peer said in {@link #FROM_HEADER}; null if it said nothing
   * @return the answer
   */
  public Answer answer(@Nullable String from) {
    if (from != null && isCut.test(from)) {
      return new Answer(
          503,
          "application/problem+json",
          "{\"type\":\"about:blank\",\"title\":\"Refused\",\"status\":503,\"detail\":\"refused: cut\"}");
    }
    ObjectNode json = Json.object().put("node", self).put("connections", address.get());
    return new Answer(200, "application/json", json.toString());
  }
}
