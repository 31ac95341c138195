package dev.converge.node.config.internal;

import java.util.List;
import java.util.Locale;

/**
 * A column of an index, which the configuration writes as {@code PATH}, {@code lower(PATH)} or
 * {@code text(PATH)}.
 */
public record IndexColumn(Kind kind, String path) {
  /** What the index holds of the column's values. */
  public enum Kind {
    /** The values themselves. */
    VALUE,
    /** The values, with strings in lower case. */
    LOWER,
    /** The words of the values. */
    TEXT
  }

  public static IndexColumn parse(String column) {
    for (Kind kind : List.of(Kind.LOWER, Kind.TEXT)) {
      String start = kind.name().toLowerCase(Locale.ROOT) + "(";
      if (column.startsWith(start) && column.endsWith(")")) {
        return new IndexColumn(kind, column.substring(start.length(), column.length() - 1));
      }
    }
    return new IndexColumn(Kind.VALUE, column);
  }

  /** Returns whether these are the columns of a text index, which has no others. */
  public static boolean areText(List<String> columns) {
    return columns.stream().anyMatch(column -> parse(column).kind == Kind.TEXT);
  }

  public List<String> steps() {
    return List.of(path.split("\\."));
  }
}
