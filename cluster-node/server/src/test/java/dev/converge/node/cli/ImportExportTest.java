package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.client.ConvergeClient;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.transfer.Workbooks;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.json.Json;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Modes;
import dev.converge.node.testing.Stock;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The commands import and export at a real node. */
@Timeout(120)
@Tag("integration")
@Tag("any-partitions")
class ImportExportTest {
  sealed interface Change {}

  record Restore(String owner, long balance) implements Change {}

  static final class Balance {
    public final String owner;
    public final long balance;
    private int changes;

    Balance(String owner, long balance) {
      this.owner = owner;
      this.balance = balance;
    }
  }

  private static final class Account extends ReplicatedEntity<Change, Change, Balance> {
    @Override
    public Balance emptyState() {
      return new Balance("", 0);
    }

    @Override
    public Effect<Change> onCommand(Balance state, Change command) {
      return Effect.persist(command);
    }

    @Override
    public Balance onEvent(Balance state, Change event, EventContext context) {
      Restore restore = (Restore) event;
      Balance next = new Balance(restore.owner(), restore.balance());
      next.changes = state.changes + 1;
      return next;
    }
  }

  private static final EntityType<Change, Change, Balance> ACCOUNT =
      EntityType.of("account", Account::new);

  @TempDir static Path data;
  private static ConvergeNode node;
  private static ConvergeClient client;
  private static String url;

  @TempDir Path folder;

  @BeforeAll
  static void start() throws Exception {
    data.toFile().setReadable(true, false); // as an earlier release left it
    DocumentTypeConfig note =
        new DocumentTypeConfig(
            Resolver.FIELD_MERGE, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE);
    NodeConfig config =
        Loopback.config(Loopback.peer("node-1"), data).documents(Map.of("note", note)).build();
    node =
        ConvergeNode.builder(config)
            .serve(ACCOUNT.withFinalHook(event -> CompletableFuture.completedFuture("done")))
            .serve(Stock.TYPE)
            .start();
    url = "http://" + config.http();
    client = ConvergeClient.of(URI.create(url));
  }

  @AfterAll
  static void stop() {
    client.close();
    node.stop();
  }

  private static String[] withUrl(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--url", url));
    return all.toArray(String[]::new);
  }

  /** Returns the exit code and the output. */
  private static String run(String... arguments) {
    StringWriter out = new StringWriter();
    int code =
        Main.dataCommandLine(arguments[0])
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(out))
            .execute(withUrl(arguments));
    return code + " " + out;
  }

  private String write(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content).toString();
  }

  private static JsonNode json(String text) {
    return Json.read(text.replace('\'', '"').getBytes(UTF_8));
  }

  /** Reads a state without the export, and without the element ids of a text or list. */
  private static JsonNode state(String type, String id) {
    ObjectNode state =
        (ObjectNode) client.entities(type).get(id).toCompletableFuture().join().state();
    state.remove("runs");
    return Json.read(Json.write(state));
  }

  private Path export(String type, String prefix, String extension) {
    Path file = folder.resolve(type + "-" + prefix + "." + extension);
    assertThat(run("export", type, "--prefix", prefix, "--out", file.toString())).startsWith("0 ");
    return file;
  }

  private static long recordedBatches(Path progress) throws IOException {
    return Files.exists(progress)
        ? Json.read(Files.readAllBytes(progress)).path("batches").asLong()
        : 0;
  }

  private String invoices(int from, int to) throws IOException {
    Stream<String> rows =
        IntStream.range(from, to)
            .mapToObj(n -> Workbooks.row("<c s='1'><v>" + n + "</v></c>", "x"));
    Path file = folder.resolve(from + "-" + to + ".xlsx");
    return Workbooks.write(
            file,
            Stream.concat(Stream.of(Workbooks.row("id", "v")), rows),
            Stream.of(),
            "\"INV-\"0000",
            "")
        .toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--read-as=0.4.0", "--read-as 0.5.0"})
  void the_removed_option_for_other_ids_names_the_remedy(String option) throws IOException {
    String[] command =
        Stream.concat(Stream.of("import", "note", invoices(700, 703)), Stream.of(option.split(" ")))
            .toArray(String[]::new);
    assertThat(run(command))
        .startsWith("2 ")
        .contains("--read-as was removed", "again under other ids", "delete the option");
  }

  @Test
  void an_interrupted_import_of_an_earlier_release_does_not_continue_under_other_ids()
      throws IOException {
    String file = invoices(800, 803);
    Path progress = Path.of(file + ".progress");
    String earlier = "{\"version\":1,\"fingerprint\":\"f\",\"batches\":1,\"finished\":false}";
    Files.writeString(progress, earlier);
    assertThat(run("import", "note", file))
        .startsWith("1 ")
        .contains(progress.toString(), "--read-as 0.4.0", "converge import of 0.7.0");
    assertThat(progress).hasContent(earlier);

    Files.writeString(progress, earlier.replace("}", ",\"standardReading\":true}"));
    assertThat(run("import", "note", file)).contains("importing all rows", "Created: 3,");
  }

  @Test
  void each_row_is_applied_once_although_the_importer_is_killed() throws Exception {
    StringBuilder rows = new StringBuilder("invoice,item\n");
    Map<String, Map<String, Integer>> expected = new TreeMap<>();
    Random random = new Random(41);
    for (int row = 0; row < 3_000; row++) {
      // Over 1,000 carts, so that the export has several pages.
      String cart = "kill" + row * 2 / 5;
      String item = "0" + random.nextInt(3);
      rows.append(cart).append(',').append(item).append('\n');
      expected.computeIfAbsent(cart, id -> new TreeMap<>()).merge(item, 1, Integer::sum);
    }
    String file = write("items.csv", rows.toString());
    Path progress = Path.of(file + ".progress");
    String[] command = {
      "import", "cart", file, "--id", "invoice", "--command", "add", "--batch-size", "10"
    };
    try (Launched importer = Launched.run(withUrl(command))) {
      await()
          .atMost(Duration.ofSeconds(60))
          .pollInterval(Duration.ofMillis(2))
          .until(() -> recordedBatches(progress) >= 100);
      importer.signal("KILL");
      assertThat(importer.awaitExit()).as("the exit code after SIGKILL").isEqualTo(137);
    }
    // An older progress file makes certain that committed batches are sent again.
    ObjectNode recorded = (ObjectNode) Json.read(Files.readAllBytes(progress));
    Files.write(progress, Json.write(recorded.put("batches", recordedBatches(progress) - 3)));
    assertThat(run(command)).startsWith("0 ").contains("Resuming", "Imported rows: 3,000");
    assertThat(progress).doesNotExist();

    Map<String, JsonNode> exported = new TreeMap<>();
    List<String> lines = Files.readAllLines(export("cart", "kill", "jsonl"));
    for (String line : lines) {
      JsonNode entity = json(line);
      exported.put(entity.path("id").asText(), entity.path("state").path("items"));
    }
    assertThat(lines).hasSize(expected.size());
    assertThat(exported.keySet()).isEqualTo(expected.keySet());
    expected.forEach((cart, items) ->
        assertThat(String.valueOf(exported.get(cart)))
            .as(cart)
            .isEqualTo(Json.tree(items).toString()));
  }

  @Test
  void the_same_rows_apply_again_only_under_a_new_label() throws IOException {
    String file = write("visits.csv", "id,by\nagain,2\nagain,2\n");
    assertThat(run("import", "counter", file, "--command", "increment", "--dry-run"))
        .startsWith("0 ")
        .contains("line 2: again {\"by\":2,\"command\":\"increment\"}", "Valid rows: 2");
    assertThat(state("counter", "again").path("value").asInt()).isZero();
    assertThat(run("import", "counter", file, "--command", "increment")).startsWith("0 ");
    String resaved = write("copy.csv", "By;ID\r\n2;again\r\n\r\n2;again\r\n");
    assertThat(run("import", "counter", resaved, "--command", "increment"))
        .startsWith("0 ")
        .contains("Imported rows: 0,", "skipped: 2.", "--label");
    assertThat(state("counter", "again").path("value").asInt()).isEqualTo(4);
    assertThat(
            run("import", "counter", file, "--command", "increment", "--label", "2", "--majority"))
        .startsWith("0 ");
    assertThat(state("counter", "again").path("value").asInt()).isEqualTo(8);
  }

  @Test
  void rejected_rows_can_be_corrected_and_imported() throws IOException {
    String rows =
        "id,command,item,quantity\nr1,add,tea,1\nr1,checkout,,\nr1,add,late,1\nr2,add,tea,many\n";
    String file = write("carts.csv", rows);
    assertThat(run("import", "cart", file)).startsWith("1 ").contains("rows: 2, rejected: 2");
    Path rejects = Path.of(file + ".rejected.csv");
    assertThat(Files.readAllLines(rejects))
        .hasSize(3)
        .anySatisfy(line -> assertThat(line).startsWith("4,").contains("checked out", "late"))
        .anySatisfy(line -> assertThat(line).startsWith("5,").contains("is not a number"));

    write("carts.csv", rows.replace("many", "3"));
    assertThat(run("import", "cart", file)).startsWith("1 ").contains("applied twice");

    Files.writeString(
        rejects, Files.readString(rejects).replace(",many", ",3").replace(",r1,", ",r3,"));
    assertThat(run("import", "cart", rejects.toString())).startsWith("0 ");
    assertThat(state("cart", "r1").toString()).contains("{\"tea\":1}", "true");
    assertThat(state("cart", "r2").toString()).contains("{\"tea\":3}");
    assertThat(state("cart", "r3").toString()).contains("{\"late\":1}");
  }

  /** Imports states, exports them, and imports each export under other ids. */
  private void assertRoundTrip(String type, List<String> states, String... options)
      throws IOException {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < states.size(); i++) {
      lines.append(json("{'id':'source" + i + "','state':" + states.get(i) + "}")).append('\n');
    }
    Map<String, String> files = new TreeMap<>();
    files.put("source", write(type + ".jsonl", lines.toString()));
    for (String prefix : List.of("source", "jsonl", "csv")) {
      if (!files.containsKey(prefix)) {
        String exported = Files.readString(export(type, "source", prefix));
        files.put(prefix, write(type + "-copy." + prefix, exported.replace("source", prefix)));
      }
      List<String> command = new ArrayList<>(List.of("import", type));
      command.add(files.getOrDefault(prefix, ""));
      command.addAll(List.of(options));
      assertThat(run(command.toArray(String[]::new))).as(type + " " + prefix).startsWith("0 ");
      for (int i = 0; i < states.size(); i++) {
        Object actual = state(type, prefix + i);
        assertThat(actual).as(type + " " + prefix + i).isEqualTo(json(states.get(i)));
      }
    }
  }

  @Test
  void an_export_of_any_built_in_type_imports_to_equal_states() throws IOException {
    assertRoundTrip(
        "note",
        List.of(
            "{'fields':{'id':'=1+1','zip':'007','n':1.234,'tags':[1,{'a':''}]},'deleted':false}",
            "{'fields':{'zip':7,'n':123456789012345678901234567890},'deleted':false}",
            "{'fields':{},'deleted':false}"));
    assertRoundTrip(
        "cart",
        List.of(
            "{'items':{'007':2,'tea':1},'checkedOut':true}",
            "{'items':{'tea':5},'checkedOut':false}"));
    assertRoundTrip("counter", List.of("{'value':-12345678901234567890}", "{'value':3}"));
    assertRoundTrip("text", List.of("{'text':' two\\nlines '}", "{'text':'=A1'}"));
    assertRoundTrip("list", List.of("{'elements':[1,'x',{'a':true}]}"));
    assertRoundTrip(
        "value",
        List.of(
            "{'type':'pncounter','value':0}",
            "{'type':'pncounter','value':-4}",
            "{'type':'gset','value':['a','b']}",
            "{'type':'orset','value':[]}",
            "{'type':'rwset','value':[1,2]}",
            "{'type':'lwwregister','value':'007'}",
            "{'type':'mvregister','value':[{'a':1}]}",
            "{'type':'ewflag','value':false}",
            "{'type':'dwflag','value':true}",
            "{'type':'lwwmap','value':{}}",
            "{'type':'lwwmap','value':{'a':1,'b':[2]}}"));
  }

  private static void delete(String id) {
    assertThat(run("run", "note", id, "delete")).startsWith("0 ");
  }

  @Test
  void the_summary_counts_what_each_row_did() throws IOException {
    run("import", "note", write("old.csv", "id,n\nsum1,1\nsum2,2\nsum3,3\n"));
    delete("sum3");
    String file = write("new.csv", "id,n\nsum1,1\nsum2,9\nsum3,3\nsum4,4\nsum4,5\n,6\n");
    assertThat(run("import", "note", file, "--last-row-wins"))
        .contains(
            "Imported rows: 5, rejected: 1.", "Created: 2, changed: 2, unchanged: 1, skipped: 0.")
        .doesNotContain("unknown");
    assertThat(state("note", "sum4").at("/fields/n").asText()).isEqualTo("5");
    assertThat(run("import", "note", file, "--last-row-wins"))
        .contains("Imported rows: 0,", "skipped: 5.");
  }

  @Test
  void two_rows_with_one_id_stop_the_import_before_it_writes() throws IOException {
    String file = write("twice.csv", "id,n\nonce,1\ntwice,2\ntwice,3\n");
    for (String result :
        List.of(run("import", "note", file), run("import", "note", file, "--dry-run"))) {
      assertThat(result)
          .startsWith("1 ")
          .contains("Line 4 would overwrite line 3: both have the id 'twice'.", "--last-row-wins");
    }
    assertThat(state("note", "once").at("/fields/n").isMissingNode()).isTrue();
    assertThat(Path.of(file + ".progress")).doesNotExist();
  }

  @Test
  void other_users_can_read_neither_the_data_nor_its_copies() throws IOException {
    String file = write("private.csv", "id,n\nprivate1,1\n,2\n");
    assertThat(run("import", "note", file)).contains("rejected: 1");
    Path backup = folder.resolve("private.backup");
    assertThat(new CommandLine(new BackupCommand()).execute(withUrl("--out", backup.toString())))
        .isZero();
    for (Path each :
        List.of(data, backup, export("note", "private", "csv"), Path.of(file + ".rejected.csv"))) {
      Modes.assertPrivate(each);
    }
  }

  @Test
  void an_export_brings_deleted_documents_back_each_time() throws IOException {
    run("import", "note", write("first.csv", "id,name\nback1,Ada\nback2,Bob\n"));
    for (String format : List.of("jsonl", "csv")) {
      String file = export("note", "back", format).toString();
      for (int round = 0; round < 2; round++) {
        delete("back1");
        assertThat(run("import", "note", file)).startsWith("0 ").contains("Created: 1, changed: 0");
        assertThat(state("note", "back1").at("/fields/name").asText()).isEqualTo("Ada");
      }
    }
  }

  private String importState(String type, String id, String state) throws IOException {
    return run(
        "import",
        type,
        write(id + ".jsonl", json("{'id':'" + id + "','state':" + state + "}") + "\n"));
  }

  @Test
  void a_state_replaces_the_present_one_of_every_built_in_type() throws IOException {
    String table =
        """
        note {'fields':{'a':1},'deleted':false} {'fields':{'b':2},'deleted':false}
        counter {'value':100} {'value':0}
        cart {'items':{'a':1,'b':2},'checkedOut':false} {'items':{'b':3},'checkedOut':false}
        text {'text':'a😀b'} {'text':''}
        list {'elements':[1,2]} {'elements':[2]}
        value {'type':'pncounter','value':5} {'type':'pncounter','value':-1}
        value {'type':'orset','value':[1,2]} {'type':'orset','value':[2,3]}
        value {'type':'rwset','value':['a']} {'type':'rwset','value':[]}
        value {'type':'lwwmap','value':{'a':1,'b':1}} {'type':'lwwmap','value':{'b':2}}
        value {'type':'mvregister','value':[1]} {'type':'mvregister','value':[2]}
        value {'type':'dwflag','value':true} {'type':'dwflag','value':false}
        """;
    int number = 0;
    for (String line : table.lines().toList()) {
      String[] cells = line.split(" ");
      String id = "replaced" + number++;
      assertThat(importState(cells[0], id, cells[1])).as(line).contains("Created: 1,");
      assertThat(importState(cells[0], id, cells[1])).as(line).contains("unchanged: 1,");
      for (String state : List.of(cells[2], cells[1], cells[2])) {
        assertThat(importState(cells[0], id, state)).as(line).contains(" changed: 1,");
        assertThat((Object) state(cells[0], id)).as(line).isEqualTo(json(state));
      }
    }
  }

  @Test
  void a_state_that_an_entity_cannot_reach_is_rejected_and_changes_nothing() throws IOException {
    String table =
        """
        cart {'items':{'a':1},'checkedOut':true} {'items':{'a':1},'checkedOut':false}
        value {'type':'gset','value':['a']} {'type':'gset','value':['b']}
        value {'type':'ewflag','value':true} {'type':'dwflag','value':true}
        """;
    int number = 0;
    for (String line : table.lines().toList()) {
      String[] cells = line.split(" ");
      String id = "fixed" + number++;
      assertThat(importState(cells[0], id, cells[1])).startsWith("0 ");
      assertThat(importState(cells[0], id, cells[2])).as(line).contains("rows: 0, rejected: 1");
      assertThat(folder.resolve(id + ".jsonl.rejected.jsonl")).content().contains("another id");
      assertThat((Object) state(cells[0], id)).as(line).isEqualTo(json(cells[1]));
    }
  }

  @Test
  void an_export_without_entities_imports_no_rows() {
    for (String format : List.of("jsonl", "csv")) {
      assertThat(run("import", "cart", export("cart", "absent", format).toString()))
          .startsWith("0 ")
          .contains("Imported rows: 0");
    }
  }

  @Test
  void an_export_names_the_fields_that_it_omits() {
    assertThat(run("export", "account", "--out", folder.resolve("a.jsonl").toString()))
        .contains("omits the fields [Balance.changes]");
    assertThat(run("export", "stock", "--out", folder.resolve("s.jsonl").toString()))
        .startsWith("0 ")
        .doesNotContain("omits");
  }

  @Test
  void a_custom_type_needs_a_command_and_announces_its_hooks() throws IOException {
    assertRoundTrip("account", List.of("{'owner':'007','balance':-5}"), "--command", "restore");
    assertThat(run("import", "account", folder.resolve("account.jsonl").toString()))
        .startsWith("1 ")
        .contains("has hooks", "--command with one of: restore", "onRestore");
  }

  @Test
  void the_export_of_a_custom_type_is_restored_without_a_command() throws IOException {
    String shelf =
        "{'pieces':7,'tags':['b','007','a'],'counted':'2027-01-01T10:00:00Z','weight':0.1}";
    String row = ("{'id':'moved','state':" + shelf + "}").replace('\'', '"');
    assertThat(run("import", "stock", write("stock.jsonl", row)))
        .startsWith("0 ")
        .contains("Created: 1");
    JsonNode exported = state("stock", "moved");
    assertThat(exported.path("tags")).hasSize(3);
    for (String extension : List.of("jsonl", "csv")) {
      String file = export("stock", "moved", extension).toString();
      assertThat(run("import", "stock", file)).startsWith("0 ").contains("unchanged: 1");
      assertThat(run("run", "stock", "moved", "received", "pieces:=5")).contains("12");
      assertThat(run("import", "stock", file)).startsWith("0 ").contains(" changed: 1");
      assertThat(state("stock", "moved")).isEqualTo(exported);
    }
  }

  @Test
  void a_custom_state_that_would_not_be_restored_exactly_is_rejected() throws IOException {
    String rows =
        """
        {"id":"odd-1","state":{"tags":[],"weight":0}}
        {"id":"odd-2","state":{"pieces":1.5,"tags":[],"weight":0}}
        {"id":"odd-3","state":{"pieces":1,"tags":[],"weight":0,"colour":"red"}}
        {"id":"odd-4","state":{"pieces":-1,"tags":[],"weight":0}}
        {"id":"odd-5","state":{"pieces":1,"tags":[],"weight":0}}
        """;
    String file = write("odd.jsonl", rows);
    assertThat(run("import", "stock", file)).startsWith("1 ").contains("rows: 1, rejected: 4");
    assertThat(Files.readAllLines(Path.of(file + ".rejected.jsonl")))
        .satisfiesExactly(
            line -> assertThat(line).contains("in the fields [pieces]"),
            line -> assertThat(line).contains("in the fields [pieces]"),
            line -> assertThat(line).contains("field 'colour' is unknown"),
            line -> assertThat(line).contains("do not lead to the imported state"));
    assertThat(Files.readAllLines(export("stock", "odd", "jsonl")))
        .singleElement()
        .asString()
        .contains("odd-5");
  }

  @Test
  void generated_ids_keep_identical_rows_and_do_not_duplicate_an_overlap() throws IOException {
    String january = "Day;Amount\n31.01.2027;-3,50\n31.01.2027;-3,50\n";
    String both = january.replace("Amount\n", "Amount\n01.02.2027;9,00\n");
    String options = " --generate-ids --id-prefix bank/ --date day --number amount";
    for (String file :
        List.of(write("1.csv", january), write("1.csv", january), write("2.csv", both))) {
      List<String> arguments = new ArrayList<>(List.of("import", "note", file));
      arguments.addAll(List.of(options.strip().split(" ")));
      assertThat(run(arguments.toArray(String[]::new))).startsWith("0 ");
    }
    assertThat(
            run("list", "note", "--prefix", "bank/", "--states")
                .lines()
                .filter(line -> line.contains("bank/")))
        .hasSize(3)
        .filteredOn(line -> line.contains("2027-01-31") && line.contains("-3.5"))
        .hasSize(2);
  }

  @Test
  @Tag("full")
  @Timeout(3_000)
  void a_workbook_of_500_000_rows_imports_with_the_heap_of_one_of_50_000() throws Exception {
    for (int rows : new int[] {50_000, 500_000}) {
      Path file = Workbooks.distinct(folder.resolve(rows + ".xlsx"), "sheet-" + rows + "-", rows);
      List<String> command =
          new ArrayList<>(
              List.of(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Xmx32m",
                  "-XX:+UseSerialGC",
                  "-cp",
                  System.getProperty("java.class.path"),
                  Main.class.getName()));
      command.addAll(List.of(withUrl("import", "note", file.toString())));
      Path log = folder.resolve("import.log");
      Process importer =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try {
        assertThat(importer.waitFor(1_400, TimeUnit.SECONDS)).isTrue();
      } finally {
        importer.destroyForcibly();
      }
      assertThat(Files.readString(log).replace(",", ""))
          .contains("Imported rows: " + rows + " rejected: 0");
      assertThat(state("note", "sheet-" + rows + "-" + rows).at("/fields/name").asText())
          .isEqualTo("Customer number " + rows);
    }
  }

  @Test
  void mistakes_name_their_remedy() throws IOException {
    String file = write("rows.csv", "id\na\n");
    assertThat(run("import", "nothing", file)).startsWith("1 ").contains("not found", "cart");
    assertThat(run("import", "cart", file, "--command", "buy")).contains("Choose from: add");
    assertThat(run("import", "cart", file, "--batch-size", "0")).startsWith("2 ");
    assertThat(run("export", "cart", "--out", file)).startsWith("1 ").contains("already exists");
  }
}
