package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.RowCommand.named;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.transfer.RowCommand.Order;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The commands that change the present state of a built-in type into a wanted one; none if they are
 * equal. Pure.
 */
final class Differences {
  private Differences() {}

  static Stream<RowCommand> document(JsonNode present, JsonNode wanted) {
    boolean isLive = present.has("fields") && !present.path("deleted").asBoolean();
    if (wanted.path("deleted").asBoolean()) {
      return isLive ? strict(named("delete")) : Stream.empty();
    }
    return isLive && isEqual(present.path("fields"), wanted.path("fields"))
        ? Stream.empty()
        : strict(with(named("replace"), "fields", wanted.path("fields")));
  }

  static Stream<RowCommand> cart(JsonNode present, JsonNode wanted) throws InvalidRowException {
    JsonNode items = wanted.path("items");
    JsonNode checkedOut = wanted.path("checkedOut");
    require(items.isObject(), "'items' must be an object with a quantity for each item");
    require(checkedOut.isMissingNode() || checkedOut.isBoolean(), "'checkedOut' must be a boolean");
    JsonNode had = present.path("items");
    if (present.path("checkedOut").asBoolean()) {
      require(
          checkedOut.asBoolean() && isEqual(had, items),
          "the cart is checked out and cannot be changed; import the row under another id");
      return Stream.empty();
    }
    Stream<RowCommand> quantities =
        Stream.concat(
            removed(had, items).map(item -> part(named("remove").put("item", item))),
            changed(had, items).map(Differences::quantity));
    return checkedOut.asBoolean()
        ? Stream.concat(quantities, strict(named("checkout")))
        : quantities;
  }

  private static RowCommand quantity(Map.Entry<String, JsonNode> item) {
    return part(with(named("setQuantity").put("item", item.getKey()), "quantity", item.getValue()));
  }

  static Stream<RowCommand> counter(JsonNode present, JsonNode wanted) throws InvalidRowException {
    BigInteger by = increase(present, wanted);
    return by.signum() == 0 ? Stream.empty() : strict(named(direction(by)).put("by", by.abs()));
  }

  static Stream<RowCommand> sequence(String field, JsonNode present, JsonNode wanted)
      throws InvalidRowException {
    JsonNode content = wanted.path(field);
    boolean isText = field.equals("text");
    require(
        isText ? content.isTextual() : content.isArray(),
        "'" + field + "' must be " + (isText ? "a string" : "an array"));
    long length = length(present.path(field));
    if (length == 0 ? length(content) == 0 : isEqual(present.path(field), content)) {
      return Stream.empty();
    }
    return strict(with(named("splice").put("index", 0).put("delete", length), field, content));
  }

  private static long length(JsonNode content) {
    return content.isTextual() ? content.asText().codePoints().count() : content.size();
  }

  /** An empty value still gets an operation, because the first operation sets its type. */
  static Stream<RowCommand> value(JsonNode present, JsonNode wanted) throws InvalidRowException {
    String type = wanted.path("type").asText();
    String presentType = present.path("type").asText();
    JsonNode value = wanted.path("value");
    JsonNode had = present.path("value");
    boolean isNew = presentType.isEmpty();
    require(type.isEmpty() || !value.isMissingNode(), "the field 'value' is missing");
    require(
        isNew || presentType.equals(type),
        "the entity has the type '" + presentType + "'; import the row under another id");
    if (!isNew && isEqual(had, value)) {
      return Stream.empty();
    }
    return switch (type) {
      case "" -> Stream.empty();
      case "pncounter" -> pnCounter(increase(present, wanted));
      case "gset", "orset", "rwset" -> set(type, isNew, had, value);
      case "lwwmap" -> map(isNew, had, value);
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

  private static Stream<RowCommand> pnCounter(BigInteger by) {
    return by.signum() == 0
        ? Stream.of("increment", "decrement").map(op -> part(operation("pncounter", op)))
        : strict(operation("pncounter", direction(by)).put("by", by.abs()));
  }

  private static Stream<RowCommand> set(String type, boolean isNew, JsonNode had, JsonNode value)
      throws InvalidRowException {
    require(value.isArray(), "the value of a set must be an array");
    if (isNew && value.isEmpty()) {
      return strict(operation(type, "remove").put("element", ""));
    }
    require(
        !type.equals("gset") || without(had, value).findAny().isEmpty(),
        "the gset has other elements, which cannot be removed; import the row under another id");
    return Stream.concat(
        without(had, value).map(each -> part(with(operation(type, "remove"), "element", each))),
        without(value, had).map(each -> part(with(operation(type, "add"), "element", each))));
  }

  private static Stream<JsonNode> without(JsonNode elements, JsonNode others) {
    if (elements.isEmpty()) {
      return Stream.empty();
    }
    Set<Object> excluded = others.valueStream().map(Differences::key).collect(Collectors.toSet());
    return elements.valueStream().filter(each -> !excluded.contains(key(each)));
  }

  private static Stream<RowCommand> map(boolean isNew, JsonNode had, JsonNode value)
      throws InvalidRowException {
    require(value.isObject(), "the value of a map must be an object");
    if (isNew && value.isEmpty()) {
      return strict(operation("lwwmap", "remove").put("field", ""));
    }
    return Stream.concat(
        removed(had, value).map(name -> part(operation("lwwmap", "remove").put("field", name))),
        changed(had, value).map(Differences::mapEntry));
  }

  private static RowCommand mapEntry(Map.Entry<String, JsonNode> entry) {
    ObjectNode body = operation("lwwmap", "put").put("field", entry.getKey());
    return part(with(body, "value", entry.getValue()));
  }

  private static Stream<String> removed(JsonNode had, JsonNode wanted) {
    return had.propertyStream().map(Map.Entry::getKey).filter(name -> !wanted.has(name));
  }

  private static Stream<Map.Entry<String, JsonNode>> changed(JsonNode had, JsonNode wanted) {
    return wanted.propertyStream().filter(it -> !isEqual(had.path(it.getKey()), it.getValue()));
  }

  private static boolean isEqual(JsonNode one, JsonNode other) {
    return one.equals((a, b) -> key(a).equals(key(b)) ? 0 : 1, other);
  }

  /** Makes 10 and 10.0 equal, as they are in a node. */
  private static Object key(JsonNode value) {
    return value.isNumber() ? value.decimalValue().stripTrailingZeros() : value;
  }

  private static BigInteger increase(JsonNode present, JsonNode wanted) throws InvalidRowException {
    JsonNode value = wanted.path("value");
    require(value.isNumber(), "'value' must be an integer");
    BigDecimal number = value.decimalValue().stripTrailingZeros();
    require(number.scale() <= 0 && number.scale() > -1_000, "'value' must be an integer");
    return number.toBigIntegerExact().subtract(present.path("value").bigIntegerValue());
  }

  private static String direction(BigInteger by) {
    return by.signum() > 0 ? "increment" : "decrement";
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
    return new RowCommand(body, Order.FREE);
  }

  private static void require(boolean holds, String reason) throws InvalidRowException {
    if (!holds) {
      throw new InvalidRowException(reason);
    }
  }
}
