package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import org.jspecify.annotations.Nullable;

/**
 * The wrapper that makes a write's command a part of an all-or-nothing batch. A gateway that does
 * not know it refuses it as a command, and so cannot apply half a batch.
 *
 * @param index the position in the batch, from 0
 * @param count the number of parts
 */
public record BatchPart(int index, int count, JsonNode command) {
  /** The most parts of a batch. */
  public static final int MAX_COUNT = 100;

  /** The most characters of a batch's commands together, as they travel in one message. */
  public static final int MAX_SIZE = 256 << 10;

  /** The rule of a part that is refused because another part is. */
  public static final String RULE = "batch";

  private static final String COMMAND = "~batch";

  /** Returns the part that a command wraps; null for an ordinary command. */
  public static @Nullable BatchPart of(JsonNode wrapper) {
    return COMMAND.equals(wrapper.path("command").textValue())
        ? new BatchPart(wrapper.path("i").asInt(), wrapper.path("of").asInt(), wrapper.path("c"))
        : null;
  }

  /** Returns a write's own command, whether or not it is wrapped. */
  public static JsonNode unwrapped(JsonNode command) {
    BatchPart part = of(command);
    return part == null ? command : part.command;
  }

  /** Returns the command that is sent. */
  public JsonNode wrapper() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("command", COMMAND)
        .put("i", index)
        .put("of", count)
        .set("c", command);
  }
}
