package dev.converge.node.cli.common;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.platform.Printable;
import dev.converge.node.json.Json;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Renders users' data so that it cannot control a terminal or forge lines and columns. Pure. */
public final class TerminalText {
  /** The separator of the columns in a line. */
  public static final String GAP = "  ";

  private TerminalText() {}

  /** See {@link Printable#escape}. */
  public static String escape(String text) {
    return Printable.escape(text);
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
            && Printable.is(text);
    return isPlain ? text : json(Json.text(text));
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
