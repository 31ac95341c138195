package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.node.json.Json;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A column of a CSV export. It sees all its values first, and then writes them so that they import
 * exactly, and a spreadsheet neither evaluates nor converts a string.
 */
final class ExportColumn {
  /** Words that a spreadsheet takes for a boolean or a date. */
  private static final Pattern SPECIAL_WORD =
      Pattern.compile(
          "(?is)true|false|wahr|falsch|vrai|faux"
              + "|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)"
              + "(?:uary|ruary|ch|il|e|y|ust|t|tember|ober|ember)?[ ./-]*\\d.*");

  private static final Pattern ID_HEADING = Pattern.compile("(?is)id(?::.*)?");

  /** Without dots, by which an import nests fields. */
  private static final Pattern PLAIN_NAME = Pattern.compile("[\\p{L}\\p{N}_ -]+");

  private static final Pattern LIKE_THOUSANDS = Pattern.compile("-?[1-9]\\d{0,2}\\.\\d{3}");

  /** Spreadsheets round numbers with more digits. */
  static final int EXACT_DIGITS = 15;

  private @Nullable CellType type;
  private boolean hasEscapes;

  void add(JsonNode value) {
    CellType own = CellType.JSON;
    if (value.isNumber()) {
      own = CellType.NUMBER;
    } else if (value.isBoolean()) {
      own = CellType.BOOLEAN;
    } else if (value.isTextual() && survivesImport(value.asText())) {
      own = CellType.TEXT;
      hasEscapes |= needsEscape(value.asText());
    }
    type = type == null || type == own ? own : CellType.JSON;
  }

  /** Returns the heading of the id column. */
  String idHeading() {
    return isPlain() ? "id" : "id:" + finalType().suffix();
  }

  /** Returns the heading of a field's column. */
  String heading(String name) {
    if (needsEscape(name) || !survivesImport(name) || !PLAIN_NAME.matcher(name).matches()) {
      return ExactJson.show(TextNode.valueOf(name)) + ":" + finalType().suffix();
    }
    return isPlain() ? name : name + ":" + finalType().suffix();
  }

  String cell(JsonNode value) {
    return switch (finalType()) {
      case TEXT, TIMESTAMP, DATE ->
          needsEscape(value.asText()) ? "'" + value.asText() : value.asText();
      case BOOLEAN -> value.asText();
      case NUMBER -> number(value);
      case JSON ->
          (value.isContainerNode() || value.isTextual() ? "" : "'") + ExactJson.show(value);
    };
  }

  private static String number(JsonNode value) {
    String text = ExactJson.show(value);
    if (value.decimalValue().precision() > EXACT_DIGITS || text.contains("E")) {
      return "'" + text;
    }
    // An exponent shows that the point does not separate thousands, and keeps the scale.
    return LIKE_THOUSANDS.matcher(text).matches() ? text + "E0" : text;
  }

  private CellType finalType() {
    return type == null ? CellType.TEXT : type;
  }

  private boolean isPlain() {
    return finalType() == CellType.TEXT && !hasEscapes;
  }

  private static boolean survivesImport(String text) {
    return Cells.text(Cells.strip(text)).equals(text)
        && Json.isWellFormed(text)
        && text.chars().allMatch(c -> c >= ' ' || c == '\n');
  }

  private static boolean needsEscape(String text) {
    return text.isEmpty()
        || isConvertible(text)
        || ID_HEADING.matcher(text).matches()
        || Cells.TOTAL.matcher(text).matches();
  }

  /** Formulas, numbers, dates and times all start with something other than a letter. */
  static boolean isConvertible(String text) {
    return !text.isEmpty()
        && (!Character.isLetter(text.codePointAt(0)) || SPECIAL_WORD.matcher(text).matches());
  }
}
