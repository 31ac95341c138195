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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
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
        "[&lt;=999]000;[&lt;=9999]000\\-00;000\\-0000|600001|'060-0001'",
        "[&lt;=999]000;[&lt;=9999]000\\-00;000\\-0000|60|'060'",
        "\"INV-\"0000|42|'INV-0042'",
        "\"A0;\"00\"/X\"|7|'A0;07/X'",
        "[&lt;=9999999]###\\-####;\\(###\\)\\ ###\\-####|2125550100|'(212) 555-0100'",
        "0#\" \"##\" \"##|12345|'01 23 45'",
        "00000_);\\(00000\\)|501|'00501'",
        "\"$\"00|5|5",
        "00\" kg\"|5|5",
        "#\\ ##0|1234|1234",
        "\"EUR \"0|5|5",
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
    try (RowSource source = RowSource.of(InputFile.of(file, null), options, type, text -> {})) {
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

  @ParameterizedTest
  @ValueSource(strings = {"empty.xlsx", "EMPTY.XLSX", "empty.xlsm"})
  void an_empty_workbook_is_not_taken_for_csv(String name) throws IOException {
    Path file = Files.createFile(folder.resolve(name));

    assertThatThrownBy(() -> Fixtures.read(NOTE, file))
        .hasMessage(file + " is empty, so it is not a workbook. Save or copy it again.");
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

  private static String number(String formula, int value) {
    return "<c>" + (formula.isEmpty() ? "" : "<f>" + formula + "</f>") + "<v>" + value + "</v></c>";
  }

  private Path withFormula(String formula, String later) throws IOException {
    return book(
        Workbooks.row("id", "v"),
        Workbooks.row("a", number("", 1)),
        Workbooks.row("b", number("", 2)),
        Workbooks.row("合計", number(formula, 3)),
        later);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SUBTOTAL(109,B2:B3)",
        "SUM($B$2:$B$3)",
        "B2+B3",
        "ROUND(AVERAGE(B2:B3),0)",
        "SUBTOTAL(109,Sales[v])",
        "SUMPRODUCT(C2:C3,D2:D3)"
      })
  void a_formula_identifies_a_row_of_totals_in_any_language(String formula) throws IOException {
    assertStops(withFormula(formula, ""), "Row 4", "--footer-rows 1");
    assertThat(Fixtures.read(NOTE, withFormula(formula, ""), "--footer-rows", "1").steps())
        .hasSize(2);
    Path subtotal = withFormula(formula, Workbooks.row("c", number("", 9)));
    assertThatThrownBy(() -> Fixtures.read(NOTE, subtotal, "--footer-rows", "1"))
        .hasMessageContaining("Row 4");
    assertThat(Fixtures.read(NOTE, subtotal, "--footer-rows", "0").steps()).hasSize(4);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "B3+1",
        "MAX(B$2:B3)+1",
        "SUM(C4:F4)",
        "C4/SUM(C2:C9)",
        "SUM(Other!B2:B3)",
        "Sales[[#This Row],[n]]/SUBTOTAL(109,Sales[n])",
        "IF(B3=0,1,B3+1)"
      })
  void other_formulas_are_data(String formula) throws IOException {
    assertThat(Fixtures.read(NOTE, withFormula(formula, "")).steps()).hasSize(3);
  }

  @Test
  void without_formulas_the_sums_identify_a_row_of_totals() throws IOException {
    String rows = "id;v;n\na;1.200,50;1\nb;2;1\nc;0,5;1\n";
    assertStops(
        Files.writeString(folder.resolve("t.csv"), rows + "Итог;1.203,00;\n"),
        "Line 5",
        "--footer-rows 1");
    assertThat(
            Fixtures.read(NOTE, Files.writeString(folder.resolve("t.csv"), rows + "d;7;3\n"))
                .steps())
        .hasSize(4);
  }

  @Test
  void a_header_with_an_empty_cell_is_not_taken_for_a_title() throws IOException {
    List<String> lines = List.of("name,city,", "Ada,Oslo,", "Bob,Rome,vip", "Cy,Bern,new");
    for (Path file :
        List.of(
            Files.write(folder.resolve("h.csv"), lines),
            book(lines.stream().map(it -> Workbooks.row(it.split(","))).toArray(String[]::new)))) {
      assertThatThrownBy(() -> Fixtures.read(NOTE, file, "--generate-ids"))
          .hasMessageContainingAll("name,city", "--header-line");
    }
  }

  @Test
  void the_names_of_parts_may_have_backslashes() throws IOException {
    Path plain = saved("gnumeric.xlsx");
    Map<String, Stream<String>> parts = new HashMap<>();
    try (ZipFile zip = new ZipFile(plain.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        parts.put(
            entry.getName().replace('/', '\\'),
            Stream.of(
                new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8)));
      }
    }
    assertThat(Fixtures.read(NOTE, Workbooks.zip(folder.resolve("b.xlsx"), parts)).steps())
        .isEqualTo(Fixtures.read(NOTE, plain).steps());
  }

  @ParameterizedTest
  @ValueSource(strings = {"-,,kg,Datum", "番号,名前,m2,", "text,text,%,yyyy-mm-dd", ",,[1/min],"})
  void a_row_of_units_below_the_header_stops_the_import(String units) throws IOException {
    List<String> lines =
        List.of(
            "id,name,v,day", units, "a,Ada,1.5,2027-01-02", "b,Bob,n/a,", "c,Cy,2e-3,2027-01-03");
    for (Path file :
        List.of(
            Files.write(folder.resolve("u.csv"), lines),
            book(lines.stream().map(it -> row(it.split(",", -1))).toArray(String[]::new)))) {
      assertStops(file, " 2 has", "column 'v'", "--skip-rows 1");
      assertThatThrownBy(() -> Fixtures.read(NOTE, file, "--generate-ids"))
          .hasMessageContaining("--skip-rows 1");
      assertThat(Fixtures.read(NOTE, file, "--skip-rows", "1").steps())
          .hasSize(3)
          .first()
          .asString()
          .startsWith("a ");
      assertThat(Fixtures.read(NOTE, file, "--skip-rows", "0").steps()).hasSize(4);
    }
  }

  @Test
  void units_stop_a_long_table_too() throws IOException {
    assertStops(
        Files.writeString(folder.resolve("u.csv"), "id,v\n-,kg\n" + "a,1\n".repeat(500)),
        "Line 2 has 'kg'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id,v,n\na,unknown,1\nb,2,5\nc,4,5\nd,9,5",
        "id,v\n1,unknown\n2,2\n3,4\n4,9",
        "id,v\na,n/a\nb,2\nc,n/a\nd,9",
        "id,v\na,\nb,2\nc,4\nd,9",
        "id,v:text\na,x\nb,2\nc,4\nd,9",
        "id,v\nadmin,x\n2,y\n3,z\n4,w"
      })
  void a_first_row_that_resembles_the_others_is_data(String table) throws IOException {
    assertThat(Fixtures.read(NOTE, Files.writeString(folder.resolve("u.csv"), table)).steps())
        .hasSize(4);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "id,qty/a,1/b,1/c,1/d,3|--footer-rows 1",
        "id,item,qty/p1,tea,1/p2,,1/p3,egg,1/p4,,3|--footer-rows 1",
        "id,size/a,M/b,42/c,44/d,46|--skip-rows 1"
      })
  void a_coincidence_in_one_column_gives_only_a_notice(String table, String option)
      throws IOException {
    Reading read =
        Fixtures.read(NOTE, Files.writeString(folder.resolve("c.csv"), table.replace('/', '\n')));
    assertThat(read.steps()).hasSize(4);
    assertThat(read.notices()).singleElement().asString().contains("is imported", option);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "id,qty,kg/a,1,2/b,1,5/c,1,1/Итог,3,8|--footer-rows 1",
        "id,qty/p1,1/p2,1/p3,1/Итог,3|--footer-rows 1",
        "id,size/code,cm/p1,42/p2,44|--skip-rows 1"
      })
  void evidence_in_a_second_column_stops_the_import(String table, String option)
      throws IOException {
    assertStops(Files.writeString(folder.resolve("c.csv"), table.replace('/', '\n')), option);
  }
}
