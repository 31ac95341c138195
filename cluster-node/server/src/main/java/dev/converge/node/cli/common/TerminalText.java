package dev.converge.node.cli.common;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/** Renders users' data so that it cannot control a terminal or forge lines and columns. Pure. */
public final class TerminalText {
  /** The separator of the columns in a line. */
  public static final String GAP = "  ";

  private TerminalText() {}

  /**
   * Replaces the characters that terminals interpret with JSON escapes. In a line of JSON they
   * occur only within strings, so its value does not change.
   */
  public static String escape(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      if (isUnsafe(c)) {
        escaped.append('\\').append('u').append(HexFormat.of().toHexDigits((char) c));
      } else {
        escaped.appendCodePoint(c);
      }
      i += Character.charCount(c);
    }
    return escaped.toString();
  }

  /** Returns a value as one line of JSON, with the numbers as a node writes them. */
  public static String json(JsonNode value) {
    return escape(new String(Json.show(value), StandardCharsets.UTF_8));
  }

  /** Returns the lines of a value as indented JSON. */
  public static List<String> indented(JsonNode value) {
    return value.toPrettyString().lines().map(TerminalText::escape).toList();
  }

  /** Returns an id or a name unchanged, or as a JSON string if it could be misread. */
  public static String name(String text) {
    boolean isPlain =
        !text.isEmpty()
            && !text.startsWith("\"")
            && !text.contains(GAP)
            && text.strip().equals(text)
            && text.codePoints().noneMatch(TerminalText::isUnsafe);
    return isPlain ? text : json(Json.text(text));
  }

  /**
   * Matches controls, line separators, bidirectional overrides and unpaired surrogates, all of
   * which are single UTF-16 units. Joiners and direction marks are part of ordinary text.
   */
  private static boolean isUnsafe(int c) {
    return Character.isISOControl(c)
        || (c >= 0x2028 && c <= 0x202e)
        || (c >= 0x2066 && c <= 0x2069)
        || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE);
  }

  /** Quotes a path for a shell if necessary. */
  public static String quoted(Path path) {
    String text = path.toString();
    if (File.separatorChar == '\\') {
      return text.matches("[A-Za-z0-9\\\\:._~+-]+") ? text : '"' + text + '"';
    }
    return text.matches("[A-Za-z0-9/._~+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
