package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.transfer.RowCommand.Order;
import dev.converge.node.cli.transfer.RowSource.Row;
import dev.converge.node.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entity type of an import, which turns rows into commands. Pure. */
final class TargetType {
  private static final String COMMAND = "command";

  private final String name;
  private final JsonNode description;
  private final @Nullable BuiltInType builtIn;
  private final @Nullable String command;

  /**
   * Creates a type.
   *
   * @param description the response of {@code GET /v1/types/{type}}
   * @param command the command for every row, or null
   */
  TargetType(String name, JsonNode description, @Nullable String command) {
    this.name = name;
    this.description = description;
    this.builtIn = BuiltInType.of(name, description);
    this.command = command;
    if (command != null && !description.path("commands").has(command)) {
      throw new TransferException(
          "The type '" + name + "' has no command '" + command + "'. Choose from: " + choices());
    }
  }

  /**
   * The fields that rows may have.
   *
   * @param schemas the JSON Schema of each field
   * @param isOpen whether any other field is allowed too
   * @param remedy what to do if a required field has no column
   */
  record Shape(JsonNode schemas, List<String> required, boolean isOpen, String remedy) {
    /** Returns the field that a column's name denotes, or null. */
    @Nullable String field(String column) {
      if (schemas.has(column)) {
        return column;
      }
      return names(schemas).filter(one -> Cells.isSameName(one, column)).findFirst().orElse(null);
    }
  }

  String name() {
    return name;
  }

  boolean isDocument() {
    return builtIn == BuiltInType.DOCUMENT;
  }

  /** Returns whether the type is the application's, whose decimals may have a scale. */
  boolean isCustom() {
    return builtIn == null;
  }

  /** Returns whether this is a custom type whose node turns a state into events. */
  boolean restoresStates() {
    return builtIn == null && description.path("restores").asBoolean();
  }

  /** Returns whether importing a row a second time leaves the same state. */
  boolean isRepeatable() {
    return isDocument() && !"edit".equals(command);
  }

  /** Returns whether the field {@code state} is an entity's state, and not an ordinary field. */
  boolean isExportedState(ObjectNode state) {
    if (isDocument()) {
      return state.path("fields").isObject() && state.path("deleted").isBoolean();
    }
    return command == null || !properties(command).has("state");
  }

  Shape shape(boolean hasCommandColumn) {
    if (takesAnyField()) {
      return new Shape(Json.object(), List.of(), true, "");
    }
    if (command != null) {
      ObjectNode schemas = Json.object();
      copy(properties(command), schemas);
      schemas.remove(COMMAND);
      Stream<String> required =
          description
              .path("commands")
              .path(command)
              .path("required")
              .valueStream()
              .map(JsonNode::asText);
      return new Shape(
          schemas,
          required.filter(field -> !field.equals(COMMAND)).toList(),
          false,
          "The command '" + command + "' requires it; add it, or pass --rename COLUMN=FIELD.");
    }
    if (restoresStates() && (!hasCommandColumn || stateFields().has(COMMAND))) {
      return new Shape(stateFields(), List.of(), true, "");
    }
    if (hasCommandColumn) {
      ObjectNode schemas = Json.object();
      names(description.path("commands")).forEach(each -> copy(properties(each), schemas));
      return new Shape(schemas, List.of(), false, "");
    }
    if (builtIn == null) {
      return new Shape(Json.object(), List.of(COMMAND), false, "Add one, or " + customRemedy());
    }
    return new Shape(
        stateFields(),
        List.of(builtIn.mainField()),
        false,
        "Add it to import states, or " + commandRemedy());
  }

  /** Returns the command of a row, or the state that it describes. */
  RowCommand command(Row row) throws InvalidRowException {
    ObjectNode fields = row.fields();
    if (isDocument() && row.isState() && command == null) {
      return new RowCommand(fields, Order.STATE);
    }
    if (takesAnyField()) {
      ObjectNode body = RowCommand.named(command == null ? "replace" : command);
      body.set("fields", row.isState() ? fields.path("fields") : fields);
      return new RowCommand(body, Order.STRICT);
    }
    if (isDocument() && row.isState()) {
      fields.removeAll();
    }
    if (command != null) {
      if (fields.has(COMMAND) && !fields.path(COMMAND).asText().equals(command)) {
        throw new InvalidRowException("the field 'command' differs from --command");
      }
      return single(command, fields.put(COMMAND, command));
    }
    if (restoresStates() && (row.isState() || !fields.has(COMMAND) || stateFields().has(COMMAND))) {
      // An export has a state that is not an object in a field of this name.
      boolean isWrapped =
          !row.isState()
              && fields.size() == 1
              && fields.has("state")
              && !stateFields().has("state");
      return new RowCommand(isWrapped ? fields.path("state") : fields, Order.STATE);
    }
    if (fields.has(COMMAND) && !row.isState()) {
      String own = fields.path(COMMAND).asText();
      if (!description.path("commands").has(own)) {
        throw new InvalidRowException(
            "unknown command " + TransferException.quoted(own) + "; choose from: " + choices());
      }
      return single(own, fields);
    }
    if (builtIn == null) {
      throw new InvalidRowException(
          "the custom type '" + name + "' does not restore states; " + customRemedy());
    }
    if (!fields.has(builtIn.mainField())) {
      throw new InvalidRowException(
          "the row has neither a command nor '" + builtIn.mainField() + "'; " + commandRemedy());
    }
    builtIn.restore(Json.object(), fields).close(); // validates the state
    return new RowCommand(fields, Order.STATE);
  }

  /** Returns the commands that change {@code present} into the state or the fields of a row. */
  Stream<RowCommand> restore(Step row, JsonNode present) throws InvalidRowException {
    return Objects.requireNonNull(builtIn).restore(present, ExactJson.parse(row.body()));
  }

  /** Returns whether a step can undo an earlier step to its entity. */
  boolean overwrites(Step step) {
    return step.isState() || takesAnyField();
  }

  /** Returns whether each row has all fields of a document. */
  boolean isReplacing() {
    return isDocument() && (command == null || command.equals("replace"));
  }

  private RowCommand single(String commandName, ObjectNode body) {
    boolean commutes = builtIn != null && builtIn.commutes(commandName);
    return new RowCommand(body, commutes ? Order.FREE : Order.STRICT);
  }

  boolean takesAnyField() {
    return isDocument() && (command == null || List.of("replace", "patch").contains(command));
  }

  private JsonNode properties(String commandName) {
    return description.path("commands").path(commandName).path("properties");
  }

  private JsonNode stateFields() {
    return description.path("state").path("properties");
  }

  private String customRemedy() {
    return commandRemedy() + ". To import its export, override onRestore in the entity";
  }

  private String commandRemedy() {
    return "pass --command with one of: " + choices();
  }

  private String choices() {
    return String.join(", ", names(description.path("commands")).toList());
  }

  private static void copy(JsonNode from, ObjectNode to) {
    from.properties().forEach(field -> to.putIfAbsent(field.getKey(), field.getValue()));
  }

  private static Stream<String> names(JsonNode object) {
    return object.propertyStream().map(Map.Entry::getKey);
  }
}
