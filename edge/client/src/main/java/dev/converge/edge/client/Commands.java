package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.Checksum;
import dev.converge.edge.protocol.internal.Decision;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.FrameProblem;
import dev.converge.entity.internal.json.Numbers;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Validates commands, so that a device accepts only what it can read back and a node will accept.
 */
final class Commands {
  /** The default of {@code converge.edge.max-write}. */
  static final int DEFAULT_LIMIT = 256 << 10;

  private static final int LONGEST_MESSAGE = 400;

  private Commands() {}

  /** Converts a value of the application, or throws {@link RefusedException}. */
  static JsonNode tree(Object value) {
    try {
      return Json.validTree(value);
    } catch (IllegalArgumentException e) {
      throw invalid(e.getMessage());
    }
  }

  /** Returns a command as it will be read back, or throws {@link RefusedException}. */
  static JsonNode checked(JsonNode command) {
    String problem = problem(command);
    if (problem != null) {
      throw invalid("the value at '" + culprit(command) + "' is invalid: " + problem);
    }
    return FrameCodec.json(FrameCodec.bytes(command));
  }

  private static @Nullable String problem(JsonNode value) {
    try {
      Numbers.check(value);
      Json.read(FrameCodec.bytes(value));
      return Json.isWellFormed(value) ? null : "a string contains an unpaired surrogate";
    } catch (BadInputException | IllegalArgumentException | IllegalStateException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** Returns the path of the innermost value that has a problem by itself. */
  private static String culprit(JsonNode value) {
    Map<String, JsonNode> parts = new LinkedHashMap<>();
    value.properties().forEach(field -> parts.put(field.getKey(), field.getValue()));
    for (int i = 0; value.isArray() && i < value.size(); i++) {
      parts.put(String.valueOf(i), value.get(i));
    }
    for (Map.Entry<String, JsonNode> part : parts.entrySet()) {
      if (problem(part.getValue()) != null) {
        String rest = culprit(part.getValue());
        return rest.isEmpty() ? part.getKey() : part.getKey() + "." + rest;
      }
    }
    return "";
  }

  static RefusedException invalid(@Nullable String message) {
    String text = String.valueOf(message);
    return new RefusedException(
        RefusedException.INVALID_VALUE,
        text.length() > LONGEST_MESSAGE ? text.substring(0, LONGEST_MESSAGE) + "..." : text);
  }

  /** Returns whether a write is within a gateway's limit; 0 means that the limit is unknown. */
  static boolean fits(EntityName name, JsonNode command, int limit) {
    return limit == 0 || Checksum.content(name.type(), name.id(), command).length <= limit;
  }

  /**
   * Throws {@link RefusedException} if a command cannot join a batch.
   *
   * @param others the entities of the batch so far
   * @param size the characters of their commands
   */
  static void checkPart(EntityName name, JsonNode command, Set<EntityName> others, int size) {
    if (others.contains(name)) {
      throw new RefusedException(
          RefusedException.COMMAND,
          "the batch has two commands for " + name + "; combine them into one");
    }
    if (Decision.is(command)) {
      throw new RefusedException(
          RefusedException.COMMAND, "the decision of a conflict cannot be part of a batch");
    }
    if (others.size() == BatchPart.MAX_COUNT
        || size + command.toString().length() > BatchPart.MAX_SIZE) {
      throw new RefusedException(
          RefusedException.TOO_LARGE,
          ("a batch must have at most " + BatchPart.MAX_COUNT + " writes and " + BatchPart.MAX_SIZE)
              + (" characters; write " + name + " in another one"));
    }
    checked(new BatchPart(0, 1, command).wrapper()); // which nests it one level deeper
  }

  /** Returns why no gateway could read a message with a stored command, or null. */
  static @Nullable String unsendable(JsonNode command) {
    if (!command.isObject()) {
      return "the stored command is corrupt";
    }
    JsonNode framed = command;
    for (int level = 0; level < 4; level++) { // message, frame, items, item
      framed = Json.array().add(framed);
    }
    try {
      FrameCodec.json(FrameCodec.bytes(framed));
      return null;
    } catch (FrameProblem | IllegalStateException e) {
      return "the stored command exceeds the protocol limits: " + e.getMessage();
    }
  }
}
