package dev.converge.client;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Commands to different entities, of which a node accepts either all or none; see {@link
 * ConvergeClient#run(Batch, Write)}. A batch has 1 to 100 commands, and at most one for each
 * entity.
 *
 * <pre>{@code
 * client.run(new Batch()
 *     .add("counter", "bank/ada", Command.of("decrement").with("by", 10))
 *     .add("counter", "bank/bob", Command.of("increment").with("by", 10)));
 * }</pre>
 *
 * <p>Not thread-safe.
 */
public final class Batch {
  private final ArrayNode commands = Json.MAPPER.createArrayNode();

  /** Creates an empty batch. */
  public Batch() {}

  /** Adds a command, and returns this batch. */
  public Batch add(String type, String id, Command command) {
    commands.addObject().put("type", type).put("id", id).set("body", command.body());
    return this;
  }

  ObjectNode body() {
    return Json.MAPPER.createObjectNode().set("commands", commands.deepCopy());
  }
}
