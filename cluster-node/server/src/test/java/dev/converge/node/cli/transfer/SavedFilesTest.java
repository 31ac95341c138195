package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.Fixtures.NOTE;
import static dev.converge.node.cli.transfer.Fixtures.json;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.cli.transfer.Fixtures.Reading;
import dev.converge.node.cli.transfer.format.DecimalMark;
import dev.converge.node.entity.CartType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files as people and spreadsheets save them. */
class SavedFilesTest {
  private static final String CLEAN =
      "id,name,zip,credit\nc1,Zoë Müller,01234,1234.5\nc2,Ada,99999,-7\n";
  private static final String SEMICOLONS = CLEAN.replace(',', ';');
  private static final String BOM = CsvRecords.BYTE_ORDER_MARK;

  @TempDir Path folder;

  private Path file(String name, byte[] content) throws IOException {
    return Files.write(folder.resolve(name), content);
  }

  private Path csv(String content) throws IOException {
    return file("rows.csv", content.getBytes(UTF_8));
  }

  private static Map<String, byte[]> variants() throws IOException {
    Map<String, String> texts = new LinkedHashMap<>();
    texts.put("semicolons", SEMICOLONS);
    texts.put("tabs", CLEAN.replace(',', '\t'));
    texts.put("decimal comma", SEMICOLONS.replace("1234.5", "1234,5"));
    texts.put("thousands points", SEMICOLONS.replace("1234.5", "1.234,50"));
    texts.put("thousands commas", CLEAN.replace("1234.5", "\"1,234.5\""));
    texts.put("byte order mark", BOM + CLEAN);
    texts.put("CRLF", CLEAN.replace("\n", "\r\n"));
    texts.put("CR", CLEAN.replace('\n', '\r'));
    texts.put("no final line break", CLEAN.strip());
    texts.put("title rows", "\"Q3\" report,,,\n,,,\n# Exported: today\n" + CLEAN);
    texts.put("sep line", "sep=;\r\n" + SEMICOLONS);
    texts.put("empty rows", CLEAN.replace("\nc2", "\n\n   \nc2") + ",,,\n\n");
    texts.put("padding", CLEAN.replace(",", " , "));
    texts.put("quotes", CLEAN.replaceAll("[^,\n]+", "\"$0\"").replace(",", ", "));
    texts.put("trailing delimiter", CLEAN.replace("\n", ",\n"));
    texts.put("id in capitals", CLEAN.replace("id,", "ID,"));
    texts.put("repeated header", CLEAN.replace("\nc2", "\nid,name,zip,credit\nc2"));
    texts.put("code fence", "```csv\n" + CLEAN + "```\n");
    texts.put("separate accents", Normalizer.normalize(CLEAN, Normalizer.Form.NFD));
    texts.put("column order", "credit,zip,name,id\n1234.5,01234,Zoë Müller,c1\n(7),99999,Ada,c2\n");
    Map<String, byte[]> variants = new LinkedHashMap<>();
    texts.forEach((name, text) -> variants.put(name, text.getBytes(UTF_8)));
    variants.put("UTF-16LE", (BOM + CLEAN.replace(',', '\t')).getBytes(UTF_16LE));
    variants.put("UTF-16BE", (BOM + CLEAN).getBytes(UTF_16BE));
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(CLEAN.getBytes(UTF_8));
    }
    variants.put("gzip", packed.toByteArray());
    return variants;
  }

  @Test
  void every_way_to_save_a_table_gives_the_same_commands_and_keys() throws IOException {
    Reading clean = Fixtures.read(NOTE, csv(CLEAN), "--number", "credit");
    assertThat(clean.steps())
        .containsExactly(
            json("c1 {'command':'replace','fields':{'credit':1234.5,'name':'Zoë Müller',")
                + json("'zip':'01234'}}"),
            json("c2 {'command':'replace','fields':{'credit':-7,'name':'Ada','zip':'99999'}}"));
    for (Map.Entry<String, byte[]> variant : variants().entrySet()) {
      Reading read = Fixtures.read(NOTE, file("V.CSV", variant.getValue()), "--number", "credit");
      assertThat(read.steps()).as(variant.getKey()).isEqualTo(clean.steps());
      assertThat(read.survey().keyPrefix())
          .as(variant.getKey())
          .isEqualTo(clean.survey().keyPrefix());
      assertThat(read.survey().fingerprint())
          .as(variant.getKey())
          .isEqualTo(clean.survey().fingerprint());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "windows-1252,Zoë Müller,3",
    "windows-1250,Gdańsk,3",
    "windows-1251,Иванов,3",
    "UTF-16LE,Ada,1",
    "UTF-16BE,Zoë,1"
  })
  void another_encoding_is_never_guessed_but_can_be_given(String encoding, String name, int line)
      throws IOException {
    Path file =
        file("other.csv", ("id,name\r\na,x\r\nb," + name).getBytes(Charset.forName(encoding)));
    assertStops(file, "Line " + line + " of " + file, "--encoding");
    assertThat(Fixtures.read(NOTE, file, "--encoding", encoding).steps().getLast()).contains(name);
  }

  @Test
  void an_invalid_byte_far_into_a_file_is_reported_with_its_line() throws IOException {
    String rows = "id,n\n" + "a,1\n".repeat(9_000) + "é,2\nb,3\n";
    assertStops(file("late.csv", rows.getBytes(Charset.forName("windows-1252"))), "Line 9002 of");
  }

  @Test
  void a_changed_row_or_a_label_changes_the_keys() throws IOException {
    String keys = Fixtures.read(NOTE, csv(CLEAN)).survey().keyPrefix();
    assertThat(Fixtures.read(NOTE, csv(CLEAN), "--label", "2").survey().keyPrefix())
        .isNotEqualTo(keys);
    assertThat(Fixtures.read(NOTE, csv(CLEAN.replace("Ada", "Eve"))).survey().keyPrefix())
        .isNotEqualTo(keys);
  }

  @Test
  void the_schema_of_a_command_names_and_types_its_columns() throws IOException {
    Path file = csv("Cart Id;ITEM ;Quantity;Remarks\n7;007;2,0;checked\n7;tea;;\n");
    Reading read = Fixtures.read(new CartType(), file, "--id", "cartId", "--command", "add");
    assertThat(read.steps())
        .containsExactly(
            json("7 {'command':'add','item':'007','quantity':2}"),
            json("7 {'command':'add','item':'tea'}"));
    assertThat(read.notices()).singleElement().asString().contains("'Remarks'", "--rename");
    assertThatThrownBy(() -> Fixtures.read(new CartType(), file, "--id", "cartId"))
        .hasMessageContainingAll("'items'", "--command", "add");
  }

  @Test
  void invalid_rows_are_reported_with_their_physical_line() throws IOException {
    Path file = csv("Title\n\nid,note,n\r\na,\"two\r\nlines\",1\nb,x,n/a\n\nc,x\nd,x,1,5\n,x,1\n");
    assertThat(Fixtures.read(NOTE, file, "--number", "n").steps())
        .satisfiesExactly(
            step -> assertThat(step).contains(json("'note':'two\\nlines'")),
            step -> assertThat(step).startsWith("line 6: column 'n': 'n/a' is not a number"),
            step -> assertThat(step).startsWith("line 8: the row has 2 cells"),
            step -> assertThat(step).startsWith("line 9: the row has 4 cells"),
            step -> assertThat(step).isEqualTo("line 10: the id is empty"));
  }

  private void assertStops(Path file, String... parts) {
    assertThatThrownBy(() -> Fixtures.read(NOTE, file, "--number", "n"))
        .isInstanceOf(TransferException.class)
        .hasMessageContainingAll(parts);
  }

  @Test
  void ambiguous_input_stops_with_its_line_its_value_and_the_remedy() throws IOException {
    assertStops(csv("id;n\na;5\nb;1.234\n"), "line 3", "'1.234'", "--decimal");
    assertStops(csv("id;n\na;1.5\nb;2,5\n"), "'1.5' on line 2", "'2,5' on line 3", "--decimal");
    assertStops(csv("id,n\na,1\nTotal,1\n"), "line 3", "'Total'", "--footer-rows");
    assertStops(csv("id,n\n5.36E+05,1\n"), "line 2", "'5.36E+05'", "--text");
    assertStops(csv(",id,n\n0,a,1\n"), "Line 2", "'0'", "--ignore '#1'");
    assertStops(csv("id,n,n\na,1,2\n"), "two columns", "--ignore '#3'");
    assertStops(csv("key,n\na,1\n"), "'key,n'", "--id");
    assertStops(csv("id,m\na,1\n"), "'n'", "id, m");
    assertStops(csv("id,n\na,1\n\"b,2\nc,3\n"), "line 3", "quote");
    assertStops(csv("id,n\n\"" + "x".repeat(RowLimit.MAX_CHARACTERS + 50_000)), "line 2", "quote");
    assertStops(csv(" \n"), "is empty");
    byte[] cyrillic = "id,n\nИванов,1\n".getBytes(Charset.forName("windows-1251"));
    assertStops(file("other.csv", cyrillic), "Line 2", "--encoding");
  }

  @Test
  void a_row_that_contains_the_name_of_the_id_column_is_not_taken_for_the_header()
      throws IOException {
    for (String rows :
        List.of(
            "code,name\nDE,Germany\nID,Indonesia\nIT,Italy\n",
            "code;name;note\r\nID;Indonesia;\r\nIT;Italy;x\r\n",
            ",code,name\n0,ID,Indonesia\n1,IT,Italy\n",
            "#,code\n1,ID\n2,IT\n",
            "language\nde\nid\nit\n")) {
      Path file = csv(rows);
      assertThatThrownBy(() -> Fixtures.read(NOTE, file))
          .as(rows)
          .hasMessageContainingAll("Line 1", "--id", "--header-line");
    }
    assertThat(
            Fixtures.read(NOTE, csv("Exported,today\nid,n\na,1\n"), "--header-line", "2").steps())
        .hasSize(1);
  }

  @Test
  void rows_that_overwrite_earlier_ones_are_found_with_both_lines() throws IOException {
    Path file = csv("id,item\n1,Ada\n2,Bob\n1,Cy\n1,Di\n");
    for (String command : List.of("replace", "patch")) {
      assertThat(Fixtures.read(NOTE, file, "--command", command).survey().repeated().examples())
          .containsExactly(
              "Line 4 would overwrite line 2: both have the id '1'.",
              "Line 5 would overwrite line 4: both have the id '1'.");
    }
    assertThat(Fixtures.read(new CartType(), file, "--command", "add").survey().repeated().rows())
        .isZero();
    assertThat(Fixtures.read(NOTE, csv("id,n\n" + "a,1\n".repeat(50))).survey().repeated().rows())
        .isEqualTo(49);
  }

  @Test
  void dots_in_a_header_nest_fields_unless_the_name_is_exact() throws IOException {
    Path file = csv("id,address.city,address.zip,No.,a,a.b\nx,Bern,3000,1,2,3\n");
    assertThat(Fixtures.read(NOTE, file).steps().get(0))
        .contains(json("{'No.':'1','a':'2','a.b':'3','address':{'city':'Bern','zip':'3000'}}"));
    assertThat(Fixtures.read(NOTE, file, "--rename", "address.zip=address.zip").steps().get(0))
        .contains(json("'address':{'city':'Bern'},'address.zip':'3000'"));
    assertThat(Fixtures.read(NOTE, file).notices())
        .anyMatch(notice -> notice.contains("'a.b' is not nested"));
    assertThatThrownBy(() -> Fixtures.read(NOTE, file, "--command", "patch"))
        .hasMessageContainingAll("'address.city'", "--command replace", "--rename");
  }

  private Path jsonLines(String... lines) throws IOException {
    return file("rows.json", json(String.join("\r\n", lines)).getBytes(UTF_8));
  }

  @Test
  void a_dump_of_couchdb_gives_its_documents() throws IOException {
    String row = "{'id':'@','key':'@','value':{'rev':'1-a'},'doc':{'_id':'@','_rev':'1-a','id':7}}";
    String start = "{'total_rows':3,'offset':0,'rows':[";
    Path file =
        jsonLines(
            start,
            row.replace("@", "_design/views") + ",",
            row.replace("@", "a") + ",",
            row.replace("@", "b"),
            "]}");
    Reading read = Fixtures.read(NOTE, file);
    assertThat(read.steps())
        .containsExactly(
            json("a {'command':'replace','fields':{'id':7}}"),
            json("b {'command':'replace','fields':{'id':7}}"));
    assertThat(read.notices()).singleElement().asString().contains("design documents");
    assertThat(
            Fixtures.read(NOTE, jsonLines(start, row.replaceFirst(",'doc.*", "}"), "]}")).steps())
        .singleElement()
        .asString()
        .contains("include_docs=true");
    assertThat(Fixtures.read(NOTE, jsonLines(start + row + "]}")).steps()).hasSize(1);
    assertThatThrownBy(() -> Fixtures.read(NOTE, jsonLines(start, row + ",", row)))
        .hasMessageContaining("ends before");
  }

  @Test
  void the_id_never_comes_from_different_fields() throws IOException {
    Path file = jsonLines("{'_id':'a'}", "{'_id':'b','id':'legacy'}");
    assertThatThrownBy(() -> Fixtures.read(NOTE, file))
        .hasMessageContainingAll("Line 2", "--id _id");
    assertThat(Fixtures.read(NOTE, file, "--id", "_id").steps()).hasSize(2);
  }

  @Test
  void the_export_of_another_type_causes_a_notice() throws IOException {
    assertThat(Fixtures.read(NOTE, jsonLines("{'id':'a','state':{'text':'x'}}")).notices())
        .singleElement()
        .asString()
        .contains("another type");
  }

  @Test
  void an_export_of_mongodb_gives_plain_values() throws IOException {
    Path file =
        jsonLines(
            "{'_id':{'$oid':'65a1'},'at':{'$date':'2027-01-01T10:00:00Z'},'by':[{'$oid':'77'}]}",
            "{'_id':{'$numberInt':'2'},'at':{'$date':{'$numberLong':'-1000'}},"
                + "'n':{'$numberDecimal':'0.1'},'x':{'$numberDouble':'NaN'}}");
    for (String id : List.of("id", "_id", "_id.$oid")) {
      assertThat(Fixtures.read(NOTE, file, "--id", id).steps())
          .containsExactly(
              json("65a1 {'command':'replace','fields':{'at':'2027-01-01T10:00:00Z','by':['77']}}"),
              json("2 {'command':'replace','fields':{'at':'1969-12-31T23:59:59Z','n':0.1,")
                  + json("'x':{'$numberDouble':'NaN'}}}"));
    }
  }

  @Test
  void options_and_other_rows_resolve_an_ambiguity() throws IOException {
    Path file = csv("id;n\na;1.234\nTotal;1.234\n");
    assertThat(
            Fixtures.read(NOTE, file, "--number", "n", "--decimal", "comma", "--footer-rows", "1")
                .steps())
        .containsExactly(json("a {'command':'replace','fields':{'n':1234}}"));
    assertThat(Fixtures.read(NOTE, csv("id;n\na;1.234\nb;0.5\n"), "--number", "n").steps())
        .startsWith(json("a {'command':'replace','fields':{'n':1.234}}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "1.5E+3|1500",
        "−2.5|-2.5",
        "5-|-5",
        "１２|12",
        "1 234.5|1234.5",
        "1'234|1234",
        ".5|0.5"
      })
  void numbers_are_read_as_people_write_them(String cell, BigDecimal expected) {
    assertThat(DecimalMark.POINT.parse(cell)).isEqualByComparingTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"NaN", "inf", "about 5", "$5", "5%", "10²", "1,23", "1.2.3", "-", "E5"})
  void other_cells_are_not_numbers(String cell) {
    assertThat(DecimalMark.POINT.parse(cell)).isNull();
  }

  @Test
  void json_lines_keep_their_values_and_reject_only_invalid_lines() throws IOException {
    String lines =
        BOM
            + json("{'id':1,'n':0.12345678901234567890123,'s':' 007 ','old':1}\r\n\r\n")
            + json("{'id':'b',}\n{'name':'x'}\n");
    Path file = file("rows.txt", lines.getBytes(UTF_8));
    assertThat(Fixtures.read(NOTE, file, "--ignore", "old", "--rename", "s=t").steps())
        .satisfiesExactly(
            step ->
                assertThat(step)
                    .startsWith("1 ")
                    .endsWith(json("{'n':0.12345678901234567890123,'t':' 007 '}}")),
            step -> assertThat(step).startsWith("line 3: invalid JSON"),
            step -> assertThat(step).startsWith("line 4: ").contains("--id"));
  }
}
