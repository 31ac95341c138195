package dev.converge.node.cli;

import static dev.converge.node.testing.Waits.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.client.Batch;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.EntityPage;
import dev.converge.client.Queued;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.StoredStates;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.node.testing.NodeFixture;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends generated numbers, times and texts through each interface, and compares with the kit. */
@Tag("integration")
class ValuesAsSentTest {
  record Note(
      BigDecimal price,
      long count,
      double weight,
      Instant at,
      OffsetDateTime offset,
      ZonedDateTime zoned,
      LocalDate on,
      Duration span,
      String text) {}

  /** Has the command, and its text, which shows what the handler got before any codec saw it. */
  record Seen(Optional<Note> note, String asText) {}

  private static final class Witness extends ReplicatedEntity<Note, Seen, Seen> {
    @Override
    public Seen emptyState() {
      return new Seen(Optional.empty(), "");
    }

    @Override
    public Effect<Seen> onCommand(Seen state, Note note) {
      return Effect.persist(new Seen(Optional.of(note), note.toString()));
    }

    @Override
    public Effect<Seen> onRestore(Seen state, Seen exported) {
      return Effect.persist(exported);
    }

    @Override
    public Seen onEvent(Seen state, Seen seen, EventContext context) {
      return seen;
    }
  }

  private static final EntityType<Note, Seen, Seen> WITNESS = type("witness");
  private static final HostedType<Note, Seen, Seen> SERVED = HostedType.of(WITNESS);
  private static final List<String> PRICES =
      List.of("100.00", "12.50", "0.00", "100", "1.234", "-1.000", "0.00001", "10000000.0");
  private static final List<String> PIECES =
      List.of(
          "\033[32m",
          "\1",
          "é",
          "😀",
          "\"",
          ",",
          ";",
          "\\",
          " x ",
          "x\nx",
          "1.0",
          "null",
          "\u2028x");
  private static final List<String> ZONES = List.of("UTC", "Europe/Berlin", "Asia/Kathmandu");
  private static final List<Note> NOTES = new ArrayList<>();

  @RegisterExtension
  static final NodeFixture NODE =
      new NodeFixture()
          .building(node -> node.serve(WITNESS).serve(type("jsonl")).serve(type("csv")));

  @TempDir static Path folder;

  private static EntityType<Note, Seen, Seen> type(String name) {
    return EntityType.of(name, Witness::new).withStates();
  }

  @BeforeAll
  static void start() throws Exception {
    NODE.start(folder.resolve("node"));
    Random random = new Random(Long.getLong("converge.seed", 1));
    for (int i = 0; i < 60; i++) {
      long digits = (random.nextLong() >> random.nextInt(64)) / 100 * 100;
      Instant at = Instant.ofEpochSecond(random.nextLong(1L << 33), nanos(random));
      ZonedDateTime zoned = at.atZone(ZoneId.of(ZONES.get(i % ZONES.size())));
      NOTES.add(
          new Note(
              i < PRICES.size()
                  ? new BigDecimal(PRICES.get(i))
                  : BigDecimal.valueOf(digits, random.nextInt(12)),
              random.nextLong() >> random.nextInt(64),
              i % 2 == 0
                  ? random.nextInt(1_000) * 10
                  : random.nextGaussian() * Math.pow(10, i - 30),
              at,
              zoned.toOffsetDateTime(),
              zoned,
              zoned.toLocalDate(),
              Duration.ofSeconds(random.nextInt(), nanos(random)),
              // A CSV cell loses the white space around it.
              random.ints(4, 0, PIECES.size()).mapToObj(PIECES::get).collect(joining()).strip()));
    }
  }

  private static int nanos(Random random) {
    return List.of(0, 120_000_000, random.nextInt(1_000_000_000)).get(random.nextInt(3));
  }

  /** Returns the fields as an application would pass them to a client. */
  private static Map<String, Object> fields(int i) {
    Note note = NOTES.get(i);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("price", note.price());
    fields.put("count", note.count());
    fields.put("weight", note.weight());
    fields.put("at", note.at());
    fields.put("offset", note.offset());
    fields.put("zoned", note.zoned());
    fields.put("on", note.on());
    fields.put("span", note.span());
    fields.put("text", note.text());
    return fields;
  }

  /** Builds the JSON without the conversions that are being tested. */
  private static ObjectNode body(int i) {
    ObjectNode body = Json.object().put("command", "note");
    fields(i).forEach((name, it) -> body.putPOJO(name, it instanceof Number ? it : it.toString()));
    return body;
  }

  private static Command command(int i) {
    Command command = Command.of("note");
    for (Map.Entry<String, Object> field : fields(i).entrySet()) {
      command = command.with(field.getKey(), field.getValue());
    }
    return command;
  }

  private static <T> List<T> each(IntFunction<T> action) {
    return IntStream.range(0, NOTES.size()).mapToObj(action).toList();
  }

  private static Seen inKit(Note note) {
    return EntityTestKit.of(WITNESS, "a").at("a").run(note).state();
  }

  private static Seen stored(String type, String id) {
    return NODE.node().entities().get(served(type), id).get().toCompletableFuture().join().state();
  }

  @SuppressWarnings("unchecked") // all are witnesses
  private static EntityType<Note, Seen, Seen> served(String name) {
    return (EntityType<Note, Seen, Seen>)
        NODE.node().types().stream()
            .map(HostedType::type)
            .filter(it -> it.name().equals(name))
            .findAny()
            .orElseThrow();
  }

  private static void assertArrived(String type, String prefix) {
    for (int i = 0; i < NOTES.size(); i++) {
      assertThat(stored(type, prefix + i)).isEqualTo(inKit(NOTES.get(i)));
    }
  }

  @Test
  void theKitGivesTheHandlerItsCommandAlsoFromJsonAndKeepsItInASnapshot() {
    var snapshots = StoredStates.current(WITNESS.states());
    for (int i = 0; i < NOTES.size(); i++) {
      Seen seen = inKit(NOTES.get(i));
      assertThat(seen).isEqualTo(new Seen(Optional.of(NOTES.get(i)), NOTES.get(i).toString()));
      assertThat(inKit(SERVED.parseCommand(body(i).toString()))).isEqualTo(seen);
      assertThat(WITNESS.states().decode(snapshots.encode(seen))).isEqualTo(seen);
    }
  }

  @Test
  void inJavaAndAcrossARestart() throws Exception {
    each(i ->
        NODE.node()
            .entities()
            .get(WITNESS, "java" + i)
            .run(NOTES.get(i))
            .toCompletableFuture()
            .join());
    NODE.start(folder.resolve("node"));
    assertArrived("witness", "java");
  }

  @Test
  void overHttpAndBackAsText() {
    for (int i = 0; i < NOTES.size(); i++) {
      String path = "/v1/entities/witness/http" + i;
      JsonNode shown =
          NODE.post(path + "?numbers=text", body(i)).expect(200).body().at("/state/note");
      assertThat(shown.path("price").asText()).isEqualTo(NOTES.get(i).price().toPlainString());
      ObjectNode again = shown.deepCopy();
      again.put("command", "note").put("weight", NOTES.get(i).weight());
      NODE.post("/v1/entities/witness/text" + i, again).expect(200);
    }
    assertArrived("witness", "http");
    assertArrived("witness", "text");
  }

  @Test
  void throughTheJavaClientAndBack() {
    try (ConvergeClient client = ConvergeClient.of(URI.create(NODE.url()))) {
      var witnesses = client.entities("witness");
      witnesses.batch(each(i -> new Queued("bulk" + i, command(i)))).toCompletableFuture().join();
      for (int i = 0; i < NOTES.size(); i++) {
        client
            .run(new Batch().add("witness", "batch" + i, command(i)))
            .toCompletableFuture()
            .join();
        JsonNode shown =
            witnesses
                .run("client" + i, command(i))
                .toCompletableFuture()
                .join()
                .state()
                .path("note");
        assertThat(shown.path("price").decimalValue()).isEqualTo(NOTES.get(i).price());
        assertThat(new EntityPage.Item("", shown).state(Note.class)).isEqualTo(NOTES.get(i));
      }
    }
    List.of("client", "bulk", "batch").forEach(prefix -> assertArrived("witness", prefix));
  }

  @Test
  void fromAJavaDeviceThatRestartsOffline() {
    EdgeConfig config =
        EdgeConfig.in(folder.resolve("phone").toFile()).gateway(NODE.url()).type(SERVED);
    try (EdgeClient phone = EdgeClient.open(config)) {
      phone.pause();
      each(i ->
          phone
              .entity("witness", "phone" + i)
              .write(((ObjectNode) Json.tree(fields(i))).put("command", "note")));
    }
    try (EdgeClient phone = EdgeClient.open(config)) {
      assertThat(phone.sync().join().error()).isNull();
      await("the writes have arrived").untilAsserted(() -> assertArrived("witness", "phone"));
      assertThat(each(i -> SERVED.parseState(phone.entity("witness", "phone" + i).view().value())))
          .isEqualTo(each(i -> inKit(NOTES.get(i))));
    }
  }

  @Test
  void fromAJavaScriptDeviceWhichSendsExactNumbersAsStrings() throws Exception {
    ArrayNode writes = Json.array();
    for (int i = 0; i < NOTES.size(); i++) {
      Note note = NOTES.get(i);
      writes
          .addArray()
          .add("witness")
          .add("js" + i)
          .add(
              body(i)
                  .put("price", note.price().toPlainString())
                  .put("count", Long.toString(note.count())));
    }
    Path file = Files.write(folder.resolve("writes.json"), Json.write(writes));
    Process device =
        new ProcessBuilder(
                "node", "../../edge/js/test/writing-device.js", NODE.url(), file.toString())
            .redirectErrorStream(true)
            .start();
    assertThat(new String(device.getInputStream().readAllBytes(), UTF_8)).isEmpty();
    assertArrived("witness", "js");
  }

  @ParameterizedTest
  @ValueSource(strings = {"jsonl", "csv"})
  void throughAnImportAnExportAndItsRestore(String format) throws Exception {
    List<String> rows = new ArrayList<>();
    if (format.equals("csv")) {
      rows.add("id,command," + String.join(",", fields(0).keySet()));
      rows.addAll(
          each(i ->
              format
                  + i
                  + ",note,"
                  + fields(i).values().stream().map(ValuesAsSentTest::cell).collect(joining(","))));
    } else {
      rows.addAll(each(i -> body(i).put("id", format + i).toString()));
    }
    Path file = Files.write(folder.resolve("in." + format), rows);
    TestCli.run(0, "import", "witness", file, "--url", NODE.url());
    assertArrived("witness", format);

    Path export = folder.resolve("out." + format);
    TestCli.run(0, "export", "witness", "--prefix", format, "--out", export, "--url", NODE.url());
    TestCli.run(0, "import", format, export, "--url", NODE.url());
    assertArrived(format, format);
  }

  @Test
  void importingAnExportChangesNothingThoughANegativeScaleIsShownAsAnInteger() {
    Seen divided =
        inKit(SERVED.parseCommand(body(0).put("price", new BigDecimal("8E+1")).toString()));
    var entity = NODE.node().entities().get(WITNESS, "divided");
    entity.run(divided.note().orElseThrow()).toCompletableFuture().join();
    Path export = folder.resolve("divided.jsonl");

    TestCli.run(
        0, "export", "witness", "--prefix", "divided", "--out", export, "--url", NODE.url());

    assertThat(TestCli.run(0, "import", "witness", export, "--url", NODE.url()))
        .contains("unchanged: 1");
    assertThat(stored("witness", "divided")).isEqualTo(divided);
  }

  private static String cell(Object value) {
    String text = value.toString();
    return text.matches("(?s).*[\",\n].*") ? '"' + text.replace("\"", "\"\"") + '"' : text;
  }
}
