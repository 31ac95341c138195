package dev.converge.edge.client.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32;

/** A line of JSON behind its CRC-32, so that damage costs only the lines that it touches. */
final class CheckedLine {
  private static final int PREFIX = 9;

  private CheckedLine() {}

  static byte[] write(JsonNode json) {
    String text = new String(Json.show(json), StandardCharsets.UTF_8);
    return (prefix(text) + text + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Reads the complete lines of a file, if it exists; a damaged line is empty. */
  static List<Optional<JsonNode>> read(Path file) throws IOException {
    List<Optional<JsonNode>> read = new ArrayList<>();
    if (Files.exists(file)) {
      String[] lines = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\n", -1);
      for (int i = 0; i < lines.length - 1; i++) {
        String text = lines[i].substring(Math.min(PREFIX, lines[i].length()));
        read.add(
            lines[i].startsWith(prefix(text))
                ? Optional.of(Json.readByValue(text.getBytes(StandardCharsets.UTF_8)))
                : Optional.empty());
      }
    }
    return read;
  }

  private static String prefix(String text) {
    CRC32 crc = new CRC32();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return String.format(Locale.ROOT, "%08x ", crc.getValue());
  }
}
