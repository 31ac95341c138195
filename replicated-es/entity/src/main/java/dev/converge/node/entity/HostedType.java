package dev.converge.node.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Schemas;
import dev.converge.pekko.EntityType;
import java.util.List;

/**
 * An entity type that a node serves over HTTP: the type, and the JSON forms of its commands, states
 * and events. Implementations are stateless. Those of a user's own have a constructor without
 * arguments, and are named in {@code META-INF/services} of a jar in the node's folder {@code
 * plugins}, or on its class path.
 *
 * @param <C> commands
 * @param <E> events
 * @param <S> states
 */
public interface HostedType<C, E, S> {
  /**
   * Serves a type in the JSON of its own classes; see {@link DerivedType}.
   *
   * @throws IllegalArgumentException if its commands cannot be read; the message says what to
   *     change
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
   * @param fields the other fields of the body; every one not taken is an error
   * @throws BadInputException if it is none of this type's
   */
  C command(String name, Fields fields);

  /**
   * Tells a command when a device's user gave it, for types whose rules depend on that.
   *
   * @param millis since 1970, by the device's corrected clock
   */
  default C madeAt(C command, long millis) {
    return command;
  }

  /**
   * Returns the names of its commands, for descriptions; none if the type does not tell. What each
   * takes is what {@link #command} asks for.
   */
  default List<String> commands() {
    return List.of();
  }

  /** Returns the JSON Schema of {@link #state}. */
  default ObjectNode stateSchema() {
    return Schemas.any();
  }

  /** Returns the JSON form of a state. */
  JsonNode state(S state);

  /** Returns the JSON form of an event, in a history. */
  JsonNode event(E event);

  /**
   * Parses an event of an external history, in the form that {@link #event} shows. Not every type
   * reads them.
   *
   * @throws BadInputException if it is none of this type's
   */
  default E event(Fields fields) {
    throw new BadInputException(
        "entity type '"
            + type().name()
            + "' reads no events as JSON; put a MigrationAdapter for it on the class path");
  }

  /** Returns the error for a command that the type does not have. */
  static BadInputException unknownCommand(String type, String name, String known) {
    return new BadInputException(
        "entity type '" + type + "' has no command '" + name + "'; it has " + known, "command");
  }
}
