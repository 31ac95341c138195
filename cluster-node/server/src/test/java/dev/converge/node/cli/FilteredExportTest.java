package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.testing.Loopback;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Exports of what an index selects, and plain CSV as LibreOffice opens it. */
@Timeout(300)
@Tag("integration")
class FilteredExportTest {
  private static final String ORDERS =
      """
      {"id":"001","status":"open","total":12.50,"day":"2027-01-09","at":"2027-01-09T23:30:00Z","zip":"01234","note":"=1+1","tags":["a","b"],"to":{"city":"Århus"}}
      {"id":"o2","status":"paid","total":1234.567,"day":"2027-01-10","at":"2027-01-10T08:00","zip":"1-2","note":"+49 30 1; \\"x\\"","card":1234567890123456789}
      {"id":"o3","status":"paid, late","total":-3,"day":"2027-02-30","zip":"1E5","note":"TRUE","lines":[{"sku":"tea"},{"sku":"jam"}]}
      {"id":"o4","status":"void","total":99,"day":"2027-01-11"}
      """;

  enum Status {
    NEW,
    APPROVED
  }

  record Expense(Status status, LocalDate day, BigDecimal amount, String centre) {}

  private static final class Expenses extends ReplicatedEntity<Expense, Expense, Expense> {
    @Override
    public Expense emptyState() {
      return new Expense(Status.NEW, LocalDate.EPOCH, BigDecimal.ZERO, "");
    }

    @Override
    public Effect<Expense> onCommand(Expense state, Expense command) {
      return Effect.persist(command);
    }

    @Override
    public Expense onEvent(Expense state, Expense event, EventContext context) {
      return event;
    }
  }

  @TempDir static Path folder;
  private static ConvergeNode node;
  private static String url;

  @BeforeAll
  static void start() throws Exception {
    Peer self = Loopback.peer("node-1");
    String settings =
        """
        converge.security.without-token = operate
        converge.indexes.expense.list = [status, day, amount, centre]
        converge.documents { order {}, copy {} }
        converge.indexes.order { list = [fields.status, fields.day, fields.total], tags = [fields.tags] }
        """;
    Path config =
        Files.writeString(
            folder.resolve("node.conf"), Loopback.closed(self, folder.resolve("data")) + settings);
    node =
        ConvergeNode.builder(ConfigLoader.load(config))
            .serve(EntityType.of("expense", Expenses::new))
            .start();
    url = "http://" + self.http();
    Path orders = Files.writeString(folder.resolve("orders.jsonl"), ORDERS);
    assertThat(run("import", "order", orders.toString())).startsWith("0 ");
  }

  @AfterAll
  static void stop() {
    node.stop();
  }

  /** Returns the exit code and the output. */
  private static String run(String... arguments) {
    StringWriter out = new StringWriter();
    int code =
        Main.dataCommandLine(arguments[0])
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(out))
            .execute(
                Stream.concat(Stream.of(arguments), Stream.of("--url", url))
                    .toArray(String[]::new));
    return code + " " + out;
  }

  private static Path export(String name, String... arguments) {
    Path file = folder.resolve(name);
    assertThat(
            run(
                Stream.concat(Stream.of("export", "--out", file.toString()), Stream.of(arguments))
                    .toArray(String[]::new)))
        .startsWith("0 ");
    return file;
  }

  private static List<String> lines(Path file) throws IOException {
    return Files.readString(file).substring(1).lines().toList();
  }

  @Test
  void anExportHasTheEntitiesThatFindSelectsInTheirOrder() throws IOException {
    String statuses = "fields.status=open, paid,\"paid, late\"";
    Path file =
        export(
            "some.csv",
            "order",
            "list",
            "--where",
            statuses,
            "--where",
            "fields.total > -5",
            "--sort",
            "fields.total",
            "--descending",
            "--columns",
            "fields.total,id,to.city,lines.sku");

    assertThat(lines(file))
        .containsExactly(
            "total,id,to.city,lines.sku",
            "1234.567,o2,,",
            "12.5,\"=\"\"001\"\"\",Århus,",
            "-3,o3,,\"tea, jam\"");
    assertThat(run("find", "order", "list", "--where", statuses, "--sort", "fields.total").lines())
        .containsExactly("0 o3", "001", "o2");
    assertThat(run("aggregate", "order", "list", "--where", "fields.day<2027-01-11"))
        .contains("1247.067");
  }

  @Test
  void anEntityWithSeveralEntriesIsExportedOnce() throws IOException {
    assertThat(lines(export("tags.csv", "order", "tags", "--from", "a", "--columns", "tags")))
        .containsExactly("tags", "\"a, b\"");
  }

  @Test
  void valuesAreReadAsTheStateHasThemOrRefused() {
    for (String centre : List.of("007", "7", "1.10", "8")) {
      assertThat(
              run(
                  "run",
                  "expense",
                  "e" + centre,
                  "expense",
                  "status=APPROVED",
                  "day=2027-01-04",
                  "amount:=100.50",
                  "centre=" + centre))
          .startsWith("0 ");
    }

    assertThat(run("find", "expense", "list", "--where", "centre=007,7,1.10", "--count"))
        .startsWith("0 3");
    assertThat(
            run(
                "find",
                "expense",
                "list",
                "--where",
                "centre!=7",
                "--where",
                "amount>=\"100\"",
                "--where",
                "day>=2027-01",
                "--count"))
        .startsWith("0 3");
    assertThat(run("find", "expense", "list", "--where", "day>=04.01.2028"))
        .contains("has ISO 8601 dates");
    assertThat(run("find", "expense", "list", "--where", "amount=much")).contains("has numbers");
    assertThat(run("find", "expense", "list", "approved")).contains("[\"NEW\",\"APPROVED\"]");
    assertThat(run("export", "expense", "list", "--from", "2027-01-10"))
        .contains("column 'status' has the values");
  }

  @Test
  void mistakesAreNamed() {
    String out = folder.resolve("mistake.csv").toString();
    assertThat(run("export", "order", "--where", "fields.total>1")).contains("Specify the INDEX");
    assertThat(run("find", "order", "list", "--where", "fields.total"))
        .contains("put it in quotes");
    assertThat(run("find", "order", "list", "--where", "fields.total==1")).startsWith("2 ");
    assertThat(
            run("find", "order", "list", "--where", "fields.total=1", "--where", "fields.total=2"))
        .contains("separate several values with commas");
    assertThat(run("find", "order", "list", "--where", "fields.status>7"))
        .contains("If 7 is a string");
    assertThat(run("find", "order", "list", "open,paid")).contains("use --where");
    assertThat(run("export", "order", "--columns", "id", "--format", "jsonl"))
        .contains("write CSV");
    assertThat(run("export", "order", "--decimal", "comma")).contains("require --plain");
    assertThat(run("export", "order", "--columns", "id,totl", "--out", out))
        .contains("[totl] are empty");
  }

  @Test
  void aFilteredTypedExportImportsBackEqual() throws IOException {
    String filter = "fields.status!=void";
    Path typed = export("typed.csv", "order", "list", "--where", filter);

    assertThat(run("import", "copy", typed.toString())).startsWith("0 ");
    assertThat(Files.readAllLines(export("copy.jsonl", "copy")))
        .hasSize(3)
        .containsExactlyInAnyOrderElementsOf(
            Files.readAllLines(export("original.jsonl", "order", "list", "--where", filter)));
  }

  /** The filters give only the delimiter, the encoding and the locale, as a user's defaults do. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"point|44,34,76,1,,1033", "comma|59,34,76,1,,1031"})
  void libreOfficeOpensAmountsDatesAndStringsAsWhatTheyAre(String mark, String filter)
      throws Exception {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(it -> Files.isExecutable(Path.of(it, "soffice"))),
        "LibreOffice is not installed");
    Path csv =
        export(
            mark + ".csv", "order", "--plain", "--decimal", mark, "--time-zone", "Europe/Berlin");
    Process office =
        new ProcessBuilder(
                "soffice",
                "-env:UserInstallation=" + folder.resolve("profile").toUri(),
                "--headless",
                "--infilter=CSV:" + filter,
                "--convert-to",
                "fods",
                "--outdir",
                folder.toString(),
                csv.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(office.getInputStream().readAllBytes(), UTF_8);
    assertThat(office.waitFor()).as(output).isZero();

    assertThat(sheet(folder.resolve(mark + ".fods")))
        .containsExactly(
            List.of(
                "id", "at", "card", "day", "lines", "note", "status", "tags", "to.city", "total",
                "zip"),
            List.of(
                "001",
                "date 2027-01-10T00:30:00",
                "date 2027-01-09",
                "'=1+1",
                "open",
                "a, b",
                "Århus",
                "float 12.5",
                "01234"),
            List.of(
                "o2",
                "date 2027-01-10T08:00:00",
                "1234567890123456789",
                "date 2027-01-10",
                "'+49 30 1; \"x\"",
                "paid",
                "float 1234.567",
                "1-2"),
            List.of(
                "o3",
                "2027-02-30",
                "[{\"sku\":\"tea\"},{\"sku\":\"jam\"}]",
                "TRUE",
                "paid, late",
                "float -3",
                "1E5"),
            List.of("o4", "date 2027-01-11", "void", "float 99"));
  }

  /** Returns the cells that are not empty: strings as they are, others with their type. */
  private static List<List<String>> sheet(Path file) throws Exception {
    NodeList rows =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(file.toFile())
            .getElementsByTagName("table:table-row");
    List<List<String>> sheet = new ArrayList<>();
    for (int row = 0; row < rows.getLength(); row++) {
      NodeList cells = ((Element) rows.item(row)).getElementsByTagName("table:table-cell");
      sheet.add(new ArrayList<>());
      for (int column = 0; column < cells.getLength(); column++) {
        Element cell = (Element) cells.item(column);
        String type = cell.getAttribute("office:value-type");
        if (type.equals("string")) {
          sheet.getLast().add(cell.getTextContent().strip());
        } else if (!type.isEmpty()) {
          sheet
              .getLast()
              .add(
                  type
                      + " "
                      + cell.getAttribute("office:value")
                      + cell.getAttribute("office:date-value"));
        }
      }
    }
    return sheet;
  }
}
