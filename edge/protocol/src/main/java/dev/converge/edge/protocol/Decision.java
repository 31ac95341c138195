package dev.converge.edge.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

/**
 * A command that entities of every type take: it settles a conflict. So a decision is a write like
 * others, made offline as well, and counts once.
 */
public final class Decision {
  /** The choice, for {@link #of}, that keeps the current state. */
  public static final JsonNode AS_IT_IS = TextNode.valueOf("as-it-is");

  private static final String COMMAND = "~decide";

  private Decision() {}

  /**
   * Builds a decision command.
   *
   * @param conflict as {@link Verdict#conflict} names it
   * @param choose {@link #AS_IT_IS}, the name of a side, or a command that stands in place of all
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

  /** Returns the conflict that a decision settles. */
  public static String conflict(JsonNode command) {
    return command.path("conflict").asText();
  }

  /** Returns a decision's choice. */
  public static JsonNode choose(JsonNode command) {
    return command.path("choose");
  }
}
