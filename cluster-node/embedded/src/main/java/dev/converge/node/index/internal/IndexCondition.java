package dev.converge.node.index.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * A condition on one column of an index. Its components define a message format between workers.
 *
 * @param column its path, or {@link #NEXT}
 * @param operator one of {@link #OPERATORS}
 * @param values encoded; alternatives for {@code =} and {@code !=}, otherwise one
 */
public record IndexCondition(String column, String operator, List<byte[]> values) {
  /** Stands for the first column that the query has not given a value yet. */
  public static final String NEXT = "";

  public static final List<String> OPERATORS = List.of("=", "!=", "<", "<=", ">", ">=");

  private static final byte[] END = IndexKeys.tag(0xFF);

  /** The encoded values from {@code low} up to, but not including, {@code high}. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Span(byte[] low, byte[] high) {
    static final Span ALL = new Span(IndexKeys.tag(IndexKeys.NULL), END);

    Span and(Span other) {
      return new Span(
          IndexKeys.ORDER.compare(low, other.low) > 0 ? low : other.low,
          IndexKeys.ORDER.compare(high, other.high) < 0 ? high : other.high);
    }

    boolean isEmpty() {
      return IndexKeys.ORDER.compare(low, high) >= 0;
    }
  }

  /** Checks the operator and the number of values. */
  public IndexCondition {
    if (!OPERATORS.contains(operator)) {
      throw new IllegalArgumentException(
          "the operator of a condition must be one of %s, not '%s'".formatted(OPERATORS, operator));
    }
    if (values.size() != 1 && !operator.equals("=") && !operator.equals("!=")) {
      throw new IllegalArgumentException(
          "the operator %s takes one value; only = and != take a list".formatted(operator));
    }
  }

  /** Returns the values that meet it in a column of an index, in their order. */
  List<Span> spans(List<String> paths, int number) {
    List<byte[]> sorted =
        values.stream()
            .map(value -> KeyColumns.asIndexed(value, paths, number))
            .sorted(IndexKeys.ORDER)
            .toList();
    if (operator.equals("=")) {
      return sorted.stream().map(value -> new Span(value, IndexKeys.after(value))).toList();
    }
    if (operator.equals("!=")) {
      List<Span> gaps = new ArrayList<>();
      byte[] low = Span.ALL.low();
      for (byte[] value : sorted) {
        gaps.add(new Span(low, value));
        low = IndexKeys.after(value);
      }
      gaps.add(new Span(low, END));
      return List.copyOf(gaps);
    }
    byte[] bound = sorted.getFirst();
    byte[] edge = operator.equals("<=") || operator.equals(">") ? IndexKeys.after(bound) : bound;
    return List.of(
        operator.startsWith("<")
            ? new Span(IndexKeys.startOfType(bound), edge)
            : new Span(edge, IndexKeys.endOfType(bound)));
  }
}
