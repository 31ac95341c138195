package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** A command to an entity: its name and fields. Immutable. */
public final class Command {
  private final ObjectNode body;

  private Command(ObjectNode body) {
    this.body = body;
  }

  /** Returns a command without fields. */
  public static Command of(String name) {
    return new Command(Json.MAPPER.createObjectNode().put("command", name));
  }

  /**
   * Returns the command for one of an entity type's own command classes, such as a record.
   *
   * @throws IllegalArgumentException if it cannot be converted; see {@link JsonMapping}
   */
  public static Command of(Object command) {
    return of(command, JsonMapping.DEFAULT);
  }

  /** Works like {@link #of(Object)}, for a type with Jackson modules. */
  public static Command of(Object command, JsonMapping mapping) {
    return command instanceof String name ? of(name) : new Command(mapping.command(command));
  }

  /**
   * Returns a copy with an additional field.
   *
   * @param value any value that Jackson can serialize as JSON, or an {@code Optional} of one. The
   *     classes of {@code java.time} become ISO 8601 strings
   */
  public Command with(String field, Object value) {
    ObjectNode more = body.deepCopy();
    more.set(field, Json.MAPPER.valueToTree(value));
    return new Command(more);
  }

  JsonNode body() {
    return body;
  }
}
