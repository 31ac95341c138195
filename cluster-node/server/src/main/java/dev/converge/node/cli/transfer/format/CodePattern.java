package dev.converge.node.cli.transfer.format;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.DoublePredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One section of a number format that shows an integer as a code, such as {@code "INV-"0000}. Pure.
 *
 * @param template the literal characters, with {@link #ZERO} and {@link #OPTIONAL} for the digits
 */
record CodePattern(DoublePredicate condition, String template) {
  private static final char ZERO = '\0';
  private static final char OPTIONAL = '\1';

  /** One instance, so that sections without a condition are equal if their templates are. */
  @SuppressWarnings("UnnecessaryLambda")
  private static final DoublePredicate ALWAYS = _ -> true;

  private static final Pattern TOKEN =
      Pattern.compile(
          "(?s)\"([^\"]*)\"|\\\\(.)|\\[([<>=]+)(-?\\d+(?:\\.\\d+)?)]|\\[\\$([^]-]*)[^]]*]|\\[[^]]*]|[_*].|(.)");

  /** Leading zeros, a hyphen between digits, or a prefix that ends with one. */
  private static final Pattern CODE = Pattern.compile("^[^\0\1]*\0.*[\0\1]|[\\p{L}\0\1]-[\0\1]");

  /** A currency, or a unit after a space. */
  private static final Pattern AMOUNT = Pattern.compile("\\p{Sc}|[\0\1] +\\p{L}[^\0\1]*$");

  /** Returns the sections for positive numbers; none if the format shows an amount. */
  static List<CodePattern> of(String format) {
    List<CodePattern> sections = new ArrayList<>();
    StringBuilder template = new StringBuilder();
    DoublePredicate condition = null;
    for (Matcher token = TOKEN.matcher(format + ";"); token.find(); ) {
      String symbol = token.group(6);
      if (token.group(3) != null) {
        String operator = token.group(3);
        double bound = Double.parseDouble(token.group(4));
        condition = value -> operator.contains(value < bound ? "<" : value > bound ? ">" : "=");
      } else if (symbol == null) {
        Stream.of(token.group(1), token.group(2), token.group(5))
            .filter(Objects::nonNull)
            .forEach(template::append);
      } else if (".,%?Ee@".contains(symbol)) {
        return List.of();
      } else if (!symbol.equals(";")) {
        template.append(symbol.replace('0', ZERO).replace('#', OPTIONAL));
      } else {
        sections.add(new CodePattern(condition == null ? ALWAYS : condition, template.toString()));
        if (condition == null) {
          break;
        }
        condition = null;
        template.setLength(0);
      }
    }
    return sections.stream()
            .anyMatch(it -> CODE.matcher(it.template).find() && !AMOUNT.matcher(it.template).find())
        ? sections
        : List.of();
  }

  /** Fills in the digits from the right. */
  String show(String digits) {
    StringBuilder text = new StringBuilder(template);
    int rest = digits.length();
    int first = 0;
    for (int i = text.length() - 1; i >= 0; i--) {
      char c = text.charAt(i);
      if (c == ZERO || c == OPTIONAL) {
        text.replace(
            i, i + 1, rest > 0 ? String.valueOf(digits.charAt(--rest)) : c == ZERO ? "0" : "");
        first = i;
      }
    }
    return text.insert(first, digits, 0, rest).toString();
  }
}
