package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.Fixtures.NOTE;
import static dev.converge.node.cli.transfer.Fixtures.json;
import static dev.converge.node.cli.transfer.Workbooks.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.cli.transfer.Fixtures.Reading;
import dev.converge.node.entity.CartType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Workbooks, of which the resources have one table as XlsxWriter and Gnumeric save it. */
class WorkbookImportTest {
  @TempDir Path folder;

  private Path saved(String name) throws IOException {
    try (InputStream in = getClass().getResourceAsStream(name)) {
      return Files.write(folder.resolve(name), in.readAllBytes());
    }
  }

  private Path book(Stream<String> rows, Stream<String> strings, String format, String end)
      throws IOException {
    return Workbooks.write(folder.resolve("book.xlsx"), rows, strings, format, end);
  }

  private Path book(String... rows) throws IOException {
    return book(Stream.of(rows), Stream.of(), "General", "");
  }

  private static void assertStops(Path file, String... parts) {
    assertThatThrownBy(() -> Fixtures.read(NOTE, file)).hasMessageContainingAll(parts);
  }

  @ParameterizedTest
  @ValueSource(strings = {"xlsxwriter.xlsx", "xlsxwriter-1904.xlsx", "gnumeric.xlsx"})
  void cells_have_the_values_that_a_spreadsheet_shows(String name) throws IOException {
    Reading read = Fixtures.read(NOTE, saved(name));
    assertThat(read.steps())
        .startsWith(
            json("1 {'command':'replace','fields':{'credit':0.3,'name':'Zoë Müller & Co',")
                + json("'opens':'09:15:00','region':'North','seen':'2027-02-01T10:30:05',")
                + json("'since':'2027-02-01','total':6,'vip':true,'zip':'01234'}}"),
            json("2 {'command':'replace','fields':{'credit':-1234.5,'name':'a\\nb _x0041_',")
                + json("'region':'North','since':'1999-12-31','total':'ab','zip':'00501'}}"),
            "line 7: column 'total': the cell has #DIV/0!");
    assertThat(String.join("\n", read.notices()))
        .contains("only the sheet 'Customers'", "'Notes'", "row 3", "both numbers and text");
  }

  @Test
  void the_placeholder_of_a_formula_is_not_its_value() throws IOException {
    Path file = saved("xlsxwriter.xlsx");
    assertThat(Fixtures.read(NOTE, file).steps().get(3)).contains("never calculated");
    assertThat(Fixtures.read(NOTE, file, "--ignore", "total").survey().invalid()).isZero();
  }

  @Test
  void a_sheet_is_chosen_by_name_or_number() throws IOException {
    Path file = saved("xlsxwriter.xlsx");
    assertThat(Fixtures.read(NOTE, file, "--sheet", "secret").steps()).isEmpty();
    assertThat(Fixtures.read(NOTE, file, "--sheet", "#2", "--generate-ids").steps()).hasSize(4);
    assertThatThrownBy(() -> Fixtures.read(NOTE, file, "--sheet", "x"))
        .hasMessageContaining("'Notes', 'Customers', 'Secret'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "General|1.1000000000000001|1.1",
        "General|1234567890123456|1234567890123456",
        "0.00%|0.155|0.155",
        "0.00E+00|1500|1500",
        "[Red]#,##0 \"days\"|12|12",
        "00000\\-0000|5011234|'00501-1234'",
        "000|12345|'12345'",
        "000|1.5|1.5",
        "@|42|'42'",
        "yyyy-mm-dd|59|'1900-02-28'",
        "yyyy-mm-dd|61|'1900-03-01'",
        "mmm yy|46418.5|'2027-01-31T12:00:00'",
        "d/m/yy h:mm|46418|'2027-01-31T00:00:00'",
        "mm:ss.0|0.000011574|'00:00:01'",
        "[h]:mm|1.5|'36:00:00'"
      })
  void the_format_of_a_cell_tells_numbers_from_dates_and_codes(
      String format, String stored, String value) throws IOException {
    Stream<String> rows = Stream.of(row("id", "v"), row("a", "<c s='1'><v>" + stored + "</v></c>"));
    assertThat(Fixtures.read(NOTE, book(rows, Stream.of(), format, "")).steps().get(0))
        .endsWith(json("{'v':" + value + "}}"));
  }

  @Test
  void a_schema_or_an_option_overrides_the_type_of_a_cell() throws IOException {
    Path file = book(row("id", "item", "quantity"), row("a", "<c><v>85123</v></c>", "2"));
    assertThat(Fixtures.read(new CartType(), file, "--command", "add").steps())
        .containsExactly(json("a {'command':'add','item':'85123','quantity':2}"));
    assertThat(Fixtures.read(NOTE, file).notices())
        .singleElement()
        .asString()
        .contains("--number 'quantity'");
    file = book(row("id", "n"), row("a", "<c><v>1.234</v></c>"), row("b", "2,5"));
    assertThat(String.join("", Fixtures.read(NOTE, file, "--number", "n").steps()))
        .contains(":1.234}", ":2.5}");
  }

  @Test
  void a_header_of_two_rows_has_its_names_in_the_lower_one() throws IOException {
    Stream<String> rows =
        Stream.of(row("id", "Address"), row("<c/>", "city", "zip"), row("a", "Bern", "CH"));
    String merged = "<mergeCells><mergeCell ref='A1:A2'/><mergeCell ref='B1:C1'/></mergeCells>";
    assertThat(Fixtures.read(NOTE, book(rows, Stream.of(), "General", merged)).steps())
        .containsExactly(json("a {'command':'replace','fields':{'city':'Bern','zip':'CH'}}"));
  }

  @Test
  void a_note_that_is_merged_beside_the_header_hides_no_rows() throws IOException {
    Stream<String> rows = Stream.of(row("id", "n", "Read me"), row("a", "x"), row("b", "y"));
    Path file = book(rows, Stream.of(), "", "<mergeCells><mergeCell ref='C1:C3'/></mergeCells>");
    assertThat(Fixtures.read(NOTE, file).steps()).hasSize(2);
    assertThat(Fixtures.read(NOTE, file, "--generate-ids").steps()).hasSize(2);
  }

  @Test
  void doubtful_tables_stop_the_import() throws IOException {
    assertStops(book(row("id"), row("<c><v>4.11111111111111E+18</v></c>")), "row 2", "15 digits");
    assertStops(book(row("code", "name"), row("ID", "Indonesia")), "Row 1", "--id");
    assertStops(book(row("id"), row("a", "note")), "Row 2", "--ignore '#2'");
    assertStops(book(row("id"), row("a"), row("Total")), "row 3", "--footer-rows");
  }

  private Path rejectAll(Path file) throws IOException {
    ImportOptions options = Fixtures.options("--generate-ids");
    TargetType type = new TargetType("note", Fixtures.description(NOTE), null);
    Path rejected = folder.resolve("rejected.csv");
    try (RowSource source =
        RowSource.of(InputFile.of(file, null, text -> {}), options, type, text -> {})) {
      RejectsFile rejects = new RejectsFile(rejected, source);
      Step.readAll(source, type, step -> rejects.append(source.rejection(step.origin(), "why")));
    }
    return rejected;
  }

  @Test
  void an_error_cell_is_rejected_again_until_it_is_corrected() throws IOException {
    Path rejected = rejectAll(book(row("id", "n"), row("a", "<c t='e'><v>#N/A</v></c>")));
    assertThat(Fixtures.read(NOTE, rejected).steps())
        .singleElement()
        .asString()
        .contains("still has an error");
  }

  @Test
  void rejected_rows_keep_their_types_and_generated_ids() throws IOException {
    Path file =
        book(row("n", "ok", "zip"), row("<c><v>1.5</v></c>", "<c t='b'><v>1</v></c>", "007"));
    Path rejected = rejectAll(file);
    assertThat(Fixtures.read(NOTE, rejected, "--generate-ids").steps())
        .hasSize(1)
        .isEqualTo(Fixtures.read(NOTE, file, "--generate-ids").steps());
  }

  @Test
  void more_strings_than_the_cache_holds_are_read_exactly() throws IOException {
    Path file = Workbooks.distinct(folder.resolve("many.xlsx"), "c", 5_000);
    assertThat(Fixtures.read(NOTE, file).steps())
        .hasSize(5_000)
        .allMatch(step -> step.matches("c(\\d+) .*number \\1\"}}"));
  }

  @Test
  void other_formats_are_named() throws IOException {
    byte[] compound = HexFormat.of().parseHex("d0cf11e0a1b11ae1");
    assertStops(Files.write(folder.resolve("old.xls"), compound), "Excel 97", ".xlsx");
    assertStops(Files.write(folder.resolve("locked.xlsx"), compound), "encrypted", "password");
    Path other = folder.resolve("other");
    assertStops(
        Workbooks.zip(other, Map.of("mimetype", Stream.of(), "content.xml", Stream.of())), ".ods");
    assertStops(Workbooks.zip(other, Map.of("rows.csv", Stream.of("id"))), "Unpack it");
    assertStops(
        Files.write(other, Arrays.copyOf(Files.readAllBytes(book(row("id"))), 200)), "incomplete");
  }

  @Test
  void a_workbook_beyond_the_limits_is_refused() throws IOException {
    String megabyte = " ".repeat(1 << 20);
    assertStops(book(Collections.nCopies(33, megabyte).stream(), Stream.of(), "", ""), "250 times");
    assertStops(book("<row r='1048577'/>"), "1048576 rows");
    assertStops(book(row("<c r='XFE1'/>")), "16384 columns");
    assertStops(book(row(megabyte + "x")), "a cell of more than");
    assertStops(book("<!--" + megabyte.repeat(3) + "-->"), "XML tag");
    Stream<String> references = Collections.nCopies(100, row("<c t='s'><v>0</v></c>")).stream();
    assertStops(book(references, Stream.of(megabyte), "", ""), "1000 times");
    assertStops(book(row("id"), row("<c t='s'><v>7</v></c>")), "damaged", "missing string");
    assertStops(book(row("id"), "<row>"), "damaged");
  }
}
