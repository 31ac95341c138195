package dev.converge.node.json;

import static dev.converge.crdt.internal.Backports.listOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.json.Form;
import dev.converge.entity.internal.json.Numbers;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A strict reader for the fields of a JSON object. Read each field, then call {@link #end} to
 * reject unknown fields. On invalid input, every method throws a {@link BadInputException} that
 * names the field, the value found and the values allowed. Not thread-safe.
 */
public final class Fields {
  private static final JsonNode ONE = BigIntegerNode.valueOf(BigInteger.ONE);

  private static final JsonNode TEXT = Json.text("x");

  private final String where;
  private final JsonNode object;
  private final Set<String> taken = new TreeSet<>();

  /**
   * Learns what is asked for, and {@link #object} is empty; null where there are fields to read.
   */
  private final @Nullable Form asked;

  private Fields(String where, JsonNode object, @Nullable Form asked) {
    this.where = where;
    this.object = object;
    this.asked = asked;
  }

  /** Has an example for whatever is asked for, and lets {@code form} know of it. */
  @InternalApi
  public static Fields asking(Form form) {
    return new Fields("an example", Json.object(), form);
  }

  /**
   * Returns the fields of {@code node}, which must be an object; {@code where} names it in errors.
   */
  public static Fields of(String where, JsonNode node) {
    if (!node.isObject()) {
      throw new BadInputException(where + " must be a JSON object, but is " + kind(node));
    }
    return new Fields(where, node, null);
  }

  /** Reads a required string. */
  public String text(String field) {
    JsonNode value = required(field, Schemas::text, TEXT);
    if (!value.isTextual()) {
      throw wrong(field, value, "a string");
    }
    return value.textValue();
  }

  /** Reads a required, non-empty string. */
  public String nonEmptyText(String field) {
    String value = text(field);
    if (value.isEmpty()) {
      throw new BadInputException("field '" + field + "' of " + where + " is empty", field);
    }
    return value;
  }

  /** Reads a positive integer of any size, or returns {@code ifAbsent}. */
  public BigInteger positive(String field, BigInteger ifAbsent) {
    JsonNode value = optional(field, () -> orElse(atLeast(1), ifAbsent), ONE);
    return value == null ? ifAbsent : integer(field, value, BigInteger.ONE, "a positive integer");
  }

  /** Reads a required positive integer of any size. */
  public BigInteger positive(String field) {
    JsonNode value = required(field, () -> atLeast(1), ONE);
    return integer(field, value, BigInteger.ONE, "a positive integer");
  }

  /** Reads a required non-negative integer of any size. */
  public BigInteger notNegative(String field) {
    JsonNode value = required(field, () -> atLeast(0), ONE);
    return integer(field, value, BigInteger.ZERO, "a non-negative integer");
  }

  private BigInteger integer(String field, JsonNode value, BigInteger least, String allowed) {
    BigInteger number = Numbers.whole(value);
    if (number == null || number.compareTo(least) < 0) {
      throw wrong(field, value, allowed);
    }
    return number;
  }

  /** Reads a required integer of any size. */
  public BigInteger integer(String field) {
    JsonNode value = required(field, Schemas::integer, ONE);
    BigInteger number = Numbers.whole(value);
    if (number == null) {
      throw wrong(field, value, "an integer");
    }
    return number;
  }

  /** Returns whether the field exists, without marking it as read. */
  public boolean has(String field) {
    return object.has(field);
  }

  /**
   * Works like {@link #has}, and lists the field as optional with the given schema in the API
   * description.
   */
  public boolean offers(String field, Supplier<ObjectNode> schema) {
    if (asked != null) {
      asked.asks(field, schema.get(), false);
    }
    if (!has(field)) {
      taken.add(field); // so that the error for an unknown field lists it
    }
    return has(field);
  }

  /** Reads the elements of a required array. */
  public List<JsonNode> array(String field) {
    JsonNode value = required(field, () -> Schemas.array(Schemas.any()), Json.array());
    if (!value.isArray()) {
      throw wrong(field, value, "an array");
    }
    return listOf(value.valueStream());
  }

  /** Returns the names of all fields, in their order. */
  public List<String> names() {
    List<String> names = new ArrayList<>();
    object.fieldNames().forEachRemaining(names::add);
    return names;
  }

  /** Reads a required JSON value of any kind, including null. */
  public JsonNode any(String field) {
    return any(field, Schemas::any);
  }

  /**
   * Reads a required JSON value, which the caller validates.
   *
   * @param schema the value's schema, for the API description
   */
  public JsonNode any(String field, Supplier<ObjectNode> schema) {
    return required(field, schema, TEXT);
  }

  /** Reads an optional JSON value, which the caller validates; returns null if it is absent. */
  public @Nullable JsonNode anyIfPresent(String field, Supplier<ObjectNode> schema) {
    return optional(field, schema, TEXT);
  }

  /** Reads one of the {@code allowed} strings; the first is the default. */
  public String oneOf(String field, String... allowed) {
    JsonNode value =
        optional(field, () -> orElse(Schemas.oneOf(allowed), allowed[0]), Json.text(allowed[0]));
    if (value == null) {
      return allowed[0];
    }
    if (!List.of(allowed).contains(value.textValue())) {
      throw wrong(field, value, "one of " + List.of(allowed));
    }
    return value.textValue();
  }

  /** Reads the entries of a required object. */
  public Map<String, JsonNode> object(String field) {
    JsonNode value =
        required(field, () -> Schemas.map(Schemas.any()), Json.object().set("x", TEXT));
    if (!value.isObject()) {
      throw wrong(field, value, "a JSON object");
    }
    Map<String, JsonNode> entries = new TreeMap<>();
    value.properties().forEach(e -> entries.put(e.getKey(), e.getValue()));
    return entries;
  }

  /** Reads a required array of strings. */
  public List<String> texts(String field) {
    JsonNode value = required(field, () -> Schemas.array(Schemas.text()), Json.array().add(TEXT));
    List<String> texts = new ArrayList<>();
    value.forEach(each -> texts.add(each.textValue()));
    if (!value.isArray() || texts.contains(null)) {
      throw wrong(field, value, "an array of strings");
    }
    return texts;
  }

  /** Reads a boolean, or returns {@code ifAbsent}. */
  public boolean flag(String field, boolean ifAbsent) {
    JsonNode value = optional(field, () -> orElse(Schemas.flag(), ifAbsent), BooleanNode.FALSE);
    if (value != null && !value.isBoolean()) {
      throw wrong(field, value, "true or false");
    }
    return value == null ? ifAbsent : value.booleanValue();
  }

  /** Throws a {@link BadInputException} if any field has not been read. */
  public void end() {
    Set<String> unknown = new TreeSet<>();
    object.fieldNames().forEachRemaining(unknown::add);
    unknown.removeAll(taken);
    if (!unknown.isEmpty()) {
      throw new BadInputException(
          "unknown field " + unknown + " in " + where + "; known fields: " + taken,
          unknown.iterator().next());
    }
  }

  /**
   * States the default in the description, since generators treat a field with a default as
   * required.
   */
  private static ObjectNode orElse(ObjectNode schema, Object ifAbsent) {
    return schema.put("description", ifAbsent + " by default");
  }

  private static ObjectNode atLeast(int least) {
    return Schemas.integer().put("minimum", least);
  }

  private JsonNode required(String field, Supplier<ObjectNode> schema, JsonNode example) {
    JsonNode value = read(field, schema, true, example);
    if (value == null) {
      throw new BadInputException("field '" + field + "' is missing in " + where, field);
    }
    return value;
  }

  private @Nullable JsonNode optional(String field, Supplier<ObjectNode> schema, JsonNode example) {
    return read(field, schema, false, example);
  }

  private @Nullable JsonNode read(
      String field, Supplier<ObjectNode> schema, boolean isRequired, JsonNode example) {
    taken.add(field);
    if (asked == null) {
      return object.get(field);
    }
    asked.asks(field, schema.get(), isRequired);
    return example;
  }

  private BadInputException wrong(String field, JsonNode value, String allowed) {
    String shown = value.toString();
    return new BadInputException(
        "field '"
            + field
            + "' of "
            + where
            + " must be "
            + allowed
            + ", not "
            + (shown.length() > 60 ? shown.substring(0, 60) + "..." : shown),
        field);
  }

  private static String kind(JsonNode node) {
    return switch (node.getNodeType()) {
      case ARRAY -> "an array";
      case BOOLEAN -> "a boolean";
      case NULL -> "null";
      case NUMBER -> "a number";
      case STRING -> "a string";
      default -> "another kind of value";
    };
  }
}
