package dev.converge.node.cli.transfer;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cell of a CSV header: {@code name}, {@code name:type} or {@code "JSON string":type}. In a
 * column with a type, a leading apostrophe is the spreadsheet's escape and not part of the value.
 *
 * @param position from 0
 * @param isQuoted whether the name is a JSON string. It is then exact, and never the id column
 */
record Heading(int position, String name, @Nullable CellType type, boolean isQuoted) {
  private static final Pattern TYPED = Pattern.compile("(?is)(.+):(text|number|boolean|json)");

  static Heading parse(int position, String cell) {
    Matcher typed = TYPED.matcher(cell);
    if (!typed.matches()) {
      return new Heading(position, Cells.text(cell), null, false);
    }
    String name = typed.group(1);
    CellType type = CellType.valueOf(typed.group(2).toUpperCase(Locale.ROOT));
    if (name.startsWith("\"")) {
      try {
        return new Heading(position, ExactJson.parse(name).asText(), type, true);
      } catch (InvalidRowException e) {
        // The quote is part of an ordinary name.
      }
    }
    return new Heading(position, Cells.text(Cells.strip(name)), type, false);
  }

  boolean isUnnamed() {
    return name.isEmpty() && !isQuoted;
  }

  /** Returns whether an option's value denotes this column. */
  boolean isDenotedBy(String option) {
    return option.equals("#" + (position + 1))
        || (isQuoted ? name.equals(option) : !isUnnamed() && Cells.isSameName(name, option));
  }

  /** Returns whether this may be the id column. */
  boolean mayBeId(String option) {
    return !isQuoted && isDenotedBy(option);
  }
}
