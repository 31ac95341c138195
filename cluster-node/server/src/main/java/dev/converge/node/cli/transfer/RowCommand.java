package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;

/** A command that a row results in. */
record RowCommand(JsonNode body, Order order) {
  /** Which other commands to the same entity may run before or after this one. */
  enum Order {
    /** None: its position matters. */
    STRICT,
    /** None; and the body is not a command yet, but the state that the entity should have. */
    STATE,
    /** All that also have this order. */
    FREE
  }

  /** Returns the body of a command without fields. */
  static ObjectNode named(String command) {
    return Json.object().put("command", command);
  }
}
