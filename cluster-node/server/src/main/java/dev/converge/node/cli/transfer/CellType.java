package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.node.cli.transfer.format.DecimalMark;
import java.math.BigDecimal;
import java.util.Locale;

/** The type of a CSV column. */
enum CellType {
  TEXT,
  NUMBER,
  BOOLEAN,
  JSON,
  /** A string in ISO 8601, which spreadsheets save with a space in place of the T. */
  TIMESTAMP,
  /** A date as people write it; {@link CellValues} converts it by the order of the whole file. */
  DATE;

  /** Returns the type for a field with this JSON Schema. */
  static CellType of(JsonNode schema) {
    return switch (schema.path("type").asText()) {
      case "integer", "number" -> NUMBER;
      case "boolean" -> BOOLEAN;
      case "object", "array" -> JSON;
      default -> schema.path("format").asText().equals("date-time") ? TIMESTAMP : TEXT;
    };
  }

  /** Returns the name in a header such as {@code credit:number}. */
  String suffix() {
    return name().toLowerCase(Locale.ROOT);
  }

  JsonNode parse(String cell, DecimalMark mark, boolean keepsScale) throws InvalidRowException {
    return switch (this) {
      case TEXT, DATE -> TextNode.valueOf(Cells.text(cell));
      case NUMBER -> number(cell, mark, keepsScale);
      case BOOLEAN -> flag(cell);
      case JSON -> ExactJson.parse(cell);
      case TIMESTAMP -> TextNode.valueOf(cell.replaceFirst("^(\\d{4}-\\d\\d-\\d\\d) ", "$1T"));
    };
  }

  private static JsonNode number(String cell, DecimalMark mark, boolean keepsScale)
      throws InvalidRowException {
    BigDecimal number = mark.parse(cell);
    if (number == null) {
      String example = mark == DecimalMark.POINT ? "1234.5" : "1234,5";
      throw new InvalidRowException(quoted(cell) + " is not a number such as " + example);
    }
    number = keepsScale ? number : number.stripTrailingZeros();
    // A large exponent stays an exponent, so that a short cell does not become a long number.
    return number.scale() <= 0 && number.scale() > -40
        ? BigIntegerNode.valueOf(number.toBigIntegerExact())
        : DecimalNode.valueOf(number);
  }

  private static JsonNode flag(String cell) throws InvalidRowException {
    return switch (cell.toLowerCase(Locale.ROOT)) {
      case "true", "yes", "1", "wahr", "vrai" -> BooleanNode.TRUE;
      case "false", "no", "0", "falsch", "faux" -> BooleanNode.FALSE;
      default -> throw new InvalidRowException(quoted(cell) + " is neither true nor false");
    };
  }
}
