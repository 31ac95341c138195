package dev.converge.node.index;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.config.internal.IndexColumn;
import dev.converge.node.index.internal.IndexCondition;
import dev.converge.node.index.internal.IndexKeys;
import dev.converge.node.index.internal.IndexSelection;
import dev.converge.node.index.internal.KeyColumns;
import dev.converge.node.index.internal.KeyRange;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.index.internal.TextQuery;
import dev.converge.node.index.internal.TextRank;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityQuery;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.remote.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A query of a secondary index: equal values for its leading columns, optionally a range of the
 * next column, and {@linkplain #where conditions} on any. Immutable; each method returns a changed
 * copy, and throws {@link IllegalArgumentException} for an invalid argument.
 *
 * <pre>{@code
 * IndexQuery.by("by-customer").equal("c7").from("2027-01-01").descending().limit(20)
 * }</pre>
 *
 * <p>A value is null, a string, a boolean, a number, a {@code java.time} value, or a {@link
 * JsonNode} of one of these. Values sort in the order null, false, true, numbers, strings by code
 * point; ISO 8601 timestamps with an offset sort by time. A range with only one bound stays within
 * the JSON type of that bound, except that {@code above(null)} selects every other value.
 */
public final class IndexQuery implements EntityQuery<IndexPage> {
  @InternalApi public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  private static final int MAX_LIMIT = 1_000;
  private static final int MAX_VALUES = 1_000;
  private static final Wire<List<IndexCondition>> CONDITIONS =
      Wire.of(IndexCondition.class, Wire.BYTES.list().at("values")).list();

  /** Starts an addition to an id or to a list of prefixes. No id has it. */
  private static final String EXTRA = "\0";

  private final String index;

  /** How a {@linkplain #search search} compares its words with those of an entity. */
  public enum Match {
    /** Each word occurs somewhere. */
    WORDS,
    /** Each word is the beginning of some word. A single letter must be a whole word. */
    PREFIX,
    /** The words follow each other within one value. */
    PHRASE
  }

  /** Not modified after construction. */
  private final Parts parts;

  private static final class Parts {
    byte[] equal = new byte[0];
    int equalColumns;
    List<IndexCondition> conditions = List.of();
    String sortBy = "";

    /** Set by {@link #checkedFor}, and dropped by each change. */
    @Nullable IndexSelection selection;

    @Nullable TextQuery text;
    @Nullable Bound lower;
    @Nullable Bound upper;
    boolean isDescending;
    int limit = 100;
    @Nullable Position cursor;
    List<String> prefixes = List.of("");
    boolean hasStates;
    @Nullable SessionToken session;
    @Nullable Duration timeout;

    Parts copy() {
      Parts copy = new Parts();
      copy.equal = equal;
      copy.conditions = conditions;
      copy.sortBy = sortBy;
      copy.text = text;
      copy.equalColumns = equalColumns;
      copy.lower = lower;
      copy.upper = upper;
      copy.isDescending = isDescending;
      copy.limit = limit;
      copy.cursor = cursor;
      copy.prefixes = prefixes;
      copy.hasStates = hasStates;
      copy.session = session;
      copy.timeout = timeout;
      return copy;
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Bound(byte[] value, boolean isInclusive) {
    static List<IndexCondition> conditions(@Nullable Bound bound, String operator) {
      return bound == null
          ? List.of()
          : List.of(
              new IndexCondition(
                  IndexCondition.NEXT,
                  bound.isInclusive ? operator + "=" : operator,
                  List.of(bound.value)));
    }
  }

  private IndexQuery(String index, Parts parts) {
    this.index = index;
    this.parts = parts;
  }

  /** Returns a query for the first 100 entries of an index. */
  public static IndexQuery by(String index) {
    return new IndexQuery(index, new Parts());
  }

  private IndexQuery with(Consumer<Parts> change) {
    Parts copy = parts.copy();
    change.accept(copy);
    return new IndexQuery(index, copy);
  }

  /**
   * Requires the next column to have this value, or one of a {@link Collection} of values. Call it
   * once for each leading column.
   */
  public IndexQuery equal(@Nullable Object value) {
    if (isList(value) || listedColumns() > 0) {
      return and(new IndexCondition(IndexCondition.NEXT, "=", columns(value)));
    }
    return with(copy -> {
      copy.equal = IndexKeys.concat(copy.equal, column(value));
      copy.equalColumns++;
    });
  }

  /**
   * Adds a condition on any column of the index, such as {@code where("fields.total", ">=", 100)}.
   * A query has at most 1,000 values in all its conditions.
   *
   * @param column its path, as the index declares it
   * @param operator {@code =}, {@code !=}, {@code <}, {@code <=}, {@code >} or {@code >=}
   * @param value for {@code =} and {@code !=} also a {@link Collection}: one of, or none of
   */
  public IndexQuery where(String column, String operator, @Nullable Object value) {
    return and(new IndexCondition(named(column), operator, columns(value)));
  }

  /**
   * Sorts by any column of the index, and ties as in the index. Unless the query gives values for
   * all columns before it, a page that would read more than 100,000 entries of a partition fails
   * with an {@link IllegalArgumentException} that names the index to add.
   */
  public IndexQuery sortBy(String column) {
    return with(copy -> copy.sortBy = named(column));
  }

  private static String named(String column) {
    if (column.isEmpty()) {
      throw new IllegalArgumentException("a column of an index query needs its path");
    }
    return column;
  }

  private IndexQuery and(IndexCondition condition) {
    List<IndexCondition> all =
        Stream.concat(parts.conditions.stream(), Stream.of(condition)).toList();
    if (all.stream().mapToInt(it -> Math.max(1, it.values().size())).sum() > MAX_VALUES) {
      throw new IllegalArgumentException(
          "the conditions of an index query have more than " + MAX_VALUES + " values; split it");
    }
    return with(copy -> copy.conditions = all);
  }

  /** Returns the number of {@link #equal} columns from the first list on. */
  private int listedColumns() {
    return (int)
        parts.conditions.stream().filter(it -> it.column().equals(IndexCondition.NEXT)).count();
  }

  private static boolean isList(@Nullable Object value) {
    return value instanceof Collection || value instanceof ArrayNode;
  }

  private static List<byte[]> columns(@Nullable Object value) {
    List<byte[]> values = new ArrayList<>();
    if (isList(value) && value instanceof Iterable<?> list) {
      list.forEach(each -> values.add(column(each)));
    } else {
      values.add(column(value));
    }
    return values;
  }

  /**
   * Searches a text index, ignoring case and accents. The best matches come first. No character has
   * a special meaning, and a string without a word matches nothing. A search cannot be combined
   * with values, bounds, conditions or an order.
   *
   * @param text at most 32 words and 1,000 characters
   */
  public IndexQuery search(String text, Match match) {
    return with(copy -> copy.text = TextQuery.of(text, match));
  }

  /** Sets an inclusive lower bound for the column after the equal ones. */
  public IndexQuery from(@Nullable Object value) {
    return with(copy -> copy.lower = new Bound(column(value), true));
  }

  /** Sets an exclusive lower bound for the column after the equal ones. */
  public IndexQuery above(@Nullable Object value) {
    return with(copy -> copy.lower = new Bound(column(value), false));
  }

  /** Sets an inclusive upper bound for the column after the equal ones. */
  public IndexQuery to(@Nullable Object value) {
    return with(copy -> copy.upper = new Bound(column(value), true));
  }

  /** Sets an exclusive upper bound for the column after the equal ones. */
  public IndexQuery below(@Nullable Object value) {
    return with(copy -> copy.upper = new Bound(column(value), false));
  }

  /** Reverses the order. The bounds keep their meaning. */
  public IndexQuery descending() {
    return with(copy -> copy.isDescending = true);
  }

  /** Sets the maximum number of hits in a page, from 1 to 1,000. */
  public IndexQuery limit(int limit) {
    if (limit < 1 || limit > MAX_LIMIT) {
      throw new IllegalArgumentException(
          "the limit of an index query must be from 1 to " + MAX_LIMIT + ", not " + limit);
    }
    return with(copy -> copy.limit = limit);
  }

  /** Continues after the page whose {@link IndexPage#next} this is, from this or another node. */
  public IndexQuery cursor(String cursor) {
    return with(copy -> copy.cursor = Position.parse(cursor));
  }

  /**
   * Restricts the query to ids that start with one of these prefixes; an empty list matches none.
   * The entries of other ids are still scanned, unless they are in other partitions.
   */
  public IndexQuery prefixes(List<String> prefixes) {
    return with(copy -> copy.prefixes = List.copyOf(prefixes));
  }

  /** Includes the state of each hit. */
  public IndexQuery withStates() {
    return with(copy -> copy.hasStates = true);
  }

  /**
   * Makes the query wait until the index includes every event that a session has seen.
   *
   * @param timeout null for ten seconds
   */
  public IndexQuery session(SessionToken token, @Nullable Duration timeout) {
    return with(copy -> {
      copy.session = token;
      copy.timeout = timeout;
    });
  }

  private static byte[] column(@Nullable Object value) {
    if (value == null) {
      return IndexKeys.tag(IndexKeys.NULL);
    }
    JsonNode json = value instanceof JsonNode node ? node : Json.validTree(value);
    if (json.isContainerNode()) {
      throw new IllegalArgumentException(
          "a value in an index query must be a string, a number, a boolean or null, not an "
              + (json.isArray() ? "array; query for one of its elements" : "object"));
    }
    return IndexKeys.column(json);
  }

  /**
   * Returns this query if an index with these {@linkplain IndexStatus#paths columns} can run it.
   */
  public IndexQuery checkedFor(List<String> paths) {
    range(paths);
    List<IndexCondition> conditions = new ArrayList<>(parts.conditions);
    if (listedColumns() > 0) {
      conditions.addAll(Bound.conditions(parts.lower, ">"));
      conditions.addAll(Bound.conditions(parts.upper, "<"));
    }
    IndexSelection selection =
        new IndexSelection(paths, parts.equalColumns, conditions, parts.sortBy, parts.isDescending);
    if (parts.cursor != null && isSorted() && !selection.canFollow(parts.cursor)) {
      throw new IllegalArgumentException(
          "the cursor is not that of this index; pass 'next' of the previous page unchanged");
    }
    return with(copy -> copy.selection = selection);
  }

  /**
   * Returns the range that has the matches, regardless of the cursor and the conditions.
   *
   * @param paths the columns of the index
   * @throws IllegalArgumentException if the query needs more columns
   */
  @InternalApi
  public KeyRange range(List<String> paths) {
    int listed = listedColumns();
    int needed = parts.equalColumns + listed + (parts.lower == null && parts.upper == null ? 0 : 1);
    if (parts.text != null || IndexColumn.areText(paths)) {
      checkSearch(paths, needed);
      return KeyRange.of(IndexKeys.tag(IndexKeys.TEXT), IndexKeys.tag(0xFF));
    }
    if (needed > paths.size()) {
      throw new IllegalArgumentException(
          ("the query needs %s columns, one for each equal value and one for a range, but index"
                  + " '%s' has only %s")
              .formatted(needed, index, paths));
    }
    byte[] equal = KeyColumns.asIndexed(parts.equal, paths, 0);
    Bound lower = listed > 0 ? null : asIndexed(parts.lower, paths);
    Bound upper = listed > 0 ? null : asIndexed(parts.upper, paths);
    byte[] low =
        upper == null ? IndexKeys.tag(IndexKeys.NULL) : IndexKeys.startOfType(upper.value());
    byte[] high = lower == null ? IndexKeys.tag(0xFF) : IndexKeys.endOfType(lower.value());
    if (lower != null) {
      low = lower.isInclusive() ? lower.value() : IndexKeys.after(lower.value());
    }
    if (upper != null) {
      high = upper.isInclusive() ? IndexKeys.after(upper.value()) : upper.value();
    }
    if (needed == parts.equalColumns && needed > 0) {
      low = new byte[0]; // the key may end with the equal columns
    }
    return KeyRange.of(IndexKeys.concat(equal, low), IndexKeys.concat(equal, high));
  }

  private @Nullable Bound asIndexed(@Nullable Bound bound, List<String> paths) {
    return bound == null
        ? null
        : new Bound(
            KeyColumns.asIndexed(bound.value(), paths, parts.equalColumns), bound.isInclusive());
  }

  private void checkSearch(List<String> paths, int conditions) {
    if (!IndexColumn.areText(paths)) {
      throw new IllegalArgumentException(
          "index '%s' cannot be searched, because it is not a text index; declare one with text(PATH)"
              .formatted(index));
    }
    if (parts.text == null || conditions > 0 || parts.isDescending || selects()) {
      throw new IllegalArgumentException(
          "index '%s' is a text index; query it with a search, and without values, bounds or an order"
              .formatted(index));
    }
    if (parts.cursor != null && !TextRank.isValid(parts.cursor)) {
      throw new IllegalArgumentException(
          "the cursor is not that of a search; pass 'next' of the previous page unchanged");
    }
    if (parts.cursor != null
        && parts.cursor.id().contains(EXTRA)
        && !parts.cursor.id().endsWith(mark())) {
      throw new IllegalArgumentException(
          "the cursor is that of another search, and would skip matches; start without a cursor when the search changes");
    }
  }

  /**
   * Returns the cursor after an entry. That of a search identifies it, since its order depends on
   * it.
   */
  @InternalApi
  public String cursorAfter(Position entry) {
    return new Position(entry.key(), entry.id() + mark()).cursor();
  }

  private String mark() {
    TextQuery text = parts.text;
    return text == null
        ? ""
        : EXTRA + Integer.toHexString(List.of(index, text.match().name(), text.words()).hashCode());
  }

  @InternalApi
  public String index() {
    return index;
  }

  @InternalApi
  public @Nullable TextQuery text() {
    return parts.text;
  }

  @InternalApi
  public @Nullable Position after() {
    return parts.cursor;
  }

  @InternalApi
  public boolean isDescending() {
    return parts.isDescending;
  }

  /** Returns whether the query has conditions or a sort column, which 0.7.0 does not know. */
  @InternalApi
  public boolean selects() {
    return !parts.conditions.isEmpty() || isSorted();
  }

  private boolean isSorted() {
    return !parts.sortBy.isEmpty();
  }

  /** Returns this query without {@link #sortBy} and its direction. */
  @InternalApi
  public IndexQuery unsorted() {
    return with(copy -> {
      copy.isDescending &= !isSorted();
      copy.sortBy = "";
    });
  }

  /** Returns the conditions and the order of a query that {@link #checkedFor} has returned. */
  @InternalApi
  public IndexSelection selection() {
    return Objects.requireNonNull(parts.selection, "the query has not been checked for its index");
  }

  @InternalApi
  public int maxHits() {
    return parts.limit;
  }

  @InternalApi
  public List<String> idPrefixes() {
    return parts.prefixes;
  }

  @InternalApi
  public boolean hasStates() {
    return parts.hasStates;
  }

  @InternalApi
  public @Nullable SessionToken token() {
    return parts.session;
  }

  @InternalApi
  public Duration timeout() {
    return Objects.requireNonNullElse(parts.timeout, DEFAULT_TIMEOUT);
  }

  /** Writes what {@link #writeTo} omits: the conditions and the sort column. */
  @InternalApi
  public void writeSelection(BinaryWriter out) {
    CONDITIONS.write(out, parts.conditions).writeString(parts.sortBy);
  }

  /** Adds what {@link #writeSelection} wrote. */
  @InternalApi
  public IndexQuery readSelection(BinaryReader in) {
    return with(copy -> {
      copy.conditions = CONDITIONS.read(in);
      copy.sortBy = in.readString();
    });
  }

  /** Writes the query for another worker, and returns {@code out}. */
  @InternalApi
  public BinaryWriter writeTo(BinaryWriter out) {
    // A search has no equal values and takes their place.
    TextQuery text = parts.text;
    out.writeString(index)
        .writeBytes(text == null ? parts.equal : text.encode())
        .writeVarint(parts.equalColumns);
    writeBound(out, parts.lower);
    writeBound(out, parts.upper);
    out.writeBoolean(parts.isDescending).writeVarint(parts.limit).writeBoolean(parts.hasStates);
    Position cursor = parts.cursor;
    out.writeString(cursor == null ? "" : cursor.cursor());
    List<String> prefixes = new ArrayList<>(parts.prefixes);
    prefixes.removeIf(it -> it.startsWith(EXTRA));
    if (text != null && !text.grouping().isEmpty()) {
      prefixes.add(EXTRA + text.grouping());
    }
    Wire.STRING.list().write(out, prefixes);
    SessionToken session = parts.session;
    out.writeBoolean(session != null);
    if (session != null) {
      out.writeString(session.text()).writeZigZag(timeout().toMillis());
    }
    return out;
  }

  private static void writeBound(BinaryWriter out, @Nullable Bound bound) {
    out.writeBoolean(bound != null);
    if (bound != null) {
      out.writeBytes(bound.value()).writeBoolean(bound.isInclusive());
    }
  }

  /** Reads what {@link #writeTo} wrote. */
  @InternalApi
  public static IndexQuery read(BinaryReader in) {
    String index = in.readString();
    Parts parts = new Parts();
    byte[] equal = in.readBytes();

    parts.equalColumns = in.readInt(Integer.MAX_VALUE);
    parts.lower = in.readBoolean() ? new Bound(in.readBytes(), in.readBoolean()) : null;
    parts.upper = in.readBoolean() ? new Bound(in.readBytes(), in.readBoolean()) : null;
    parts.isDescending = in.readBoolean();
    parts.limit = in.readInt(MAX_LIMIT);
    parts.hasStates = in.readBoolean();
    String cursor = in.readString();
    parts.cursor = cursor.isEmpty() ? null : Position.parse(cursor);
    parts.prefixes = Wire.STRING.list().read(in);
    if (equal.length > 0 && equal[0] == IndexKeys.TEXT) {
      String grouping =
          parts.prefixes.stream().filter(it -> it.startsWith(EXTRA)).findFirst().orElse(EXTRA);
      parts.prefixes = parts.prefixes.stream().filter(it -> !it.startsWith(EXTRA)).toList();
      parts.text = TextQuery.decode(equal, grouping.substring(1));
    } else {
      parts.equal = equal;
    }
    if (in.readBoolean()) {
      parts.session = SessionToken.parse(in.readString());
      parts.timeout = Duration.ofMillis(in.readZigZag());
    }
    return new IndexQuery(index, parts);
  }
}
