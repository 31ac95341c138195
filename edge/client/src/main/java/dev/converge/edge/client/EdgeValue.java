package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import java.util.Map;

/**
 * A CRDT counter, set, register, flag or map that several devices can update concurrently, online
 * or offline.
 */
public final class EdgeValue extends EdgeEntity {
  private final String kind;

  EdgeValue(EdgeClient client, EntityName name, Handling handling, String kind) {
    super(client, name, handling);
    this.kind = kind;
  }

  /** Returns the value, including this device's pending updates. */
  public JsonNode value() {
    return view().value().path("value");
  }

  /**
   * Applies an operation of the {@code /v1/data} API, for example {@code apply("add",
   * Map.of("element", "ada"))}.
   */
  public Written apply(String operation, Map<String, ?> arguments) {
    ObjectNode command = (ObjectNode) Commands.tree(arguments);
    return write(command.put("command", "do").put("type", kind).put("op", operation));
  }
}
