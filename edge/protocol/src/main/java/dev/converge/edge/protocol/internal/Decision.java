package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.edge.protocol.Verdict;

/**
 * The command that resolves a conflict, accepted by entities of every type. A decision is a regular
 * write: it can be made offline and is deduplicated.
 */
public final class Decision {
  /** The choice, for {@link #of}, that keeps the current state. */
  public static final JsonNode AS_IT_IS = TextNode.valueOf("as-it-is");

  private static final String COMMAND = "~decide";

  private Decision() {}

  /**
   * Builds a decision command.
   *
   * @param conflict the conflict id from {@link Verdict#conflict}
   * @param choose {@link #AS_IT_IS}, the name of a side, or a command that replaces all conflicting
   *     writes
   */
  public static ObjectNode of(String conflict, JsonNode choose) {
    ObjectNode command = JsonNodeFactory.instance.objectNode();
    command.put("command", COMMAND).put("conflict", conflict).set("choose", choose);
    return command;
  }

  /** Returns whether a command is a decision. */
  public static boolean is(JsonNode command) {
    return command.path("command").asText().equals(COMMAND);
  }

  /** Returns the id of the conflict that a decision resolves. */
  public static String conflict(JsonNode command) {
    return command.path("conflict").asText();
  }

  /** Returns a decision's choice. */
  public static JsonNode choose(JsonNode command) {
    return command.path("choose");
  }
}
