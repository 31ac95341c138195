package dev.converge.node.index.internal;

import dev.converge.node.config.internal.IndexColumn;
import dev.converge.node.index.internal.IndexCondition.Span;
import dev.converge.node.index.internal.KeyRange.Position;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The conditions and the order of a query, resolved for the columns of its index. It tells a scan
 * which entries match, and how many of the others it can skip. Immutable.
 */
public final class IndexSelection {
  /** The most entries that a sorted page reads in one partition, unless the index has its order. */
  static final int MAX_SORTED = 100_000;

  private static final byte[] NOTHING = new byte[0];

  private final List<String> paths;

  /** The allowed values of each column up to the last with a condition: span ends by starts. */
  private final List<NavigableMap<byte[], byte[]>> allowed = new ArrayList<>();

  /** The columns that must have one of a few values. */
  private final BitSet fixed = new BitSet();

  private final int sortColumn;
  private final boolean isDescending;
  private final Comparator<Position> order;

  /**
   * Resolves a query.
   *
   * @param equal the number of leading columns that its range fixes
   * @param sortBy empty for the order of the index
   * @throws IllegalArgumentException if the index lacks a column
   */
  public IndexSelection(
      List<String> paths,
      int equal,
      List<IndexCondition> conditions,
      String sortBy,
      boolean isDescending) {
    this.paths = paths;
    this.isDescending = isDescending;
    this.sortColumn = sortBy.isEmpty() ? 0 : numberOf(sortBy);
    fixed.set(0, equal);
    int next = equal;
    for (IndexCondition condition : conditions) {
      boolean isNext = condition.column().equals(IndexCondition.NEXT);
      int number = isNext ? next : numberOf(condition.column());
      restrict(number, condition.spans(paths, number));
      if (condition.operator().equals("=")) {
        fixed.set(number);
        next += isNext ? 1 : 0;
      }
    }
    Comparator<Position> ascending =
        sortColumn == 0
            ? Position.ORDER
            : Comparator.comparing(this::sortValue, IndexKeys.ORDER).thenComparing(Position.ORDER);
    this.order = isDescending ? ascending.reversed() : ascending;
  }

  private int numberOf(String column) {
    int number =
        paths.contains(column)
            ? paths.indexOf(column)
            : paths.stream().map(path -> IndexColumn.parse(path).path()).toList().indexOf(column);
    if (number < 0) {
      throw new IllegalArgumentException(
          "the index has no column '%s', only %s; name one of these, or add the column to the index"
              .formatted(column, paths));
    }
    return number;
  }

  private void restrict(int number, List<Span> spans) {
    while (allowed.size() <= number) {
      allowed.add(new TreeMap<>(IndexKeys.ORDER));
      allowed.getLast().put(Span.ALL.low(), Span.ALL.high());
    }
    NavigableMap<byte[], byte[]> both = new TreeMap<>(IndexKeys.ORDER);
    allowed
        .get(number)
        .forEach((low, high) ->
            spans.stream()
                .map(new Span(low, high)::and)
                .filter(span -> !span.isEmpty())
                .forEach(span -> both.put(span.low(), span.high())));
    allowed.set(number, both);
  }

  /** Returns the order of the results: by the sort column, and then as in the index. */
  public Comparator<Position> order() {
    return order;
  }

  boolean isDescending() {
    return isDescending;
  }

  /** Returns whether the results are the entries of a range, in their order. */
  boolean isPlain() {
    return allowed.isEmpty() && sortColumn == 0;
  }

  /** Returns whether a cursor has the columns that {@link #order} compares. */
  public boolean canFollow(Position cursor) {
    try {
      sortValue(cursor);
      return true;
    } catch (IndexOutOfBoundsException e) {
      return false;
    }
  }

  private byte[] sortValue(Position entry) {
    int start = KeyColumns.skip(entry.key(), 0, sortColumn);
    return Arrays.copyOfRange(entry.key(), start, KeyColumns.skip(entry.key(), start, 1));
  }

  boolean matches(byte[] key) {
    return nextPossible(key) == null;
  }

  /** Passes the matches of a range to a visitor in the index's order, until that returns false. */
  <E extends Exception> void visit(
      KeyRange range, FirstEntries.Source<E> source, Predicate<Position> visitor) throws E {
    for (KeyRange rest = range; !rest.isEmpty(); ) {
      List<Position> batch = source.scan(rest, FirstEntries.BATCH);
      if (!batch.stream().filter(entry -> matches(entry.key())).allMatch(visitor)
          || batch.size() < FirstEntries.BATCH) {
        return;
      }
      rest = following(rest, batch.getLast());
    }
  }

  /** Returns the part of a range that can have matches after an entry. */
  KeyRange following(KeyRange range, Position entry) {
    byte[] next = nextPossible(entry.key());
    return range.following(next == null ? entry : new Position(next, ""), isDescending);
  }

  /** Returns null if a key matches, and otherwise the point before which no later key does. */
  private byte @Nullable [] nextPossible(byte[] key) {
    int start = 0;
    for (NavigableMap<byte[], byte[]> spans : allowed) {
      int end = KeyColumns.skip(key, start, 1);
      byte[] value = Arrays.copyOfRange(key, start, end);
      Map.Entry<byte[], byte[]> span = spans.floorEntry(value);
      if (span == null || IndexKeys.ORDER.compare(value, span.getValue()) >= 0) {
        byte[] below = span == null ? NOTHING : span.getValue();
        byte[] above = Objects.requireNonNullElse(spans.higherKey(value), Span.ALL.high());
        return IndexKeys.concat(Arrays.copyOf(key, start), isDescending ? below : above);
      }
      start = end;
    }
    return null;
  }

  /**
   * Returns the columns before the sort column. The entries that share them form a <em>run</em>,
   * which the index has in the order of the results.
   */
  private byte[] runOf(Position entry) {
    return Arrays.copyOf(entry.key(), KeyColumns.skip(entry.key(), 0, sortColumn));
  }

  /** Returns the part of a range that follows the run of an entry. */
  KeyRange afterRun(KeyRange range, Position entry) {
    byte[] run = runOf(entry);
    return range.following(
        new Position(isDescending ? run : IndexKeys.after(run), ""), isDescending);
  }

  /** Returns a range without those entries of an entry's run that precede a cursor. */
  KeyRange resumed(KeyRange range, Position entry, Position cursor) {
    byte[] run = runOf(entry);
    int side = IndexKeys.ORDER.compare(run, runOf(cursor));
    if (side == 0) {
      return range.following(cursor, isDescending);
    }
    // Ties with the cursor's value are ordered by their runs.
    byte[] ties = IndexKeys.concat(run, sortValue(cursor));
    return range.following(new Position(side < 0 ? IndexKeys.after(ties) : ties, ""), isDescending);
  }

  /** Returns whether the index has all results in one run, so that a cursor is a place in it. */
  boolean isOneRun() {
    return sortColumn == 0;
  }

  /**
   * Fails if a page has read too many entries because the index does not have its order.
   *
   * @throws IllegalArgumentException naming an index that has
   */
  void checkRead(long entries, IndexDefinition index) {
    if (entries <= MAX_SORTED || fixed.nextClearBit(0) >= sortColumn) {
      return;
    }
    List<String> better =
        IntStream.range(0, paths.size())
            .boxed()
            .sorted(Comparator.comparingInt(it -> fixed.get(it) ? 0 : it == sortColumn ? 1 : 2))
            .map(paths::get)
            .toList();
    throw new IllegalArgumentException(
        String.format(
            Locale.ROOT,
            "sorting index '%s' by %s would read more than %,d entries; narrow the conditions, or"
                + " use an index that has this order: converge.indexes.%s.by-%s = %s",
            index.name(),
            paths.get(sortColumn),
            MAX_SORTED,
            index.type().name(),
            IndexColumn.parse(paths.get(sortColumn)).steps().getLast(),
            better));
  }
}
