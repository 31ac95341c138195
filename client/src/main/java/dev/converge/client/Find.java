package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.time.temporal.TemporalAccessor;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A query for entities: over a secondary index, or over all ids. Immutable.
 *
 * <p>An index query fixes the leading columns with {@link #equal}, and can limit the next column to
 * a range. {@link #where} adds conditions on any column. A value is a string, number, boolean,
 * enum, {@code java.time} date or time, scalar {@link JsonNode}, or null. Other values cause an
 * {@link IllegalArgumentException}. The string {@code "7"} does not equal the number 7.
 *
 * <pre>{@code
 * client.entities("order").find(Find.by("by-customer").equal("c7").descending().limit(20));
 * }</pre>
 */
public final class Find {
  private final Map<String, String> parameters;
  private final ObjectNode conditions;
  private final Read read;

  private Find(Map<String, String> parameters, ObjectNode conditions, Read read) {
    this.conditions = conditions;
    this.parameters = parameters;
    this.read = read;
  }

  /** Selects the entities of an index, in the order of its columns and then of their ids. */
  public static Find by(String index) {
    return all().with("index", index);
  }

  /** Selects all entities in the order of their ids. Needs no index. */
  public static Find all() {
    return new Find(Map.of("states", "true"), Json.MAPPER.createObjectNode(), Read.SESSION);
  }

  /**
   * Requires a value, or one of a {@link Collection} of values, in the next column of the index.
   * Call it once for each leading column.
   */
  public Find equal(@Nullable Object value) {
    String earlier = parameters.get("equal");
    return with("equal", (earlier == null ? "" : earlier + ",") + alternatives(value));
  }

  /**
   * Adds a condition on any column of the index, such as {@code where("fields.total", ">=", 100)}.
   * Each column can have each operator once.
   *
   * @param column its path, as the index declares it
   * @param operator {@code =}, {@code !=}, {@code <}, {@code <=}, {@code >} or {@code >=}
   * @param value for {@code =} and {@code !=} also a {@link Collection}: one of, or none of
   */
  public Find where(String column, String operator, @Nullable Object value) {
    ObjectNode all = conditions.deepCopy();
    if (all.withObjectProperty(column).replace(operator, alternatives(value)) != null) {
      throw new IllegalArgumentException(
          "column '"
              + column
              + "' already has a condition with "
              + operator
              + "; for several values, pass one collection");
    }
    return new Find(with("where", all.toString()).parameters, all, read);
  }

  /**
   * Sorts by any column of the index. If that takes more than 100,000 entries of a partition, the
   * query fails and names the index to add.
   */
  public Find sortBy(String column) {
    return with("sort", column);
  }

  /**
   * Searches a text index for entities that have all words of a string, ignoring case and accents.
   * The best matches come first. No character has a special meaning, so the string can come
   * straight from a user.
   */
  public Find search(String words) {
    return without("match").with("search", words);
  }

  /** Works like {@link #search}, but each word need only be the beginning of one. */
  public Find searchPrefixes(String words) {
    return search(words).with("match", "prefix");
  }

  /** Works like {@link #search}, but the words must follow each other. */
  public Find searchPhrase(String words) {
    return search(words).with("match", "phrase");
  }

  /** Sets an inclusive lower bound on the column after the equal ones. */
  public Find from(@Nullable Object value) {
    return without("above").with("from", json(value));
  }

  /** Sets an exclusive lower bound on the column after the equal ones. */
  public Find above(@Nullable Object value) {
    return without("from").with("above", json(value));
  }

  /** Sets an inclusive upper bound on the column after the equal ones. */
  public Find to(@Nullable Object value) {
    return without("below").with("to", json(value));
  }

  /** Sets an exclusive upper bound on the column after the equal ones. */
  public Find below(@Nullable Object value) {
    return without("to").with("below", json(value));
  }

  /** Reverses the order of an index query. The bounds keep their meaning. */
  public Find descending() {
    return with("order", "desc");
  }

  /** Selects only entities whose ids start with {@code prefix}. */
  public Find prefix(String prefix) {
    return with("prefix", prefix);
  }

  /**
   * Sets the maximum size of a page: up to 1,000 for an index (100 by default), and up to 10,000
   * for {@link #all} (1,000 by default).
   */
  public Find limit(int limit) {
    return with("limit", Integer.toString(limit));
  }

  /** Resumes at a cursor: {@link EntityPage#next} of the same query, from any node. */
  public Find after(String cursor) {
    return with("after", cursor);
  }

  /** Requests only the ids. {@link #all} then includes those of deleted documents. */
  public Find withoutStates() {
    return without("states");
  }

  /**
   * Sets the consistency level: {@link Read#SESSION}, the default, or {@link Read#LOCAL}. Nodes
   * reject the other levels.
   */
  public Find read(Read level) {
    return new Find(parameters, conditions, level);
  }

  Read level() {
    return read;
  }

  /** Returns the query for the number of results, which has neither pages nor an order. */
  Find counting() {
    // Without an index, states=true leaves deleted documents out of the count, as out of the pages.
    Find counted = parameters.containsKey("index") ? withoutStates() : this;
    return counted
        .without("limit")
        .without("after")
        .without("order")
        .without("sort")
        .with("count", "true");
  }

  Find grouping(int columns) {
    // Groups have no other order, and a list screen has one query for its page and its total.
    Find unsorted = parameters.containsKey("sort") ? without("sort").without("order") : this;
    return unsorted.withoutStates().with("group", Integer.toString(columns));
  }

  /** Returns the query string, without the consistency level. */
  String query() {
    StringJoiner query = new StringJoiner("&");
    parameters.forEach((name, value) -> query.add(name + "=" + Transport.segment(value)));
    return query.toString();
  }

  private Find with(String name, String value) {
    Map<String, String> changed = new LinkedHashMap<>(parameters);
    changed.put(name, value);
    return new Find(changed, conditions, read);
  }

  private Find without(String name) {
    Map<String, String> changed = new LinkedHashMap<>(parameters);
    changed.remove(name);
    return new Find(changed, conditions, read);
  }

  private static JsonNode alternatives(@Nullable Object value) {
    return value instanceof Collection<?> values
        ? Json.MAPPER.createArrayNode().addAll(values.stream().map(Find::scalar).toList())
        : scalar(value);
  }

  private static String json(@Nullable Object value) {
    return scalar(value).toString();
  }

  private static JsonNode scalar(@Nullable Object value) {
    JsonNode node;
    if (value == null) {
      node = NullNode.getInstance();
    } else if (value instanceof TemporalAccessor) {
      node = TextNode.valueOf(value.toString());
    } else {
      node = Json.MAPPER.valueToTree(value);
    }
    // Jackson would write NaN and infinity as strings.
    boolean isInfinite = (node.isDouble() || node.isFloat()) && !Double.isFinite(node.asDouble());
    if (!node.isValueNode() || isInfinite) {
      throw new IllegalArgumentException(
          "an index value must be a string, a finite number, a boolean, a time or null, not "
              + value);
    }
    return node;
  }

  @Override
  public String toString() {
    return "Find" + parameters;
  }
}
