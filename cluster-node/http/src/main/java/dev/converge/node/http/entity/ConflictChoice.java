package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.node.entity.HostedType;
import dev.converge.node.history.ConflictFormat;
import dev.converge.node.http.Problem;
import dev.converge.node.json.Fields;
import dev.converge.pekko.Choice;
import dev.converge.pekko.OpenConflict;
import java.util.ArrayList;
import java.util.List;

/** Parses the field {@code choose} of a decision; see {@link ConflictRoutes}. */
final class ConflictChoice {
  private static final String AS_IT_IS = "as-it-is";

  private ConflictChoice() {}

  /**
   * Parses the choice made by a person or by a device's rule.
   *
   * @throws Problem 400 if the choice is invalid for this conflict
   */
  static <C, E> Choice<C> of(
      HostedType<C, E, ?> type, JsonNode choose, OpenConflict<E> conflict, EntityJson json) {
    if (choose.isObject()) {
      return new Choice.Instead<>(type.parseCommand(Fields.of("'choose'", choose)));
    }
    if (AS_IT_IS.equals(choose.textValue())) {
      return new Choice.AsItIs<>();
    }
    List<String> sides = new ArrayList<>();
    for (Dot side : conflict.escalation().sides()) {
      sides.add(json.sideName(side));
      if (json.sideName(side).equals(choose.textValue())) {
        return new Choice.Side<>(side);
      }
    }
    throw Problem.badRequest(
        "field 'choose' must be one of "
            + sides
            + ", \""
            + AS_IT_IS
            + "\", or an object with a replacement command, not "
            + choose);
  }

  /** Returns the conflict naming and choice parsing for devices. */
  static ConflictFormat forDevices(EntityJson json) {
    return new ConflictFormat() {
      @Override
      public String name(String type, String id, Dot event) {
        return new ConflictId(type, id, event).text();
      }

      @Override
      public Dot event(String name) {
        try {
          return ConflictId.parse(name).dot();
        } catch (Problem e) {
          throw new IllegalArgumentException(e.getMessage(), e);
        }
      }

      @Override
      public <C, E> Choice<C> choice(
          HostedType<C, E, ?> type, JsonNode choose, OpenConflict<E> conflict) {
        try {
          return of(type, choose, conflict, json);
        } catch (Problem e) {
          throw new IllegalArgumentException(e.getMessage(), e);
        }
      }
    };
  }
}
