package dev.converge.node.http.entity;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.json.Numbers;
import dev.converge.node.config.internal.IndexColumn;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.IndexQuery.Match;
import dev.converge.node.index.IndexStatus;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** Converts the query parameters of a list to an {@link IndexQuery}, or to a 400 problem. */
final class FindParameters {
  private static final int DEFAULT_PAGE = 100;
  private static final int MAX_PAGE = 1_000;

  private static final List<String> OF_INDEX =
      List.of("equal", "from", "above", "to", "below", "where", "sort", "order", "search", "match");

  private static final List<String> OF_TEXT = List.of("search", "match");

  private static final String WHERE_EXAMPLE =
      "write it like {\"fields.status\":[\"open\",\"paid\"],\"fields.total\":{\">=\":100}}";

  private FindParameters() {}

  static boolean flag(Call call, String name) {
    String text = call.query(name, "false");
    if (!text.equals("true") && !text.equals("false")) {
      throw invalid(name, "must be true or false, not '" + text + "'");
    }
    return text.equals("true");
  }

  /** Rejects the parameters that a list without an index would ignore. */
  static void checkWithoutIndex(Call call) {
    for (String name : OF_INDEX) {
      if (call.query().containsKey(name)) {
        throw needsIndex(call, name);
      }
    }
  }

  private static Problem needsIndex(Call call, String name) {
    return invalid(
        name,
        "requires the parameter 'index'; GET /v1/types/%s/indexes lists the indexes"
            .formatted(call.path().getOrDefault("type", "")));
  }

  /** Returns the query, without the caller's scope and session. */
  static IndexQuery query(Call call, IndexStatus index, ColumnValues columns) {
    List<JsonNode> equal =
        call.query().containsKey("equal") ? values(call, "equal", true) : List.of();
    if (equal.size() > index.paths().size()) {
      throw invalid(
          "equal",
          "has %s values, but the index '%s' has only the columns %s"
              .formatted(equal.size(), index.name(), index.paths()));
    }
    checkBounds(call, "from", "above", index, equal.size());
    checkBounds(call, "to", "below", index, equal.size());

    IndexQuery query = searching(IndexQuery.by(index.name()), call, index);
    for (int i = 0; i < equal.size(); i++) {
      int column = i;
      query =
          with(
              query,
              "equal",
              equal.get(i),
              (it, value) -> it.equal(columns.fit(column, value, false)));
    }
    UnaryOperator<JsonNode> bound = value -> columns.fit(equal.size(), value, true);
    query = bounded(query, call, "from", (it, value) -> it.from(bound.apply(value)));
    query = bounded(query, call, "above", (it, value) -> it.above(bound.apply(value)));
    query = bounded(query, call, "to", (it, value) -> it.to(bound.apply(value)));
    query = bounded(query, call, "below", (it, value) -> it.below(bound.apply(value)));
    query = filtered(query, call, columns);
    if (call.query().containsKey("sort")) {
      query =
          with(
              query,
              "sort",
              call.query("sort", ""),
              (it, column) -> it.sortBy(column).checkedFor(index.paths()));
    }
    query = query.limit(call.number("limit", DEFAULT_PAGE, 1, MAX_PAGE));
    query = isDescending(call) ? query.descending() : query;
    query = flag(call, "states") ? query.withStates() : query;
    String cursor = call.query("after", "");
    if (cursor.isEmpty()) {
      return query;
    }
    return with(query, "after", cursor, (it, after) -> it.cursor(after).checkedFor(index.paths()));
  }

  /** Adds the conditions of {@code where}: for each column a value, a list, or some operators. */
  private static IndexQuery filtered(IndexQuery unfiltered, Call call, ColumnValues values) {
    if (!call.query().containsKey("where")) {
      return unfiltered;
    }
    JsonNode columns;
    try {
      columns = Json.read(call.query("where", "").getBytes(UTF_8));
      Numbers.check(columns);
    } catch (BadInputException e) {
      throw invalid("where", "is invalid: " + e.getMessage() + "; " + WHERE_EXAMPLE);
    }
    if (!columns.isObject()) {
      throw invalid("where", "is not a JSON object; " + WHERE_EXAMPLE);
    }
    IndexQuery query = unfiltered;
    for (Map.Entry<String, JsonNode> column : columns.properties()) {
      JsonNode given = column.getValue();
      JsonNode operators = given.isObject() ? given : Json.object().set("=", given);
      if (operators.isEmpty()) {
        throw invalid(
            "where", "has no condition for '%s'; %s".formatted(column.getKey(), WHERE_EXAMPLE));
      }
      for (Map.Entry<String, JsonNode> each : operators.properties()) {
        query =
            with(
                query,
                "where",
                each.getValue(),
                (it, value) ->
                    it.where(
                        column.getKey(),
                        each.getKey(),
                        values.fit(column.getKey(), value, each.getKey().matches("[<>].*"))));
      }
    }
    return with(query, "where", values.paths(), IndexQuery::checkedFor);
  }

  /** Adds the search that a text index requires, and that any other rejects. */
  private static IndexQuery searching(IndexQuery query, Call call, IndexStatus index) {
    boolean isText = IndexColumn.areText(index.paths());
    for (String name : OF_INDEX) {
      if (call.query().containsKey(name) && OF_TEXT.contains(name) != isText) {
        throw invalid(
            name,
            isText
                ? "does not apply to the text index '%s'; use 'search'".formatted(index.name())
                : "requires a text index, but '%s' has the columns %s; declare one with text(PATH)"
                    .formatted(index.name(), index.paths()));
      }
    }
    if (!isText) {
      return query;
    }
    if (!call.query().containsKey("search")) {
      throw invalid("search", "is required for the text index '" + index.name() + "'");
    }
    String name = call.query("match", "words");
    Match match =
        switch (name) {
          case "words" -> Match.WORDS;
          case "prefix" -> Match.PREFIX;
          case "phrase" -> Match.PHRASE;
          default -> throw invalid("match", "must be words, prefix or phrase, not '" + name + "'");
        };
    return with(query, "search", call.query("search", ""), (it, text) -> it.search(text, match));
  }

  private static void checkBounds(
      Call call, String inclusive, String exclusive, IndexStatus index, int equalColumns) {
    List<String> given =
        List.of(inclusive, exclusive).stream().filter(call.query()::containsKey).toList();
    if (given.size() > 1) {
      throw invalid(exclusive, "cannot be combined with '" + inclusive + "'; use only one");
    }
    if (!given.isEmpty() && equalColumns == index.paths().size()) {
      throw invalid(
          given.get(0),
          "has no column to apply to, because 'equal' sets all columns of the index '%s': %s"
              .formatted(index.name(), index.paths()));
    }
  }

  private static IndexQuery bounded(
      IndexQuery query, Call call, String name, BiFunction<IndexQuery, JsonNode, IndexQuery> set) {
    if (!call.query().containsKey(name)) {
      return query;
    }
    List<JsonNode> values = values(call, name, false);
    if (values.size() > 1) {
      throw invalid(name, "must be one value, because a range applies to one column");
    }
    return with(query, name, values.get(0), set);
  }

  private static <T> IndexQuery with(
      IndexQuery query, String name, T value, BiFunction<IndexQuery, T, IndexQuery> set) {
    try {
      return set.apply(query, value);
    } catch (IllegalArgumentException e) {
      throw invalid(name, "is invalid: " + e.getMessage());
    }
  }

  /**
   * Parses one or more JSON scalars with commas between them. Strings need their quotes, because
   * otherwise a postal code would silently be a number and match nothing.
   */
  private static List<JsonNode> values(Call call, String name, boolean allowsLists) {
    String text = call.query(name, "");
    JsonNode values;
    try {
      values = Json.read(("[" + text + "]").getBytes(UTF_8));
    } catch (BadInputException e) {
      throw notScalars(name, text);
    }
    if (values.isEmpty()
        || values.valueStream().anyMatch(it -> it.isObject() || (it.isArray() && !allowsLists))) {
      throw notScalars(name, text);
    }
    try {
      Numbers.check(values);
    } catch (BadInputException e) {
      throw invalid(name, "is invalid: " + e.getMessage());
    }
    return values.valueStream().toList();
  }

  private static Problem notScalars(String name, String text) {
    return invalid(
        name,
        "takes JSON strings, numbers, booleans or null, not '%s'; put a string in double quotes,"
                .formatted(text)
            + " as in "
            + name
            + "=%22c7%22");
  }

  private static boolean isDescending(Call call) {
    String order = call.query("order", "asc");
    if (!order.equals("asc") && !order.equals("desc")) {
      throw invalid("order", "must be asc or desc, not '" + order + "'");
    }
    return order.equals("desc");
  }

  static Problem invalid(String name, String reason) {
    return Problem.badParameter(name, "query parameter '" + name + "' " + reason);
  }
}
