package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.RowCommand.named;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.transfer.RowCommand.Order;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The built-in entity types, with the commands that give an empty entity an exported state. */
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

  /** Returns the commands lazily, because a set can have many elements. */
  Stream<RowCommand> restore(ObjectNode state) throws InvalidRowException {
    JsonNode main = state.path(mainField);
    return switch (this) {
      case DOCUMENT -> document(state);
      case CART -> cart(state);
      case COUNTER -> counter(integer(main));
      case TEXT, LIST -> sequence(main);
      case VALUE -> value(main.asText(), state.path("value"));
    };
  }

  private static Stream<RowCommand> document(ObjectNode state) {
    return state.path("deleted").asBoolean()
        ? strict(named("delete"))
        : strict(with(named("replace"), "fields", state.path("fields")));
  }

  private static Stream<RowCommand> cart(ObjectNode state) throws InvalidRowException {
    JsonNode items = state.path("items");
    JsonNode checkedOut = state.path("checkedOut");
    require(items.isObject(), "'items' must be an object with a quantity for each item");
    require(checkedOut.isMissingNode() || checkedOut.isBoolean(), "'checkedOut' must be a boolean");
    Stream<RowCommand> quantities = items.propertyStream().map(BuiltInType::quantity);
    return checkedOut.asBoolean()
        ? Stream.concat(quantities, strict(named("checkout")))
        : quantities;
  }

  private static RowCommand quantity(Map.Entry<String, JsonNode> item) {
    return part(with(named("setQuantity").put("item", item.getKey()), "quantity", item.getValue()));
  }

  private static Stream<RowCommand> counter(BigInteger value) {
    if (value.signum() == 0) {
      return Stream.empty();
    }
    ObjectNode body = named(value.signum() > 0 ? "increment" : "decrement").put("by", value.abs());
    return Stream.of(new RowCommand(body, Order.FREE));
  }

  private Stream<RowCommand> sequence(JsonNode content) throws InvalidRowException {
    require(
        this == TEXT ? content.isTextual() : content.isArray(),
        "'" + mainField + "' must be " + (this == TEXT ? "a string" : "an array"));
    return content.isEmpty() && content.asText().isEmpty()
        ? Stream.empty()
        : strict(with(named("splice").put("index", 0), mainField, content));
  }

  /** An empty value still gets an operation, because the first operation sets its type. */
  private static Stream<RowCommand> value(String type, JsonNode value) throws InvalidRowException {
    require(type.isEmpty() || !value.isMissingNode(), "the field 'value' is missing");
    return switch (type) {
      case "" -> Stream.empty();
      case "pncounter" -> pnCounter(integer(value));
      case "gset", "orset", "rwset" -> set(type, value);
      case "lwwmap" -> map(value);
      case "lwwregister" -> strict(with(operation(type, "set"), "value", value));
      case "mvregister" -> {
        require(
            value.isArray() && value.size() == 1,
            "an mvregister must have an array of one value; concurrent values cannot be imported");
        yield strict(with(operation(type, "set"), "value", value.path(0)));
      }
      case "ewflag", "dwflag" -> {
        require(value.isBoolean(), "the value of a flag must be a boolean");
        yield strict(operation(type, value.asBoolean() ? "enable" : "disable"));
      }
      default -> throw new InvalidRowException("'" + type + "' is not a type of value");
    };
  }

  private static Stream<RowCommand> pnCounter(BigInteger value) {
    if (value.signum() == 0) {
      return Stream.of("increment", "decrement").map(op -> part(operation("pncounter", op)));
    }
    String op = value.signum() > 0 ? "increment" : "decrement";
    return strict(operation("pncounter", op).put("by", value.abs()));
  }

  private static Stream<RowCommand> set(String type, JsonNode value) throws InvalidRowException {
    require(value.isArray(), "the value of a set must be an array");
    return value.isEmpty()
        ? strict(operation(type, "remove").put("element", ""))
        : value.valueStream().map(each -> part(with(operation(type, "add"), "element", each)));
  }

  private static Stream<RowCommand> map(JsonNode value) throws InvalidRowException {
    require(value.isObject(), "the value of a map must be an object");
    return value.isEmpty()
        ? strict(operation("lwwmap", "remove").put("field", ""))
        : value.propertyStream().map(BuiltInType::mapEntry);
  }

  private static RowCommand mapEntry(Map.Entry<String, JsonNode> entry) {
    ObjectNode body = operation("lwwmap", "put").put("field", entry.getKey());
    return part(with(body, "value", entry.getValue()));
  }

  private static BigInteger integer(JsonNode value) throws InvalidRowException {
    require(value.isNumber(), "'value' must be an integer");
    BigDecimal number = value.decimalValue().stripTrailingZeros();
    require(number.scale() <= 0 && number.scale() > -1_000, "'value' must be an integer");
    return number.toBigIntegerExact();
  }

  private static ObjectNode operation(String type, String op) {
    return named("do").put("type", type).put("op", op);
  }

  private static ObjectNode with(ObjectNode body, String field, JsonNode value) {
    body.set(field, value);
    return body;
  }

  private static Stream<RowCommand> strict(ObjectNode body) {
    return Stream.of(new RowCommand(body, Order.STRICT));
  }

  private static RowCommand part(ObjectNode body) {
    return new RowCommand(body, Order.FREE_WITHIN_ROW);
  }

  private static void require(boolean holds, String reason) throws InvalidRowException {
    if (!holds) {
      throw new InvalidRowException(reason);
    }
  }
}
