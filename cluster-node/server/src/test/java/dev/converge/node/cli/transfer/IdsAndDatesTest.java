package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.Fixtures.NOTE;
import static dev.converge.node.cli.transfer.Fixtures.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tables such as a bank's, which have dates and no ids. */
class IdsAndDatesTest {
  private static final String BANK =
      "date,payee,amount\n2027-01-31,Café Zoë,-3.5\n2027-01-31,Café Zoë,-3.5\n2027-02-01,Employer,1234.56\n";

  @TempDir Path folder;

  private List<String> steps(String content, String options) throws IOException {
    return Fixtures.read(
            NOTE, Files.writeString(folder.resolve("rows"), content), options.split(" ", -1))
        .steps();
  }

  private List<String> ids(String content, String options) throws IOException {
    return steps(content, "--generate-ids" + options).stream()
        .map(step -> step.split(" ", 2)[0])
        .toList();
  }

  /** Users store these ids, so no release may derive others. */
  @Test
  void generated_ids_depend_only_on_the_content_of_a_row() throws IOException {
    List<String> ids =
        List.of(
            "12252b7812a429655f5672ae", "12252b7812a429655f5672ae-2", "987e5940ad54e71a11143b09");
    assertThat(ids(BANK, "")).isEqualTo(ids);
    assertThat(ids(BANK, " --number amount --date date --ignore payee")).isEqualTo(ids);
    assertThat(ids("Account;DE12\nBalance;1,5\nPeriod;January\n\n" + BANK.replace(',', ';'), ""))
        .isEqualTo(ids);
    assertThat(ids(BANK.replace("amount\n", "amount\n2027-01-01,Rent,1\n"), ""))
        .hasSize(4)
        .containsAll(ids);
    assertThat(ids(json("[{'a':1,'b':2},{'b':2,'a':1}]"), " --id-prefix p/"))
        .containsExactly("p/43258cff783fe7036d8a4303", "p/43258cff783fe7036d8a4303-2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "50,-|19,90|50",
        "50,--|19,90|50",
        "50,–|19,90|50",
        "1.234,-|7|1234",
        "1'234.-|19.90|1234",
        "-50,-|19,90|-50",
        "(50,-)|19,90|-50",
        "50,00-|19,90|-50",
        "50-|19,90|-50"
      })
  void a_dash_in_place_of_the_cents_is_not_a_sign(String price, String other, String read)
      throws IOException {
    assertThat(steps("id;price\na;" + price + "\nb;" + other + "\n", "--number price").get(0))
        .endsWith("{\"price\":" + read + "}}");
  }

  @Test
  void rows_that_may_be_a_title_or_a_subtotal_get_one_notice_each() throws IOException {
    String table = "Rentals,Printed\nitem,price\nSaw,5\nSubtotal Bonn,5\nKöln Total,0\nDrill,7\n";
    Path file = Files.writeString(folder.resolve("rentals.csv"), table);
    assertThatThrownBy(() -> Fixtures.read(NOTE, file, "--generate-ids"))
        .hasMessageContainingAll("Line 2", "--header-line");
    assertThat(Fixtures.read(NOTE, file, "--generate-ids", "--skip-rows", "0").notices())
        .satisfiesExactly(
            notice -> assertThat(notice).contains("'Rentals, Printed'", "--header-line"),
            notice -> assertThat(notice).contains("Line 4", "'Subtotal Bonn'"));
  }

  @Test
  void a_table_without_a_header_does_not_lose_its_first_row() throws IOException {
    assertThatThrownBy(() -> ids(BANK.substring(BANK.indexOf('\n') + 1), ""))
        .hasMessageContainingAll("Line 1", "'2027-01-31'", "--header-line");
    assertThat(ids("name;2026;2027\nAda;1,5;2,5\nBob;1,5;\n", "")).hasSize(2);
    assertThat(ids("name\nAda\nBob\n", "")).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "31.01.2027|2027-01-31",
        "1/31/2027|2027-01-31",
        "31.01.27|2027-01-31",
        "2027/2/1|2027-02-01",
        "20270201|2027-02-01",
        "1-Feb-27|2027-02-01",
        "Monday, February 1st, 2027|2027-02-01",
        "1. März 2027|2027-03-01",
        "1/31/2027 12:05 AM|2027-01-31T00:05:00+01:00",
        "2027-07-01 10:00:00.25|2027-07-01T10:00:00.25+02:00",
        "2027-07-01T10:00+0530|2027-07-01T10:00:00+05:30",
        "2027-07-01 10:00 UTC|2027-07-01T10:00:00Z"
      })
  void dates_become_iso_8601(String cell, String expected) throws IOException {
    assertThat(steps("id;d\na;" + cell, "--date d --time-zone Europe/Berlin").get(0))
        .endsWith(json("{'d':'" + expected + "'}}"));
  }

  @Test
  void other_dates_or_an_option_decide_between_day_and_month() throws IOException {
    String ambiguous = "id,d\na,01/02/2027\n";
    assertThatThrownBy(() -> steps(ambiguous, "--date d"))
        .hasMessageContainingAll(
            "'01/02/2027' on line 2", "2027-02-01 or 2027-01-02", "--date-order mdy");
    assertThatThrownBy(() -> steps("id,d\na,27/02/01", "--date d")).hasMessageContaining("ymd");
    assertThat(steps(ambiguous, "--date d --date-order mdy").get(0)).contains("2027-01-02");
    assertThat(steps(ambiguous + "b,13/02/2027", "--date d").get(0)).contains("2027-02-01");
    assertThatThrownBy(() -> steps(ambiguous + "b,13/02/2027\nc,02/13/2027", "--date d"))
        .hasMessageContainingAll("line 3", "line 4", "--date-order");
    assertThat(steps(ambiguous, "--text d").get(0)).contains("01/02/2027");
  }

  @Test
  void a_date_that_does_not_exist_or_occurs_twice_is_rejected() throws IOException {
    assertThat(
            steps(
                "id,d\na,30.02.2027\nb,46418\nc,2027-10-31 02:30",
                "--date d --time-zone Europe/Berlin"))
        .satisfiesExactly(
            step -> assertThat(step).contains("is not a date"),
            step -> assertThat(step).contains("format the column as a date"),
            step -> assertThat(step).contains("clock change"));
  }

  @Test
  void flat_keeps_the_dots_of_all_names() throws IOException {
    assertThat(steps("id,a.b\nx,1", "--flat --command patch").get(0))
        .endsWith(json("{'a.b':'1'}}"));
  }
}
