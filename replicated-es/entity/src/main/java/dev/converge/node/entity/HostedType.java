package dev.converge.node.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.json.Numbers;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.pekko.EntityType;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * An entity type that a node serves over HTTP, with the JSON representations of its commands,
 * states and events. Implementations must be stateless and must not block, because they may run on
 * a thread that serves other requests. A custom implementation needs a no-argument constructor, and
 * must be listed in {@code META-INF/services} of a jar in the node's {@code plugins} directory or
 * on its class path.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
public interface HostedType<C, E, S> {
  /**
   * Returns a hosted type whose JSON is derived from the entity's classes; see {@link DerivedType}.
   *
   * @throws IllegalArgumentException if its commands cannot be deserialized; the message explains
   *     what to change
   */
  static <C, E, S> HostedType<C, E, S> of(EntityType<C, E, S> type) {
    return new DerivedType<>(type);
  }

  /** Returns the underlying entity type. */
  EntityType<C, E, S> type();

  /**
   * Parses a command.
   *
   * @param name the command's name
   * @param fields the other fields of the request body; any field that is not read causes an error
   * @throws BadInputException if the input is not a valid command of this type
   */
  C command(String name, Fields fields);

  /**
   * Parses a command as a node does, so that a test can give a test kit what a client would send.
   *
   * @param json a request body, such as {@code {"command": "add", "price": 12.50}}
   * @throws BadInputException if a node would respond with 400
   */
  default C parseCommand(String json) {
    JsonNode body = Json.read(json.getBytes(StandardCharsets.UTF_8));
    Numbers.check(body);
    return parseCommand(Fields.of("the command", body));
  }

  /** Parses a command from all fields of a request body, including its name. */
  default C parseCommand(Fields body) {
    C command = command(body.text("command"), body);
    body.end();
    return command;
  }

  /**
   * Returns a command as the request body that {@link #parseCommand} reads. Only devices that write
   * the type's own classes need this.
   *
   * @throws IllegalArgumentException if the command has no such form
   */
  default JsonNode commandJson(C command) {
    throw new IllegalArgumentException(
        "entity type '"
            + type().name()
            + "' cannot convert its commands to JSON; write JSON, or implement HostedType.commandJson");
  }

  /**
   * Returns the command with the time at which a device's user issued it, for types whose rules
   * depend on that time.
   *
   * @param millis milliseconds since 1970, by the device's corrected clock
   */
  default C madeAt(C command, long millis) {
    return command;
  }

  /**
   * Returns the names of the type's commands for the API description; empty by default. The fields
   * of each command are inferred from those that {@link #command} reads.
   */
  default List<String> commands() {
    return List.of();
  }

  /** Returns the JSON Schema of {@link #state}. */
  default ObjectNode stateSchema() {
    return Schemas.any();
  }

  /** Returns the JSON representation of a state. */
  JsonNode state(S state);

  /**
   * Parses a state in the format that {@link #state} returns. Only a type that {@linkplain
   * dev.converge.pekko.ReplicatedEntity#onRestore restores exports}, or whose states a device reads
   * as objects, needs this.
   *
   * @throws BadInputException if the input is not a valid state of this type
   */
  default S parseState(JsonNode state) {
    throw new BadInputException(
        "entity type '"
            + type().name()
            + "' cannot read states from JSON; send commands, or implement HostedType.parseState");
  }

  /** Returns the JSON representation of an event, as shown in a history. */
  JsonNode event(E event);

  /**
   * Parses an event of an external history, in the format that {@link #event} returns. Supporting
   * this is optional.
   *
   * @throws BadInputException if the input is not a valid event of this type
   */
  default E event(Fields fields) {
    throw new BadInputException(
        "entity type '"
            + type().name()
            + "' cannot read events from JSON; put a MigrationAdapter for it on the"
            + " class path");
  }

  /** Returns the exception for an unknown command. */
  static BadInputException unknownCommand(String type, String name, String known) {
    return new BadInputException(
        "entity type '" + type + "' has no command '" + name + "'; supported commands: " + known,
        "command");
  }
}
