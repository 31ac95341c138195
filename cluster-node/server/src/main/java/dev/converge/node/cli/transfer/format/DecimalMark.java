package dev.converge.node.cli.transfer.format;

import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The two ways to write a decimal number, each with the other mark between thousands. */
public enum DecimalMark {
  POINT('.', ','),
  COMMA(',', '.');

  /** The longest number that a node accepts. */
  private static final int MAX_LENGTH = 1_000;

  private static final Pattern DASH_FOR_CENTS =
      Pattern.compile("(?<=\\d[.,]) ?[-–—]{1,2}(?=\\)?$)");

  private final char mark;
  private final Pattern pattern;

  DecimalMark(char mark, char thousands) {
    String plain = "\\d*(?:[" + mark + "]\\d*)?(?:[eE][+-]?\\d{1,4})?";
    String grouped = "[1-9]\\d{0,2}(?:[" + thousands + " ']\\d{3})+(?:[" + mark + "]\\d*)?";
    this.mark = mark;
    this.pattern = Pattern.compile("[+-]?(?=[" + mark + "]?\\d)(?:" + plain + "|" + grouped + ")");
  }

  /** Returns the number, or null if the cell is not a number with this decimal mark. */
  public @Nullable BigDecimal parse(String cell) {
    if (cell.length() > MAX_LENGTH) {
      return null;
    }
    String text = withLeadingSign(withoutDashForCents(ascii(cell)));
    if (!pattern.matcher(text).matches()) {
      return null;
    }
    StringBuilder number = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == mark) {
        number.append('.');
      } else if (".,' ".indexOf(c) < 0) {
        number.append(c);
      }
    }
    return new BigDecimal(number.toString());
  }

  /** Replaces full-width and typographic characters. NFKC would also turn a power into digits. */
  private static String ascii(String cell) {
    StringBuilder ascii = new StringBuilder(cell.length());
    for (int i = 0; i < cell.length(); i++) {
      char c = cell.charAt(i);
      if (c >= 0xFF01 && c <= 0xFF5E) {
        ascii.append((char) (c - 0xFEE0));
      } else if (c == '−') {
        ascii.append('-');
      } else if (c == '’') {
        ascii.append('\'');
      } else {
        ascii.append(Character.isSpaceChar(c) ? ' ' : c);
      }
    }
    return ascii.toString();
  }

  /** In {@code 50,-}, the dash stands for zero cents and is not a sign. */
  private static String withoutDashForCents(String text) {
    return DASH_FOR_CENTS.matcher(text).replaceFirst("");
  }

  /** Rewrites the accountants' {@code (5)} and {@code 5-} as {@code -5}. */
  private static String withLeadingSign(String text) {
    if (text.startsWith("(") && text.endsWith(")")) {
      return "-" + text.substring(1, text.length() - 1);
    }
    return text.endsWith("-") ? "-" + text.substring(0, text.length() - 1) : text;
  }
}
