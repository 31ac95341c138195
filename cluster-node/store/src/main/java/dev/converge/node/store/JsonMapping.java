package dev.converge.node.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.LWWMap;
import dev.converge.crdt.causal.DotMap;
import dev.converge.entity.internal.json.LazyJson;
import dev.converge.entity.internal.json.Numbers;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Schemas;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;

/**
 * Converts the building blocks of store values, such as numbers and set elements, to and from JSON.
 */
final class JsonMapping {
  /** Integers with up to this many trailing zeros are written without an exponent. */
  private static final int MAX_DIGITS = 1_000;

  private JsonMapping() {}

  public static LazyJson integer(BigInteger value) {
    return LazyJson.of(digits(value.bitLength()), () -> JsonNodeFactory.instance.numberNode(value));
  }

  private static long digits(int bits) {
    return 1 + bits * 3L / 10;
  }

  public static LazyJson flag(boolean value) {
    return LazyJson.of(BooleanNode.valueOf(value));
  }

  public static LazyJson any(JsonValue value) {
    return LazyJson.of(value.text().length(), value::tree);
  }

  public static LazyJson list(List<Supplier<List<JsonValue>>> parts) {
    return LazyJson.array(
        () -> parts.stream().flatMap(part -> part.get().stream()).iterator(),
        null,
        JsonMapping::any);
  }

  /** Returns the schema of {@link #sorted}. */
  public static ObjectNode elements() {
    return Schemas.array(Schemas.textOrNumber());
  }

  public static Element element(String field, JsonNode node) {
    if (node.isTextual()) {
      try {
        return Element.of(node.textValue());
      } catch (IllegalArgumentException e) {
        throw new BadInputException("field '" + field + "': " + e.getMessage());
      }
    }
    if (node.isIntegralNumber()) {
      return Element.of(node.bigIntegerValue());
    }
    if (node.isNumber()) {
      Numbers.check(node);
      return Element.of(node.decimalValue());
    }
    throw new BadInputException(
        "field '" + field + "' must be a string or a number, but was " + node.getNodeType());
  }

  private static LazyJson of(Element element) {
    if (element instanceof Element.Text text) {
      return LazyJson.of(
          text.value().length() + 2L, () -> JsonNodeFactory.instance.textNode(text.value()));
    }
    BigDecimal number = ((Element.Numeric) element).value();
    return LazyJson.of(
        digits(number.unscaledValue().bitLength()) + Math.max(0, -number.scale()),
        () -> number(number));
  }

  private static JsonNode number(BigDecimal number) {
    return number.scale() <= 0 && number.scale() >= -MAX_DIGITS
        ? JsonNodeFactory.instance.numberNode(number.toBigIntegerExact())
        : JsonNodeFactory.instance.numberNode(number);
  }

  /** Renders concurrent values, in an order that is the same at all nodes. */
  public static LazyJson siblings(Iterable<JsonValue> values) {
    return LazyJson.array(values, Comparator.comparing(JsonValue::text), JsonMapping::any);
  }

  public static LazyJson object(LWWMap<String, JsonValue> map) {
    return LazyJson.object(map, Map.Entry.comparingByKey(), JsonMapping::any);
  }

  public static LazyJson sorted(Iterable<Element> elements) {
    return LazyJson.array(elements, Comparator.naturalOrder(), JsonMapping::of);
  }

  /**
   * Renders the sorted elements of a set with removal records. Each element is tested separately,
   * since such a set counts all of them before yielding the first.
   */
  public static LazyJson sorted(DotMap<Element, ?> records, Predicate<Element> isPresent) {
    return sorted(() ->
        StreamSupport.stream(records.spliterator(), false)
            .map(Map.Entry::getKey)
            .filter(isPresent)
            .iterator());
  }
}
