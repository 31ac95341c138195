package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Entity;
import dev.converge.client.EntityClient;
import dev.converge.client.HistoryEntry;
import dev.converge.client.Queued;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.testing.Loopback;
import java.io.BufferedReader;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The data commands and one real node. Each test has its own ids or its own document type. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
@Tag("any-partitions")
class DataCommandsTest {
  private static final String ESCAPE = Character.toString(0x1b);
  private static final String INDEXES =
      "converge.indexes.order.by-customer = [\"fields.customer\", \"fields.total\"]\n"
          + "converge.indexes.order.words = [text(fields.customer)]";

  @TempDir static Path folder;
  private static ConvergeNode node;
  private static Peer self;

  @BeforeAll
  static void start() throws Exception {
    self = Loopback.peer("node-1");
    DocumentTypeConfig document =
        new DocumentTypeConfig(
            Resolver.LAST_WRITER_WINS, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE);
    NodeConfig config =
        Loopback.config(self, folder.resolve("data"))
            .documents(
                Map.of("note", document, "order", document, "log", document, "tail", document))
            .build();
    node = ConvergeNode.builder(config).settings(ConfigFactory.parseString(INDEXES)).start();
  }

  @AfterAll
  static void stop() {
    node.stop();
  }

  private static String url() {
    return "http://" + self.http();
  }

  private static DataRun converge(String... arguments) {
    return DataRun.of(List.of(url()), arguments);
  }

  /** Runs a command whose arguments contain no spaces. */
  private static DataRun line(String arguments) {
    return converge(arguments.split(" "));
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(30)).untilAsserted(assertion);
  }

  @Test
  void aCommandPrintsTheNewStateAndGetReadsIt() {
    assertThat(line("get cart c1").lines()).contains("version  none (the entity has no events)");

    DataRun added = line("run cart c1 add item=tea quantity:=2 --write majority --timeout 20s");

    assertThat(added.lines()).contains("type     cart", "id       c1", "    \"tea\" : 2");
    assertThat(line("get cart c1 --read majority --json").values("/state/items/tea"))
        .containsExactly("2");
    assertThat(line("get cart c1 --read linearizable --json").values("/final"))
        .containsExactly("true");
  }

  @Test
  void aFinalWritePrintsItsDecision() {
    assertThat(line("run claim seat take owner=ada --write final --timeout 50s").lines())
        .contains("final     yes", "decision  applied", "  \"owner\" : \"ada\"");
  }

  @Test
  void nestedFieldsAndABodyFileArriveExactly() throws Exception {
    Path body = Files.writeString(folder.resolve("body.json"), "{\"fields\": {\"tags\": [1]}}");
    line("run note exact patch fields.to.zip=01234 fields.rate:=0.12345678901234567891").lines();
    converge("run", "note", "exact", "patch", "fields.n:=9007199254740993", "--body=" + body)
        .lines();

    assertThat(line("get note exact --json").out())
        .contains(
            "\"to\":{\"zip\":\"01234\"}",
            "\"rate\":0.12345678901234567891",
            "\"n\":9007199254740993",
            "\"tags\":[1]");
  }

  @Test
  void aRepeatedKeyIsAppliedOnce() {
    line("run counter paid increment by:=5 --key pay-1").lines();

    assertThat(line("run counter paid increment by:=5 --key pay-1 --json").values("/state/value"))
        .containsExactly("5");
    assertThat(line("run counter paid increment by:=6 --key pay-1").error(1))
        .startsWith("The command failed: ");
  }

  @Test
  void aCommandRunsOnlyIfItsPreconditionHolds() {
    line("run counter cas increment --write local --if-exists").error(1);
    line("run counter cas increment --write local --if-new").lines();
    line("run counter cas increment --write local --if-new").error(1);
    String first = line("get counter cas --json").values("/etag").get(0);

    String second =
        line("run counter cas increment --write local --json --if-match " + first)
            .values("/etag")
            .get(0);
    line("run counter cas increment --write local --if-match " + first).error(1);
    line("run counter cas increment --write local --if-match " + second).lines();

    assertThat(
            line("run counter cas increment --write local --if-exists --json")
                .values("/state/value"))
        .containsExactly("4");
  }

  @Test
  void aRejectionGoesToStandardErrorWithItsCause() {
    DataRun unknownField = line("run cart c2 add item=tea colour=red");

    assertThat(unknownField.error(1)).contains("colour");
    assertThat(unknownField.out()).isEmpty();
    assertThat(line("get nothing x").error(1)).contains("nothing");
    assertThat(line("feed --type nothing").error(1)).contains("nothing");
    assertThat(line("feed --partition 63").error(1)).contains("partition");
  }

  @Test
  void unusualIdsAndValuesStayData() throws Exception {
    Path file = Files.writeString(folder.resolve("arguments"), "expanded");
    for (String id : List.of("a/b/../c", "two words", "東京 😀", "50%+?#&", "-hello", "@" + file)) {
      converge("run", "note", "--", id, "patch", "fields.text=" + id).lines();

      DataRun read = converge("get", "note", "--json", "--", id);
      assertThat(read.values("/id")).containsExactly(id);
      assertThat(read.values("/state/fields/text")).containsExactly(id);
      assertThat(converge("history", "note", "--", id).lines()).hasSize(1);
      assertThat(line("list note").lines()).contains(id);
    }
    assertThat(line("list note --prefix 50%+?#&").lines()).containsExactly("50%+?#&");
    line("get note -hello").error(2);
  }

  @Test
  void controlCharactersNeverReachTheTerminal() {
    String id = "esc" + ESCAPE + "[2J\nsecond";
    String value = ESCAPE + "[31m\r" + Character.toString(0x9b) + Character.toString(0x202e);
    List<DataRun> runs =
        List.of(
            converge("run", "note", id, "patch", "fields.text=" + value),
            converge("get", "note", id),
            converge("history", "note", id),
            line("list note --prefix esc --states"));

    for (DataRun run : runs) {
      assertThat(run.lines()).isNotEmpty().allMatch(printed -> printed.matches("[ -~]*"));
    }
    assertThat(line("list note --prefix esc").lines()).hasSize(1);
    assertThat(line("list note --prefix esc --json").values("/id")).containsExactly(id);
    assertThat(line("list note --prefix esc --states --json").values("/state/fields/text"))
        .containsExactly(value);
    assertThat(converge("run", "note", "n", value).error(1)).doesNotContain(ESCAPE);
  }

  @Test
  void aListCrossesPagesAndStopsAtTheLimit() {
    List<String> ids =
        IntStream.range(1_000, 1_010 + DataCommand.PAGE).mapToObj(n -> "page-" + n).toList();
    try (ConvergeClient client = ConvergeClient.of(URI.create(url()))) {
      List<Queued> batch = new ArrayList<>();
      ids.forEach(id -> batch.add(new Queued(id, Command.of("increment"))));
      client.entities("counter").batch(batch).toCompletableFuture().join();
    }

    assertThat(line("list counter --prefix page-").lines()).isEqualTo(ids);
    assertThat(line("list counter --prefix page- --states --json").values("/id")).isEqualTo(ids);
    assertThat(line("list counter --prefix page- --limit " + (ids.size() - 1)).lines())
        .isEqualTo(ids.subList(0, ids.size() - 1));
    assertThat(line("list counter --prefix page- --states --limit 1").lines())
        .containsExactly("page-1000  {\"value\":1}");
  }

  @Test
  void aHistoryShowsAllEventsOrTheLastOnes() {
    assertThat(line("history counter past").lines()).isEmpty();
    for (int by = 1; by <= 3; by++) {
      line("run counter past increment by:=" + by).lines();
    }

    assertThat(line("history counter past").lines())
        .hasSize(3)
        .allMatch(event -> event.matches("\\S+T\\S+Z  node-1\\S*:\\d  applied  \\{.*"));
    assertThat(line("history counter past --last 2 --json").values("/dot/seq"))
        .containsExactly("2", "3");
  }

  @Test
  void pastStatesAreReadAtATimeAfterAnEventAndWithTheHistory() {
    for (int by = 1; by <= 3; by++) {
      line("run counter audit increment --write final --timeout 50s by:=" + by).lines();
    }

    assertThat(line("history counter audit --states --json").values("/state/value"))
        .containsExactly("1", "3", "6");
    assertThat(line("history counter audit --states --last 1").out())
        .contains("state={\"value\":6}");
    assertThat(line("get counter audit --after node-1:2").lines())
        .contains("final    yes", "  \"value\" : 3");
    assertThat(
            line("get counter audit --at 2020-01-01T00:00:00+01:00 --json").values("/state/value"))
        .containsExactly("0");
    assertThat(line("get counter audit --at 2100-01-01T00:00:00Z").lines())
        .contains("final    no", "  \"value\" : 6");
    assertThat(line("get counter audit --at Tuesday").error(1)).contains("a time with an offset");
    assertThat(line("get counter audit --after 3").error(1)).contains("such as node-1:3");
    assertThat(line("get counter audit --after node-1:4").error(1))
        .contains("has no event node-1:4");
    assertThat(line("get counter audit --after node-1:1 --read local").error(2))
        .contains("exclude each other");
  }

  @Test
  void theJavaClientReadsPastStates() {
    record Count(long value) {}
    try (ConvergeClient client = ConvergeClient.of(URI.create(url()))) {
      EntityClient counters = client.entities("counter");
      line("run counter client increment by:=2 --write final --timeout 50s").lines();
      line("run counter client increment by:=3").lines();

      List<HistoryEntry> events =
          counters.eventsWithStates("client", 0, 10).toCompletableFuture().join();
      Entity first = counters.stateAfter("client", "node-1:1").toCompletableFuture().join();
      Entity last =
          counters.stateAt("client", events.getLast().time()).toCompletableFuture().join();

      assertThat(events)
          .extracting(it -> it.state(Count.class).orElseThrow().value())
          .containsExactly(2L, 5L);
      assertThat(first.state(Count.class)).isEqualTo(new Count(2));
      assertThat(first.isFinal()).isTrue();
      assertThat(last.state(Count.class)).isEqualTo(new Count(5));
    }
  }

  @Test
  void findSelectsOrdersAndCountsByAnIndex() {
    line("run order o1 patch fields.customer=c7 fields.total:=30").lines();
    line("run order o2 patch fields.customer=c7 fields.total:=5").lines();
    line("run order o3 patch fields.customer=c7 fields.total:=100").lines();
    line("run order o4 patch fields.customer=10115 fields.total:=1").lines();
    eventually(() -> assertThat(line("find order by-customer --count").lines()).contains("4"));

    String find = "find order by-customer ";
    assertThat(line(find + "c7").lines()).containsExactly("o2", "o1", "o3");
    assertThat(line(find + "c7 30").lines()).containsExactly("o1");
    assertThat(line(find + "c7 --from 5 --below 100").lines()).containsExactly("o2", "o1");
    assertThat(line(find + "c7 --above 5 --to 100").lines()).containsExactly("o1", "o3");
    assertThat(
            line(find + "c7 --descending --limit 1 --states --json").values("/state/fields/total"))
        .containsExactly("100");
    assertThat(line(find + "c7 --count --json").values("/count")).containsExactly("3");
    assertThat(line(find + "\"10115\"").lines()).containsExactly("o4");
    assertThat(line(find + "10115").error(0)).contains("If 10115 is a string");
    assertThat(line("find order").out()).contains("by-customer", "fields.total", "ready");
    assertThat(line("find order by-colour red").error(1)).contains("by-colour");

    eventually(
        () -> assertThat(line("find order words --search C7 --count").lines()).contains("3"));
    assertThat(line("find order words --search 101 --match prefix").lines()).containsExactly("o4");
    assertThat(line("find order words c7").error(1)).contains("search");

    String aggregate = "aggregate order by-customer ";
    assertThat(line(aggregate + "--group 1").lines())
        .map(row -> row.replaceAll(" +", " "))
        .containsExactly("GROUP COUNT SUM MIN MAX", "\"10115\" 1 1 1 1", "\"c7\" 3 135 5 100");
    assertThat(line(aggregate + "c7 --above 5 --json").values("/sum")).containsExactly("130");
    assertThat(line(aggregate + "--group 1 --above 5").err()).contains("apply to field 1");
    line("run order o4 patch fields.customer=c7 fields.total=12.50").lines();
    assertThat(line(aggregate + "c7").err()).contains("no sum");
    assertThat(line(aggregate + "c7").code()).isEqualTo(1);
    line("run order o4 patch fields.customer=c8").lines();
    assertThat(line(aggregate + "c8").err()).contains("only counted", "JSON numbers");
  }

  @Test
  void theFeedResumesFromACursorOrAFileAndCanCarryStates() {
    line("run log l1 patch fields.a:=1").lines();
    line("run log l1 patch fields.b:=2").lines();
    eventually(() -> assertThat(line("feed --type log").lines()).hasSize(2));
    String[] resume = {"feed", "--type=log", "--json", "--cursor-file=" + folder.resolve("log")};

    List<String> cursors = converge(resume).values("/cursor");
    assertThat(cursors).hasSize(2);
    assertThat(converge(resume).lines()).isEmpty();
    assertThat(line("feed --type log --from end").lines()).isEmpty();
    assertThat(line("feed --type log --states --from=" + cursors.get(0)).lines())
        .hasSize(1)
        .allMatch(entry -> entry.matches(".*  log  l1  .*  applied  .*  state=.*\"a\":1.*"));
    assertThat(line("feed --type log --from states --json").values("/decision"))
        .containsExactly("state");

    line("run log l2 patch fields.c:=3").lines();
    eventually(() -> assertThat(line("feed --type log").lines()).hasSize(3));
    assertThat(converge(resume).values("/id")).containsExactly("l2");
  }

  /** Prepares a process, because only a real standard output can be a pipe or a full disk. */
  private static ProcessBuilder process(Path errors, String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder builder =
        new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", Main.class.getName());
    builder.command().addAll(List.of(arguments));
    builder.command().add("--url=" + url());
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("LC_ALL", "C");
    return builder.redirectError(errors.toFile());
  }

  @Test
  void followingEndsQuietlyAtAClosedPipeAndKeepsTheUnwrittenEntry() throws Exception {
    Path errors = folder.resolve("follow.err");
    String cursor = "--cursor-file=" + folder.resolve("tail");
    line("run tail t1 patch fields.city=東京").lines();
    Process follower = process(errors, "feed", "--follow", "--type=tail", cursor).start();
    try {
      try (BufferedReader pipe = follower.inputReader(UTF_8)) {
        assertThat(pipe.readLine()).contains("  t1  ", "東京");
        line("run tail t2 patch fields.city=Oslo").lines();
        assertThat(pipe.readLine()).contains("  t2  ");
      }
      line("run tail t3 patch fields.city=Rome").lines();

      assertThat(follower.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(follower.exitValue()).isZero();
    } finally {
      follower.destroyForcibly();
    }
    assertThat(Files.readString(errors)).doesNotContain("Cannot write", "Exception");
    assertThat(converge("feed", "--type=tail", "--json", cursor).values("/id"))
        .containsExactly("t3");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aFullDiskIsAnError() throws Exception {
    Path errors = folder.resolve("full.err");
    Process get = process(errors, "get", "cart", "c").redirectOutput(new File("/dev/full")).start();
    try {
      assertThat(get.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(get.exitValue()).isEqualTo(1);
    } finally {
      get.destroyForcibly();
    }
    assertThat(Files.readString(errors)).contains("Cannot write to standard output");
  }
}
