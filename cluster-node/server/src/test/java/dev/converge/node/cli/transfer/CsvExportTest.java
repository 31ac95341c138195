package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.Fixtures.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CsvExportTest {
  private static final List<String> STRINGS =
      List.of(
          "plain",
          "=1+1",
          "+49",
          "-x",
          "@a",
          "007",
          "1.234",
          "'quoted",
          "\"q\"",
          "TRUE",
          "SEPT2",
          "id",
          "ID",
          "_line",
          "_reason",
          "a:number",
          "address.city",
          "a,b;c",
          "two\nlines",
          "```",
          "Total");

  /** Strings that an import would normalize. */
  private static final List<String> PADDED =
      List.of(" a ", "a\r\nb", "\ttab", "e" + Character.toString(0x301));

  @TempDir Path folder;

  private static String export(Map<String, JsonNode> documents) throws IOException {
    StringWriter text = new StringWriter();
    try (CsvExport csv = new CsvExport(BuiltInType.DOCUMENT)) {
      for (Map.Entry<String, JsonNode> document : documents.entrySet()) {
        ObjectNode state = Json.object();
        state.set("fields", document.getValue());
        csv.write(document.getKey(), state);
      }
      csv.finish(text);
    }
    return text.toString();
  }

  private void assertRoundTrip(Map<String, JsonNode> documents) throws IOException {
    List<String> expected = new ArrayList<>();
    documents.forEach((id, fields) -> {
      ObjectNode command = RowCommand.named("replace");
      command.set("fields", fields);
      expected.add(id + " " + new String(ExactJson.sorted(command), UTF_8));
    });
    Path file = Files.writeString(folder.resolve("notes.csv"), export(documents));
    assertThat(Fixtures.read(Fixtures.NOTE, file).steps()).isEqualTo(expected);
  }

  @Test
  void any_string_survives_as_an_id_a_field_name_and_a_value() throws IOException {
    for (List<String> strings : List.of(STRINGS, PADDED)) {
      Map<String, JsonNode> documents = new LinkedHashMap<>();
      for (String text : strings) {
        documents.put(text, Json.object().put("value", text).put(text, "x").put("", ""));
      }
      assertRoundTrip(documents);
    }
  }

  @Test
  void numbers_nulls_and_mixed_columns_keep_their_types() throws Exception {
    Map<String, JsonNode> documents = new LinkedHashMap<>();
    documents.put("a", ExactJson.parse(json("{'n':1.234,'mixed':'1','flag':true,'list':[1,'x']}")));
    documents.put("b", ExactJson.parse(json("{'n':-123456789012345678901,'mixed':1}")));
    documents.put("c", ExactJson.parse(json("{'n':1E+50,'mixed':null,'list':{'a':0.1}}")));
    documents.put("d", Json.object());
    assertRoundTrip(documents);
  }

  @Test
  void strings_that_a_spreadsheet_would_evaluate_or_convert_start_with_an_apostrophe() {
    for (String text : List.of("=A1", "+1", "-1", "@x", "007", "1/2", "true", "Mar-1", "(1)")) {
      ExportColumn column = new ExportColumn();
      column.add(TextNode.valueOf(text));
      assertThat(column.cell(TextNode.valueOf(text))).isEqualTo("'" + text);
      assertThat(column.heading("name")).isEqualTo("name:text");
      assertThat(column.heading(text)).startsWith("\"");
    }
  }

  @Test
  void half_a_character_is_escaped_and_does_not_stop_the_export() throws IOException {
    Map<String, JsonNode> documents = new LinkedHashMap<>();
    documents.put("a", Json.object().put("name", "x" + (char) 0xD83D + "y"));
    documents.put("b", Json.object().put("name", "whole"));
    String csv = export(documents);
    assertThat(UTF_8.newEncoder().canEncode(csv)).isTrue();
    assertThat(csv).containsIgnoringCase("x\\uD83Dy").contains("whole");
  }

  @Test
  void ordinary_columns_need_no_marks() throws IOException {
    assertThat(export(Map.of("a", Json.object().put("name", "Maria").put("age", 36))))
        .isEqualTo("id,age:number,name\r\na,36,Maria\r\n");
  }
}
