package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.function.Consumer;

/** The receiver of a subscription's events. Called by one thread at a time. */
interface Follower {
  /** Signals the start of a new connection. */
  default void connects() {}

  /**
   * Handles a received event.
   *
   * @param name empty for what the subscription is about
   */
  void take(String name, JsonNode data);

  /** Returns a follower that passes on only data events, which have no name. */
  static Follower of(Consumer<JsonNode> listener) {
    return (name, data) -> {
      if (name.isEmpty()) {
        listener.accept(data);
      }
    };
  }
}
