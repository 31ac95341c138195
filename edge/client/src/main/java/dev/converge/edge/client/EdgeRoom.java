package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.node.json.Json;
import org.jspecify.annotations.Nullable;

/**
 * The device's membership in an entity's presence room. It survives reconnects, but not a process
 * restart.
 */
public final class EdgeRoom implements AutoCloseable {
  private final Loop loop;
  private final EntityName name;
  private final Runnable stopWatching;

  EdgeRoom(Loop loop, EntityName name, Runnable stopWatching) {
    this.loop = loop;
    this.name = name;
    this.stopWatching = stopWatching;
  }

  /**
   * Publishes a new state, such as a cursor position, to the other members. Throws {@link
   * IllegalArgumentException} if the state exceeds 1,024 bytes as JSON.
   */
  public void update(Object state) {
    announce(checked(state));
  }

  static JsonNode checked(Object state) {
    JsonNode json = Json.validTree(state);
    int size = FrameCodec.bytes(json).length;
    if (size > Frame.Presence.MAX_STATE) {
      throw new IllegalArgumentException(
          "a presence state must be at most "
              + Frame.Presence.MAX_STATE
              + " bytes, but was "
              + size);
    }
    if (depth(json) > Frame.Presence.MAX_DEPTH) {
      throw new IllegalArgumentException(
          "a presence state must be nested at most " + Frame.Presence.MAX_DEPTH + " levels deep");
    }
    return json;
  }

  private static int depth(JsonNode value) {
    int deepest = 0;
    for (JsonNode inner : value) {
      deepest = Math.max(deepest, depth(inner));
    }
    return value.isContainerNode() ? deepest + 1 : 0;
  }

  void announce(@Nullable JsonNode state) {
    loop.take(new Input.Announce(new Frame.Presence(name.type(), name.id(), state)));
  }

  /** Leaves the room. */
  @Override
  public void close() {
    stopWatching.run();
    announce(null);
  }
}
