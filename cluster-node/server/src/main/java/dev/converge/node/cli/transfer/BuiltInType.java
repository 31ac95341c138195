package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The built-in entity types, as far as an import or export treats them specially. */
enum BuiltInType {
  DOCUMENT("fields", "patch replace edit delete"),
  CART("items", "add setQuantity checkout"),
  COUNTER("value", "increment decrement"),
  TEXT("text", "splice merge"),
  LIST("elements", "splice merge"),
  VALUE("type", "do");

  private final String mainField;
  private final String commands;

  BuiltInType(String mainField, String commands) {
    this.mainField = mainField;
    this.commands = commands;
  }

  /**
   * Recognizes a type by its description, or returns null for a custom type. The name alone is not
   * enough: documents have any name, and a custom type may be named {@code text}.
   */
  static @Nullable BuiltInType of(String name, JsonNode description) {
    for (BuiltInType type : values()) {
      if ((type == DOCUMENT || type.name().equalsIgnoreCase(name))
          && description.path("state").path("properties").has(type.mainField)
          && Stream.of(type.commands.split(" ")).allMatch(description.path("commands")::has)) {
        return type;
      }
    }
    return null;
  }

  /** Returns the field that every state has. */
  String mainField() {
    return mainField;
  }

  /** Returns whether a command has the same result in any order with others of which that holds. */
  boolean commutes(String command) {
    return this == COUNTER || (this == CART && command.equals("add"));
  }

  /** Removes what identifies the edits of a sequence, which an import cannot reproduce. */
  void removeMetadata(ObjectNode state) {
    if (this == TEXT || this == LIST) {
      state.remove("runs");
    }
  }

  /**
   * Returns the commands that change one state into another, lazily, because a set can have many
   * elements.
   *
   * @param present empty or missing if the entity does not exist
   */
  Stream<RowCommand> restore(JsonNode present, JsonNode wanted) throws InvalidRowException {
    return switch (this) {
      case DOCUMENT -> Differences.document(present, wanted);
      case CART -> Differences.cart(present, wanted);
      case COUNTER -> Differences.counter(present, wanted);
      case TEXT, LIST -> Differences.sequence(mainField, present, wanted);
      case VALUE -> Differences.value(present, wanted);
    };
  }
}
