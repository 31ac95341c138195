package dev.converge.node.cli.transfer.format;

import dev.converge.node.cli.transfer.format.SheetCell.Kind;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a cell's format says about its number. A workbook stores dates, times and postal codes as
 * numbers, and only the format tells them apart. Pure.
 *
 * @param patterns for a code, its sections; none if it is formatted as text
 */
record NumberFormat(Meaning meaning, List<CodePattern> patterns) {
  static final NumberFormat GENERAL = new NumberFormat(Meaning.NUMBER, List.of());

  /** Spreadsheets calculate in binary, and hide the error by showing this many digits. */
  private static final MathContext SHOWN = new MathContext(15);

  private static final long DAY_MILLIS = 86_400_000;
  private static final Pattern INTEGER = Pattern.compile("-?\\d+");
  private static final Pattern ELAPSED = Pattern.compile("\\[(h+|m+|s+)]");
  private static final Pattern LITERAL = Pattern.compile("\"[^\"]*\"|[\\\\_*].");
  private static final Pattern NO_DATE_PART =
      Pattern.compile("\\[[^]]*]|general|standard|am/pm|a/p");

  enum Meaning {
    NUMBER,
    CODE,
    DATE,
    DATE_TIME,
    TIME,
    DURATION
  }

  /** Returns a format that workbooks use without defining it (ECMA-376, part 1, 18.8.30). */
  static NumberFormat builtIn(int id) {
    return of(
        switch (id) {
          case 14, 15, 16, 17, 27, 28, 29, 30, 31, 34, 35, 36 -> "d";
          case 50, 51, 52, 53, 54, 55, 56, 57, 58, 71, 72, 73, 74, 81 -> "d";
          case 18, 19, 20, 21, 32, 33, 45, 47, 75, 76, 78, 80 -> "h";
          case 22, 77 -> "d h";
          case 46, 79 -> "[h]";
          case 49 -> "@";
          default -> "";
        });
  }

  static NumberFormat of(String code) {
    String symbols = LITERAL.matcher(code).replaceAll("").toLowerCase(Locale.ROOT);
    String parts = NO_DATE_PART.matcher(symbols).replaceAll("");
    boolean hasTime = parts.contains("h") || parts.contains("s");
    if (ELAPSED.matcher(symbols).find()) {
      return new NumberFormat(Meaning.DURATION, List.of());
    }
    // An unquoted unit, as in "0 days", is not a date.
    if (!parts.replaceAll("s[.,]0+", "s").matches(".*[0#?].*")) {
      if (parts.contains("y") || parts.contains("d") || (parts.contains("m") && !hasTime)) {
        return new NumberFormat(hasTime ? Meaning.DATE_TIME : Meaning.DATE, List.of());
      } else if (hasTime) {
        return new NumberFormat(Meaning.TIME, List.of());
      }
    }
    List<CodePattern> patterns = CodePattern.of(code);
    boolean isText = code.replaceAll("\\[[^]]*]|;@$", "").equals("@");
    return isText || !patterns.isEmpty() ? new NumberFormat(Meaning.CODE, patterns) : GENERAL;
  }

  /**
   * Returns the value of a numeric cell.
   *
   * @param is1904 whether dates count from 1904, as on early Macs, and not from 1900
   */
  SheetCell cell(String stored, boolean is1904) {
    BigDecimal number = parse(stored);
    if (number == null) {
      return new SheetCell(Kind.ERROR, "an invalid number");
    }
    BigDecimal shown =
        (INTEGER.matcher(stored).matches() ? number : number.round(SHOWN)).stripTrailingZeros();
    String text = Math.abs(shown.scale()) < 40 ? shown.toPlainString() : shown.toString();
    boolean isLong = shown.precision() - shown.scale() > SHOWN.getPrecision();
    if (meaning == Meaning.NUMBER || (meaning == Meaning.CODE && isLong)) {
      return new SheetCell(isLong ? Kind.LONG_NUMBER : Kind.NUMBER, text);
    }
    if (meaning == Meaning.CODE) {
      boolean isCode = shown.signum() >= 0 && shown.scale() <= 0;
      return new SheetCell(
          isCode || patterns.isEmpty() ? Kind.TEXT : Kind.NUMBER, isCode ? padded(text) : text);
    }
    return moment(number.doubleValue(), text, is1904);
  }

  private static @Nullable BigDecimal parse(String stored) {
    try {
      BigDecimal number = stored.length() > 400 ? null : new BigDecimal(stored);
      return number == null || Math.abs((long) number.scale()) > 400 ? null : number;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private String padded(String number) {
    return patterns.stream()
        .filter(it -> it.condition().test(Double.parseDouble(number)))
        .findFirst()
        .map(it -> it.show(number))
        .orElse(number);
  }

  private SheetCell moment(double days, String text, boolean is1904) {
    SheetCell invalid =
        new SheetCell(Kind.ERROR, text + ", which is formatted as a date but is none");
    if (Math.abs(days) >= 2_958_466) { // the year 10000
      return invalid;
    }
    long millis = Math.round(days * DAY_MILLIS);
    // A day or more in a time format is a sum of times, unless it is large enough to be a date.
    if (meaning == Meaning.DURATION || (meaning == Meaning.TIME && days < 366)) {
      Duration time = Duration.ofMillis(Math.abs(millis));
      String clock =
          String.format(
              Locale.ROOT,
              "%s%02d:%02d:%02d.%03d",
              millis < 0 ? "-" : "",
              time.toHours(),
              time.toMinutesPart(),
              time.toSecondsPart(),
              time.toMillisPart());
      return new SheetCell(Kind.TEXT, clock.replace(".000", ""));
    }
    // The 1900 system has a day 0, and a 29 February 1900, neither of which existed.
    long day = Math.floorDiv(millis, DAY_MILLIS);
    if (!is1904 && (day == 0 || day == 60)) {
      return invalid;
    }
    LocalDate start =
        is1904 ? LocalDate.of(1904, 1, 1) : LocalDate.of(1899, 12, day > 0 && day < 60 ? 31 : 30);
    LocalDateTime time = start.atStartOfDay().plus(Duration.ofMillis(millis));
    boolean isDay = meaning == Meaning.DATE && millis % DAY_MILLIS == 0;
    return new SheetCell(
        Kind.DATE,
        time.format(
            isDay ? DateTimeFormatter.ISO_LOCAL_DATE : DateTimeFormatter.ISO_LOCAL_DATE_TIME));
  }
}
