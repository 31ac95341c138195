package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Pattern;

/** The normalization of cells and names, which export mirrors so that its files import exactly. */
final class Cells {
  private static final String SUM = "(?:(?:grand |sub)?totals?|sum|summe|gesamt|totaal|totale)";

  /** The label of a row of totals. */
  static final Pattern TOTAL = Pattern.compile("(?i)" + SUM + ":?");

  /** A label that may be that of a row of subtotals, such as "Total Bonn" or "Bonn Total". */
  static final Pattern SUBTOTAL =
      Pattern.compile("(?i)(?:sub-|zwischen)?" + SUM + "(?:[: ].*)?|.* " + SUM);

  private static final Pattern CODE_FENCE = Pattern.compile("```\\w*");
  private static final Pattern WORD_GAP = Pattern.compile("[\\s_-]");

  private static final char END_OF_DOS_FILE = 0x1A;

  private Cells() {}

  /** Removes surrounding white space, including no-break spaces and stray BOMs. */
  static String strip(String cell) {
    int start = 0;
    int end = cell.length();
    while (start < end && isPadding(cell.charAt(start))) {
      start++;
    }
    while (start < end && isPadding(cell.charAt(end - 1))) {
      end--;
    }
    return end - start == 1 && cell.charAt(start) == END_OF_DOS_FILE
        ? ""
        : cell.substring(start, end);
  }

  private static boolean isPadding(char c) {
    return (c >= '\t' && c <= '\r') || c == 0xFEFF || Character.isSpaceChar(c);
  }

  /** Gives a string the same line breaks and accents, whichever system saved it. */
  static String text(String cell) {
    return Normalizer.normalize(
        cell.replace("\r\n", "\n").replace('\r', '\n'), Normalizer.Form.NFC);
  }

  /** Returns whether a line is the Markdown fence around a file that was copied from a page. */
  static boolean isCodeFence(String line) {
    return line.startsWith("`") && CODE_FENCE.matcher(line).matches();
  }

  /** Compares names as people mean them: {@code Placed At} is {@code placedAt}. */
  static boolean isSameName(String one, String other) {
    return folded(one).equals(folded(other));
  }

  private static String folded(String name) {
    String plain = Normalizer.normalize(name, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT);
    return WORD_GAP.matcher(plain).replaceAll("");
  }

  /** Returns the entity id that a value denotes. */
  static String id(JsonNode value) throws InvalidRowException {
    if (!value.isTextual() && !value.isIntegralNumber()) {
      throw new InvalidRowException("the id must be a string or an integer");
    }
    if (value.asText().isEmpty()) {
      throw new InvalidRowException("the id is empty");
    }
    return value.asText();
  }
}
