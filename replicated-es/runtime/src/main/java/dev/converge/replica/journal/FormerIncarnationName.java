package dev.converge.replica.journal;

import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Recognizes the directories and schemas of former incarnations by their number. */
public final class FormerIncarnationName {
  /** A number with at most as many digits as the largest incarnation. */
  private static final Pattern DIGITS = Pattern.compile("\\d{1,19}");

  private FormerIncarnationName() {}

  /** Returns the incarnation number in a name or a suffix; empty if it is not a valid one. */
  public static OptionalLong incarnation(String name) {
    if (!DIGITS.matcher(name).matches()) {
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(Long.parseLong(name));
    } catch (NumberFormatException e) {
      return OptionalLong.empty(); // 19 digits can be too many
    }
  }
}
