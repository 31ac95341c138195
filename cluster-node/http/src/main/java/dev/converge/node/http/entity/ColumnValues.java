package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import dev.converge.node.config.internal.IndexColumn;
import dev.converge.node.json.Json;
import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Checks a query's values against the classes of a state. A value that no state can have would
 * silently match nothing, or as a bound everything. Pure.
 *
 * @param schema that of the state; empty if its JSON is not derived from classes
 * @param paths the columns of the index
 */
record ColumnValues(JsonNode schema, List<String> paths) {
  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,100}(?:\\.\\d{1,100})?");
  private static final Pattern START_OF_DATE = Pattern.compile("(?:\\d{4}(?:-\\d\\d.*)?)?");

  /** Works like the other overload for the column with this number. */
  JsonNode fit(int column, JsonNode value, boolean isBound) {
    return fit(paths.get(column), value, isBound);
  }

  /**
   * Returns a value, or a list of values, as a column has them.
   *
   * @throws IllegalArgumentException if the column cannot have one
   */
  JsonNode fit(String column, JsonNode value, boolean isBound) {
    if (value.isArray()) {
      return Json.array().addAll(value.valueStream().map(it -> fit(column, it, isBound)).toList());
    }
    if (!value.isTextual()) {
      return value;
    }
    IndexColumn parsed = IndexColumn.parse(column);
    JsonNode field = schema;
    for (String step : parsed.steps()) {
      field = elementOf(field.path("properties").path(step));
    }
    String text = value.textValue();
    if (List.of("number", "integer").contains(field.path("type").asText())) {
      if (!NUMBER.matcher(text).matches()) {
        throw misfit(column, "numbers", value);
      }
      return DecimalNode.valueOf(new BigDecimal(text));
    }
    boolean isLower = paths.contains("lower(" + parsed.path() + ")");
    JsonNode constants = field.path("enum");
    if (constants.path(0).isTextual()
        && constants
            .valueStream()
            .map(JsonNode::asText)
            .noneMatch(it -> isLower ? it.equalsIgnoreCase(text) : it.equals(text))) {
      throw misfit(column, "the values " + constants, value);
    }
    if (isBound
        && field.path("format").asText().startsWith("date")
        && !START_OF_DATE.matcher(text).matches()) {
      throw misfit(column, "ISO 8601 dates, such as \"2027-01-31\"", value);
    }
    return value;
  }

  private static JsonNode elementOf(JsonNode field) {
    return field.has("items") ? elementOf(field.path("items")) : field;
  }

  private static IllegalArgumentException misfit(String column, String kind, JsonNode value) {
    return new IllegalArgumentException(
        "column '%s' has %s, not %s; correct the value, or name another column"
            .formatted(column, kind, value));
  }
}
