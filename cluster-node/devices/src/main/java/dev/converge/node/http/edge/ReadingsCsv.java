package dev.converge.node.http.edge;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Readings as CSV (RFC 4180).
 *
 * @param fields the fields that get a column each; with none, one column has them all as JSON
 */
record ReadingsCsv(List<String> fields) {
  private static final List<String> COLUMNS =
      List.of("eventId", "sequence", "timestamp", "clock", "received", "type", "schemaVersion");
  private static final Pattern FORMULA = Pattern.compile("[=+@\t\r\n-]");
  private static final Pattern SPECIAL = Pattern.compile("[\",;\t\r\n]");

  String header() {
    return line(
        Stream.concat(COLUMNS.stream(), fields.isEmpty() ? Stream.of("fields") : fields.stream())
            .map(Json::text));
  }

  String row(JsonNode reading) {
    JsonNode all = reading.path("fields");
    return line(
        Stream.concat(
            COLUMNS.stream().map(reading::path),
            fields.isEmpty() ? Stream.of(all) : fields.stream().map(all::path)));
  }

  private static String line(Stream<JsonNode> cells) {
    return cells.map(ReadingsCsv::cell).collect(Collectors.joining(",", "", "\r\n"));
  }

  private static String cell(JsonNode value) {
    if (value.isMissingNode() || value.isNull()) {
      return "";
    }
    String text =
        value.isTextual()
            ? value.textValue()
            : new String(Json.show(value), StandardCharsets.UTF_8);
    if (value.isTextual() && FORMULA.matcher(text).lookingAt()) {
      text = "'" + text; // or a spreadsheet would run it
    }
    return SPECIAL.matcher(text).find() ? '"' + text.replace("\"", "\"\"") + '"' : text;
  }
}
