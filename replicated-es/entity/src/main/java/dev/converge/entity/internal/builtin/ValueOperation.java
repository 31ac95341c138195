package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The command and the event of a {@code value}: an operation as {@code /v1/data} takes it.
 *
 * @param type the CRDT, such as {@code orset}
 * @param op one of its operations, such as {@code add}
 * @param key the element of a set or the field of a map; else JSON null
 * @param value the value of a register or a field, or the amount of a counter; else JSON null
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "event")
@JsonTypeName("operated")
public record ValueOperation(
    @JsonProperty("type") String type,
    @JsonProperty("op") String op,
    @JsonProperty("key") JsonNode key,
    @JsonProperty("value") JsonNode value) {
  private static final Map<String, List<String>> OPERATIONS =
      new TreeMap<>(
          Map.of(
              "pncounter",
              List.of("increment", "decrement"),
              "gset",
              List.of("add"),
              "orset",
              List.of("add", "remove"),
              "rwset",
              List.of("add", "remove"),
              "lwwregister",
              List.of("set"),
              "mvregister",
              List.of("set"),
              "ewflag",
              List.of("enable", "disable"),
              "dwflag",
              List.of("enable", "disable"),
              "lwwmap",
              List.of("put", "remove")));

  /** Checks that the type has the operation, and gives 10 and 10.0 one form as keys. */
  public ValueOperation {
    check(type, op);
    key = JsonValues.canonical(key.isNumber() ? DecimalNode.valueOf(key.decimalValue()) : key);
    value = JsonValues.canonical(value);
  }

  private static void check(String type, String op) {
    List<String> known = OPERATIONS.get(type);
    if (known == null) {
      throw new BadInputException(
          "the type of a value must be one of " + OPERATIONS.keySet(), "type");
    }
    if (!known.contains(op)) {
      throw new BadInputException(
          "the operation for type " + type + " must be one of " + known, "op");
    }
  }

  static ValueOperation read(Fields fields) {
    String type = fields.text("type");
    String op = fields.text("op");
    fields.offers("by", Schemas::integer);
    fields.offers("element", Schemas::textOrNumber);
    fields.offers("field", Schemas::text);
    fields.offers("value", Schemas::any);
    check(type, op);
    JsonNode key = NullNode.instance;
    JsonNode value = hasValue(op) ? fields.any("value") : NullNode.instance;
    if (type.equals("pncounter")) {
      value = BigIntegerNode.valueOf(fields.positive("by", BigInteger.ONE));
    } else if (type.equals("lwwmap")) {
      key = Json.text(fields.text("field"));
    } else if (type.endsWith("set")) {
      key = fields.any("element");
      if (!key.isTextual() && !key.isNumber()) {
        throw new BadInputException("an element must be a string or a number", "element");
      }
    }
    return new ValueOperation(type, op, key, value);
  }

  JsonNode json() {
    ObjectNode json = Json.object().put("event", "operated").put("type", type).put("op", op);
    if (!key.isNull()) {
      json.set(type.equals("lwwmap") ? "field" : "element", key);
    }
    if (type.equals("pncounter")) {
      json.set("by", value);
    }
    return hasValue(op) ? json.set("value", value) : json;
  }

  boolean removes() {
    return op.equals("remove") || op.equals("disable");
  }

  private static boolean hasValue(String op) {
    return op.equals("set") || op.equals("put");
  }
}
