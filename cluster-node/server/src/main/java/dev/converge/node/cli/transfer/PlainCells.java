package dev.converge.node.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.transfer.format.DecimalMark;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes values so that a spreadsheet opens amounts as numbers, dates as dates, and all other
 * strings unchanged. Pure.
 *
 * @param decimal the decimal mark of the spreadsheet's locale
 * @param zone in which times with an offset are shown, because a spreadsheet has no zones
 */
public record PlainCells(DecimalMark decimal, ZoneId zone) {
  private static final Pattern DATE =
      Pattern.compile(
          "(?:19|[2-9]\\d)\\d\\d-\\d\\d-\\d\\d(T\\d\\d:\\d\\d(?::[\\d.]+)?([Z+-].*)?)?");

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  /** What a formula can return without escapes. Excel limits its strings to 255 characters. */
  private static final Pattern QUOTABLE =
      Pattern.compile("[\\p{L}\\p{N}\\p{Sc} +\\-./:,()%#]{1,255}");

  private static final Pattern FORMULA = Pattern.compile("(?s)[\\s\\p{Z}\\p{C}]*[=+\\-@＝＋－＠].*");

  /** Spreadsheets with a decimal comma expect semicolons. */
  char delimiter() {
    return decimal == DecimalMark.COMMA ? ';' : ',';
  }

  String of(JsonNode value) {
    if (value.isNumber()) {
      return number(value);
    }
    if (value.isTextual()) {
      return dateOrText(value.textValue());
    }
    if (value.isArray() && value.valueStream().noneMatch(JsonNode::isContainerNode)) {
      return value.size() == 1
          ? of(value.get(0))
          : text(value.valueStream().map(JsonNode::asText).collect(Collectors.joining(", ")));
    }
    return value.isNull() || value.isMissingNode() ? "" : ExactJson.show(value);
  }

  private String number(JsonNode value) {
    BigDecimal number = value.decimalValue();
    if (Math.abs((long) number.scale()) > 100) {
      return text(number.toString());
    }
    String digits = number.toPlainString().replace('.', decimal == DecimalMark.COMMA ? ',' : '.');
    // A long integer is rather an order number than an amount, and must not be rounded.
    return number.scale() <= 0 && number.precision() > ExportColumn.EXACT_DIGITS
        ? text(digits)
        : digits;
  }

  private String dateOrText(String string) {
    Matcher date = DATE.matcher(string);
    if (!date.matches()) {
      return text(string);
    }
    try {
      if (date.group(1) == null) {
        return LocalDate.parse(string).toString();
      }
      return TIME.format(
          date.group(2) == null
              ? LocalDateTime.parse(string)
              : ZonedDateTime.parse(string).withZoneSameInstant(zone));
    } catch (DateTimeParseException e) {
      return text(string);
    }
  }

  /**
   * Returns a string that stays one. Quotes do not keep a spreadsheet from converting {@code 007},
   * but a formula that returns it does. What looks like a formula itself gets an apostrophe.
   */
  static String text(String string) {
    // Half a character has no encoding.
    String text = new String(string.getBytes(UTF_8), UTF_8);
    boolean isFormula = FORMULA.matcher(text).matches();
    boolean mayConvert = ExportColumn.isConvertible(text);
    if ((isFormula || mayConvert) && QUOTABLE.matcher(text).matches()) {
      return "=\"" + text + "\"";
    }
    return isFormula ? "'" + text : text;
  }
}
