package dev.converge.node.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import dev.converge.entity.internal.json.Numbers;
import java.io.IOException;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts an application's values to JSON trees, or names the field that has no JSON form. */
final class JavaValues {
  private static final int LONGEST_PATH = 200;
  private static final List<Class<?>> TIMES =
      List.of(
          Instant.class,
          LocalDate.class,
          LocalTime.class,
          LocalDateTime.class,
          OffsetDateTime.class,
          OffsetTime.class,
          ZonedDateTime.class,
          Year.class,
          YearMonth.class,
          MonthDay.class,
          Duration.class,
          Period.class,
          ZoneId.class);

  private final ObjectMapper mapper;

  private interface Writer<T> {
    void write(T value, JsonGenerator to, SerializerProvider others) throws IOException;
  }

  JavaValues(ObjectMapper base) {
    SimpleModule module = new SimpleModule("java-values");
    JsonSerializer<Number> binary = serializer((value, to, others) -> writeBinary(value, to));
    module.addSerializer(Float.class, binary).addSerializer(float.class, binary);
    module.addSerializer(Double.class, binary).addSerializer(double.class, binary);
    JsonSerializer<Object> array =
        serializer((values, to, others) -> {
          to.writeStartArray();
          for (int i = 0; i < Array.getLength(values); i++) {
            writeBinary((Number) Array.get(values, i), to);
          }
          to.writeEndArray();
        });
    module.addSerializer(float[].class, array).addSerializer(double[].class, array);
    module.addSerializer(
        Optional.class,
        serializer((Object value, JsonGenerator to, SerializerProvider others) ->
            others.defaultSerializeValue(((Optional<?>) value).orElse(null), to)));
    TIMES.forEach(type -> module.addSerializer(type, ToStringSerializer.instance));
    this.mapper = base.copy().registerModule(module);
  }

  private static <T> JsonSerializer<T> serializer(Writer<T> writer) {
    return new JsonSerializer<>() {
      @Override
      public void serialize(T value, JsonGenerator to, SerializerProvider others)
          throws IOException {
        writer.write(value, to, others);
      }
    };
  }

  /** Writes a float or double, which has no scale, with the fewest digits: 21.1, 100. */
  private static void writeBinary(Number value, JsonGenerator to) throws IOException {
    if (Double.isFinite(value.doubleValue())) {
      // Widening 21.1f to a double would give 21.100000381469727.
      BigDecimal shortest = new BigDecimal(value.toString()).stripTrailingZeros();
      to.writeNumber(new BigDecimal(Numbers.shown(shortest)));
    } else {
      to.writeNumber(value.doubleValue());
    }
  }

  JsonNode tree(Object value) {
    try {
      return mapper.valueToTree(value);
    } catch (IllegalArgumentException e) {
      throw e.getCause() instanceof JsonMappingException cause ? refusal(cause) : e;
    }
  }

  private static IllegalArgumentException refusal(JsonMappingException cause) {
    StringBuilder path = new StringBuilder();
    for (JsonMappingException.Reference step : cause.getPath()) {
      path.append('.').append(step.getFieldName() == null ? step.getIndex() : step.getFieldName());
    }
    String why =
        cause instanceof InvalidDefinitionException unknown && unknown.getType() != null
            ? unknown.getType().getRawClass().getName()
                + " cannot be converted to JSON; use a map, list, record, string, number or"
                + " boolean"
            : cause.getOriginalMessage();
    return refusal(path.toString(), why, cause);
  }

  private static IllegalArgumentException refusal(
      String path, String why, @Nullable Throwable cause) {
    String shown =
        path.substring(Math.min(1, path.length()), Math.min(path.length(), LONGEST_PATH));
    return new IllegalArgumentException(
        (path.isEmpty() ? "the value" : "the field '" + shown + "'") + " is invalid: " + why,
        cause);
  }

  /** Refuses the first part of a tree that is not valid JSON. */
  static void check(JsonNode node, StringBuilder path) {
    if (node.isTextual()) {
      check(node.textValue(), path);
    } else if ((node.isDouble() || node.isFloat()) && !Double.isFinite(node.doubleValue())) {
      String why = node.doubleValue() + " is not a JSON number; use null or a string";
      throw refusal(path.toString(), why, null);
    }
    int length = path.length();
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      check(field.getKey(), path);
      check(field.getValue(), path.append('.').append(field.getKey()));
      path.setLength(length);
    }
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      check(node.get(i), path.append('.').append(i));
      path.setLength(length);
    }
  }

  private static void check(String text, StringBuilder path) {
    if (!Json.isWellFormed(text)) {
      String why =
          "a string contains an unpaired surrogate; split strings only at code point"
              + " boundaries";
      throw refusal(path.toString(), why, null);
    }
  }
}
