package dev.converge.node.index.internal;

import dev.converge.node.index.IndexGroups;
import dev.converge.node.index.IndexGroups.Group;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.KeyRange.Position;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The aggregates of one page of groups, collected from keys and partial results in any order. It
 * holds the groups of the page and one more. Single-threaded.
 */
final class Totals {
  /** Adding 1e999999999 to 1 would take minutes. The HTTP API accepts only half as many digits. */
  private static final int MAX_SCALE = 2_000;

  private static final byte[] NULL = IndexKeys.tag(IndexKeys.NULL);

  /** A cursor needs an id, which a group does not have. */
  private static final String NO_ID = "-";

  private final int columns;
  private final int groupBy;
  private final int limit;
  private final IndexQuery query;
  private final NavigableMap<byte[], Total> groups = new TreeMap<>(IndexKeys.ORDER);
  private long unreadable;

  /**
   * Some values of one group; see {@link Group}. The key and the extremes are encoded columns.
   *
   * <p>Its components define a message format between workers.
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Total(
      byte[] key,
      long count,
      long missing,
      long nonNumeric,
      BigDecimal sum,
      byte[] min,
      byte[] max) {

    static Total of(byte[] key, byte[] value, long times) {
      if (value[0] == IndexKeys.NULL) {
        return new Total(key, times, times, 0, BigDecimal.ZERO, NULL, NULL);
      }
      BigDecimal number = KeyColumns.isNumber(value) ? KeyColumns.number(value) : null;
      return number == null || Math.abs((long) number.scale()) > MAX_SCALE
          ? new Total(key, times, 0, times, BigDecimal.ZERO, value, value)
          : new Total(key, times, 0, 0, number.multiply(BigDecimal.valueOf(times)), value, value);
    }

    Total plus(Total other) {
      boolean isLower =
          min[0] == IndexKeys.NULL
              || (other.min[0] != IndexKeys.NULL && IndexKeys.ORDER.compare(other.min, min) < 0);
      return new Total(
          key,
          count + other.count,
          missing + other.missing,
          nonNumeric + other.nonNumeric,
          sum.add(other.sum),
          isLower ? other.min : min,
          IndexKeys.ORDER.compare(other.max, max) > 0 ? other.max : max);
    }

    Group group() {
      return new Group(
          KeyColumns.values(key),
          count,
          missing,
          nonNumeric,
          KeyColumns.plain(sum),
          KeyColumns.value(min),
          KeyColumns.value(max));
    }
  }

  /**
   * The result of one partition.
   *
   * <p>Its components define a message format between workers.
   */
  record Part(List<Total> groups, long unreadable) {}

  /**
   * Starts an empty page.
   *
   * @throws IllegalArgumentException if the index cannot be grouped by that many columns
   */
  Totals(IndexDefinition index, IndexQuery query, int groupBy) {
    this.columns = index.paths().size();
    this.groupBy = groupBy;
    this.limit = query.maxHits();
    this.query = query;
    if (index.isText() || query.isDescending()) {
      throw new IllegalArgumentException(
          "aggregates need an index of values, not of text, and have no descending order");
    }
    if (groupBy < 0 || groupBy > columns) {
      throw new IllegalArgumentException(
          "index '%s' can be grouped by 0 to %s leading columns, not by %s"
              .formatted(index.name(), columns, groupBy));
    }
  }

  /** Returns the part of a range that follows the last group of the query's previous page. */
  static KeyRange remaining(IndexQuery query, KeyRange range) {
    Position cursor = query.after();
    return cursor == null
        ? range
        : range.following(new Position(IndexKeys.after(cursor.key()), ""), false);
  }

  /**
   * Adds the last column of a key, or that of a {@linkplain IndexKeys#REPEATS marker of repeats},
   * if it meets the query's conditions.
   *
   * @return false if its group, and so every later one, is beyond the page
   */
  boolean add(byte[] entry) {
    boolean isRepeat = IndexKeys.isRepeat(entry);
    byte[] key = isRepeat ? IndexKeys.repeatedKey(entry) : entry;
    if (query.selects() && !query.selection().matches(key)) {
      return true;
    }
    byte[] group = Arrays.copyOf(key, KeyColumns.skip(key, 0, groupBy));
    byte[] value = Arrays.copyOfRange(key, KeyColumns.skip(key, 0, columns - 1), key.length);
    return add(Total.of(group, value, isRepeat ? IndexKeys.repeats(entry) : 1));
  }

  private boolean add(Total total) {
    groups.merge(total.key(), total, Total::plus);
    if (groups.size() > limit + 1) {
      groups.pollLastEntry();
    }
    return groups.size() <= limit || IndexKeys.ORDER.compare(total.key(), groups.lastKey()) < 0;
  }

  void add(Part part) {
    part.groups().forEach(this::add);
    addUnreadable(part.unreadable());
  }

  void addUnreadable(long entities) {
    unreadable += entities;
  }

  Part part() {
    return new Part(List.copyOf(groups.values()), unreadable);
  }

  IndexGroups page() {
    if (groupBy == 0) {
      add(Total.of(new byte[0], NULL, 0)); // as in SQL, the total of nothing is one row
    }
    List<Map.Entry<byte[], Total>> page = groups.entrySet().stream().limit(limit).toList();
    Optional<String> next =
        groups.size() > limit
            ? Optional.of(new Position(page.get(limit - 1).getKey(), NO_ID).cursor())
            : Optional.empty();
    return new IndexGroups(
        page.stream().map(group -> group.getValue().group()).toList(), next, unreadable);
  }
}
