package dev.converge.node.cli.transfer.format;

import java.text.Normalizer;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.TextStyle;
import java.time.temporal.Temporal;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The order of day, month and year in a date such as {@code 01/02/2027}. Pure. */
public enum DateOrder {
  DMY,
  MDY,
  YMD;

  private static final String PART = "(\\d{1,4}|\\p{L}{3,10})(?:st|nd|rd|th)?";
  private static final String GAP = "([-/.,]? ?)(?<=[-/., ])";
  private static final Pattern DATE =
      Pattern.compile(
          "(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?"
              + ("(?:" + PART + GAP + PART + GAP + PART + "\\.?|(\\d{4})(\\d\\d)(\\d\\d))")
              + "(?:(?:t|,? )(?<h>\\d\\d?):(?<m>\\d\\d)(?::(?<s>\\d\\d)(?:[.,](?<f>\\d{1,9}))?)?"
              + "(?: ?(?<half>[ap])\\.?m\\.?)?"
              + " ?(?<zone>z|utc|gmt|[+-]\\d\\d(?::?\\d\\d)?)?)?");
  private static final Pattern SHORT_YEAR =
      Pattern.compile("(?:\\d\\d?|\\p{L}+)[-/., ]+(?:\\d\\d?|\\p{L}+)[-/., ]+\\d\\d(?!\\d).*");

  /** Returns whether the year of a date has two digits, and is taken to be from 1950 to 2049. */
  public static boolean hasShortYear(String cell) {
    return SHORT_YEAR.matcher(cell).matches();
  }

  /**
   * Returns a {@link LocalDate}, {@link LocalDateTime} or {@link OffsetDateTime}, or null if the
   * cell is no date in this order. A leading year of four digits or a month's name fits any order.
   */
  public @Nullable Temporal parse(String cell) {
    if (cell.length() > 80) {
      return null;
    }
    String plain = Normalizer.normalize(cell, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT);
    Matcher parts = DATE.matcher(plain.replaceAll("\\s+", " "));
    try {
      LocalDate date = parts.matches() ? date(parts) : null;
      if (date == null || parts.group("h") == null) {
        return date;
      }
      LocalDateTime local = date.atTime(time(parts));
      String zone = parts.group("zone");
      if (zone == null) {
        return local;
      }
      return local.atOffset(zone.matches("\\w+") ? ZoneOffset.UTC : ZoneOffset.of(zone));
    } catch (DateTimeException | NumberFormatException e) {
      return null;
    }
  }

  private @Nullable LocalDate date(Matcher parts) {
    if (parts.group(1) == null) {
      return date(parts.group(6), parts.group(7), parts.group(8));
    }
    String first = parts.group(1);
    String second = parts.group(3);
    String third = parts.group(5);
    if (isName(first)) {
      return date(third, first, second);
    } else if (first.length() == 4) {
      return date(first, second, third);
    } else if (isName(second)) {
      return date(third, second, first);
    }
    return switch (this) {
      case DMY -> date(third, second, first);
      case MDY -> date(third, first, second);
      // Nobody writes a short year first with dots, but most of Europe writes it last.
      case YMD ->
          third.length() > 2 || parts.group(2).startsWith(".") ? null : date(first, second, third);
    };
  }

  private static @Nullable LocalDate date(String year, String month, String day) {
    if (year.length() % 2 != 0) {
      return null;
    }
    int number = Integer.parseInt(year);
    return LocalDate.of(
        year.length() == 4 ? number : number + (number < 50 ? 2000 : 1900),
        isName(month) ? MonthNames.ALL.getOrDefault(month, 0) : Integer.parseInt(month),
        Integer.parseInt(day));
  }

  private static boolean isName(String part) {
    return Character.isLetter(part.charAt(0));
  }

  private static LocalTime time(Matcher parts) {
    int hour = Integer.parseInt(parts.group("h"));
    String half = parts.group("half");
    if (half != null && hour > 12) {
      throw new DateTimeException("not an hour of a 12-hour clock");
    }
    String second = parts.group("s");
    String fraction = parts.group("f");
    return LocalTime.of(
        half == null ? hour : hour % 12 + (half.equals("p") ? 12 : 0),
        Integer.parseInt(parts.group("m")),
        second == null ? 0 : Integer.parseInt(second),
        fraction == null ? 0 : Integer.parseInt((fraction + "00000000").substring(0, 9)));
  }

  /** Loads the names only if a file has one. These languages agree on the names that they share. */
  private static final class MonthNames {
    static final Map<String, Integer> ALL = load();

    private static Map<String, Integer> load() {
      Map<String, Integer> names = new HashMap<>(Map.of("mär", 3, "mrz", 3));
      for (String language : "en de fr es it nl pt".split(" ", -1)) {
        for (Month month : Month.values()) {
          for (TextStyle style : new TextStyle[] {TextStyle.FULL, TextStyle.SHORT}) {
            String name = month.getDisplayName(style, Locale.forLanguageTag(language));
            names.put(name.toLowerCase(Locale.ROOT).replace(".", ""), month.getValue());
          }
        }
      }
      return Map.copyOf(names);
    }
  }
}
