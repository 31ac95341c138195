package dev.converge.node.sync;

import static dev.converge.node.RuledNode.OPERATOR;
import static dev.converge.node.sync.TestDevice.DELETE;
import static dev.converge.node.sync.TestDevice.json;
import static dev.converge.node.sync.TestDevice.patch;
import static dev.converge.node.sync.TestDevice.replace;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.Coalescer;
import dev.converge.edge.client.WritePolicy;
import dev.converge.edge.client.core.Priority;
import dev.converge.node.RuledNode;
import dev.converge.node.sync.TestDevices.Language;
import dev.converge.node.sync.UnloadedWrites.Cell;
import dev.converge.node.testing.SoundFastPaths;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** An acknowledged write has its effect, or its author is told: both clients, at one node. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(SoundFastPaths.class)
class DeviceWritesTest {
  private static final String LARGE = "x".repeat(20_000);

  private RuledNode node;
  private TestDevices devices;
  private int users;

  /** The current user. Ids are made from it, so that tests do not meet. */
  private String me = "";

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    node = new RuledNode(folder, BoardModel.SETTINGS + UnloadedWrites.SETTINGS);
    devices = new TestDevices(folder, node.url());
  }

  @AfterAll
  void stop() {
    devices.close();
    node.close();
  }

  static LongStream seeds() {
    long first = Long.getLong("converge.seed", 1);
    long few = Boolean.getBoolean("tests.quick") ? 1 : 3;
    long count = Long.getLong("converge.seeds", Boolean.getBoolean("tests.full") ? 200 : few);
    return LongStream.range(first, first + count);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void randomUsersGetWhatASequentialModelPermits(long seed) throws Exception {
    runHistory(seed, false);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void randomUsersOfHubsGetWhatTheSameModelPermits(long seed) throws Exception {
    runHistory(seed, true);
  }

  private void runHistory(long seed, boolean hasHubs) throws Exception {
    try (BoardHistory history = new BoardHistory(node, devices, seed, hasHubs)) {
      try {
        history.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "Replay with -Dconverge.seed=%s -Dconverge.seeds=1. %s%nSteps:%n%s"
                .formatted(seed, e.getMessage(), String.join("\n", history.steps)),
            e);
      }
    }
  }

  private static List<String> verdicts(TestDevice device, List<Integer> writes) {
    return writes.stream().map(write -> device.verdict(write).toString()).toList();
  }

  private static List<String> verdicts(TestDevice device, int... writes) {
    return verdicts(device, IntStream.of(writes).boxed().toList());
  }

  private JsonNode atNode(String type, String id) throws Exception {
    return RuledNode.json(node.send(OPERATOR, "GET", "/v1/entities/" + type + "/" + id, ""))
        .path("state");
  }

  private void prepare(List<Cell> cells) {
    try (TestDevice other = devices.open(Language.JAVA, OPERATOR, UnloadedWrites.TYPES)) {
      cells.forEach(
          it -> it.history().forEach(command -> other.write(it.type(), it.id(), command)));
      other.sync();
    }
  }

  @ParameterizedTest
  @EnumSource
  void everyCommandHasItsEffectOnEveryDocumentWhetherLoadedOrNot(Language language) {
    List<Cell> cells = UnloadedWrites.cells(language.name(), language == Language.JAVA);
    prepare(cells);
    try (TestDevice device = devices.open(language, OPERATOR, UnloadedWrites.TYPES)) {
      UnloadedWrites.TYPES.forEach(type -> device.want(type, language + "-loaded"));
      device.sync();
      device.pause();
      Map<Cell, List<Integer>> writes = new LinkedHashMap<>();
      for (Cell cell : cells) {
        writes.put(
            cell,
            cell.script().stream().map(it -> device.write(cell.type(), cell.id(), it)).toList());
      }
      device.sync();
      device.pause();
      writes.forEach((cell, numbers) -> {
        if (cell.mayBeRefused() && device.verdict(numbers.get(numbers.size() - 1)).isRefused()) {
          numbers.stream()
              .filter(it -> device.verdict(it).rule().matches("not-loaded|needs"))
              .forEach(device::retry);
        }
      });
      device.sync();

      List<String> wrong = new ArrayList<>();
      writes.forEach((cell, numbers) -> {
        List<String> verdicts = verdicts(device, numbers);
        JsonNode state = json(device.view(cell.type(), cell.id()).toString());
        if (!cell.isRight(verdicts, state)) {
          wrong.add(cell.type() + " " + cell.id() + " " + verdicts + " " + state + "\n");
        }
      });
      assertThat(wrong).as("%d of %d", wrong.size(), cells.size()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aDocumentWithManyFieldsArrivesByPatchesAndByReads(Language language) throws Exception {
    String id = "wide-" + language;
    String fields =
        IntStream.range(0, 300).mapToObj(n -> "'f" + n + "':" + n).collect(Collectors.joining(","));
    try (TestDevice device = devices.open(language, node.writer(id), List.of("board"))) {
      device.want("board", id);
      for (String change :
          List.of("'owner':'" + id + "'," + fields, "'f7':'é'", "'f0':null,'z':[1]", "'z':null")) {
        assertThat(
                node.send(OPERATOR, "POST", "/v1/entities/board/" + id, patch(change)).statusCode())
            .isEqualTo(200);
        device.sync();
        assertThat(device.view("board", id)).hasToString(atNode("board", id).toString());
      }
      assertThat(device.read("board", id)).hasToString(atNode("board", id).toString());
    }
  }

  @ParameterizedTest
  @EnumSource
  void anEditAfterTheSecondOfTwoRestoresBuildsOnTheFields(Language language) throws Exception {
    try (TestDevice device = user(language)) {
      board(device, "");
      device.write("seat", me, replace("'board':'" + me + "','user':'x','role':'view','n':41"));
      device.write("seat", me, DELETE);
      device.sync();
      device.pause();
      node.post(OPERATOR, "/v1/entities/seat/" + me, "{'command':'restore'}");
      device.write("seat", me, "{'command':'restore'}");
      device.write(
          "seat", me, "{'command':'edit','edits':[{'op':'increment','path':'n','value':1}]}");
      device.sync();
      assertThat(atNode("seat", me).path("fields"))
          .isEqualTo(json("{'board':'" + me + "','user':'x','role':'view','n':42}"));
    }
  }

  @Test
  void anHttpCommandWithAnEmptyContextHasItsEffectOrIsRefused() throws Exception {
    List<Cell> cells =
        UnloadedWrites.cells("http", true).stream()
            .filter(cell -> cell.mayBeRefused() && cell.script().size() == 1)
            .filter(cell -> !cell.type().startsWith("manual"))
            .toList();
    prepare(cells);
    List<String> wrong = new ArrayList<>();
    for (Cell cell : cells) {
      String path = "/v1/entities/" + cell.type() + "/" + cell.id();
      String command = cell.script().get(0);
      HttpResponse<String> response =
          node.send(OPERATOR, "POST", path + "?seen=context", command, "Converge-Context", "AQA");
      if (response.statusCode() != 200) {
        assertThat(response.body()).contains("not-loaded: ");
        response = node.send(OPERATOR, "POST", path, command);
      }
      JsonNode body = RuledNode.json(response);
      String verdict = body.path("lost").asText("applied").split(":")[0];
      if (!cell.isRight(List.of(verdict), body.path("state"))) {
        wrong.add(cell.type() + " " + cell.id() + " " + body + "\n");
      }
    }
    assertThat(wrong).as("%d of %d", wrong.size(), cells.size()).isEmpty();
  }

  private static String operation(String type, String op) {
    String operands =
        switch (type) {
          case "gset", "orset", "rwset" -> ",'element':'e'";
          case "lwwmap" -> ",'field':'f'" + (op.equals("put") ? ",'value':1" : "");
          default -> "";
        };
    return "{'command':'do','type':'%s','op':'%s'%s}".formatted(type, op, operands);
  }

  @ParameterizedTest
  @EnumSource
  void aCommandToAnotherUnloadedTypeHasItsEffect(Language language) throws Exception {
    String add = "{'command':'add','item':'tea','quantity':3}";
    String set = "{'command':'do','type':'lwwregister','op':'set','value':%s}";
    // The type, its first command, the command of the device, and a part of the resulting state.
    String[][] table = {
      {"counter", "{'command':'increment'}", "{'command':'increment'}", "'value':2"},
      {"cart", add, add, "'tea':6"},
      {"cart", add, "{'command':'remove','item':'tea'}", "'items':{}"},
      {"cart", add, "{'command':'setQuantity','item':'tea','quantity':1}", "'tea':1"},
      {"cart", add, "{'command':'setQuantity','item':'tea','quantity':0}", "'items':{}"},
      {"value", operation("pncounter", "increment"), operation("pncounter", "increment"), ":2"},
      {"value", operation("orset", "add"), operation("orset", "remove"), ":[]"},
      {"value", operation("orset", "remove"), operation("orset", "add"), ":['e']"},
      {"value", operation("rwset", "add"), operation("rwset", "remove"), ":[]"},
      {"value", operation("rwset", "remove"), operation("rwset", "add"), ":['e']"},
      {"value", operation("ewflag", "enable"), operation("ewflag", "disable"), ":false"},
      {"value", operation("ewflag", "disable"), operation("ewflag", "enable"), ":true"},
      {"value", operation("dwflag", "enable"), operation("dwflag", "disable"), ":false"},
      {"value", operation("dwflag", "disable"), operation("dwflag", "enable"), ":true"},
      {"value", operation("lwwmap", "put"), operation("lwwmap", "remove"), ":{}"},
      {"value", set.formatted(1), set.formatted(2), ":2"},
    };
    try (TestDevice device = devices.open(language, OPERATOR, List.of())) {
      for (int i = 0; i < table.length; i++) {
        node.post(OPERATOR, "/v1/entities/" + table[i][0] + "/" + language + i, table[i][1]);
        assertThat(device.write(table[i][0], language.name() + i, table[i][2])).isEqualTo(i);
      }
      String hello = "{'command':'splice','index':0,'text':'hello'}";
      node.post(OPERATOR, "/v1/entities/text/" + language, hello);
      device.prepend(language.name(), "X");
      device.sync();
      IntStream.range(0, table.length)
          .filter(i -> device.verdict(i).rule().equals("not-loaded"))
          .forEach(device::retry);
      device.sync();
    }
    List<String> wrong = new ArrayList<>();
    for (int i = 0; i < table.length; i++) {
      String state = atNode(table[i][0], language.name() + i).toString().replace('"', '\'');
      if (!state.contains(table[i][3])) {
        wrong.add(table[i][2] + " gave " + state);
      }
    }
    assertThat(wrong).isEmpty();
    assertThat(atNode("text", language.name()).path("text").asText()).contains("hello", "X");
  }

  private TestDevice user(Language language) {
    me = "user" + ++users;
    return devices.open(language, node.writer(me), BoardModel.TYPES);
  }

  private int board(TestDevice device, String note) {
    return device.write("board", me, replace("'owner':'" + me + "','note':'" + note + "'"));
  }

  private int card(TestDevice device, String id, String fields) {
    return device.write("card", me + id, replace("'board':'" + me + "'," + fields));
  }

  @ParameterizedTest
  @EnumSource
  void nothingOvertakesALargeWriteThatGrantsGroups(Language language) {
    try (TestDevice device = user(language)) {
      int board = board(device, LARGE);
      int card = card(device, "a", "'title':'a'");
      int seat = device.write("seat", me, replace("'board':'" + me + "','user':'x','role':'view'"));
      device.sync();
      assertThat(verdicts(device, board, card, seat)).containsOnly("applied");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLargeWriteKeepsItsOrderWithRelatedOnesAndLetsOthersPass(Language language) {
    try (TestDevice device = user(language)) {
      board(device, "");
      card(device, "a", "'title':'a'");
      device.sync();
      device.pause();
      int paste = device.prepend(me + "a", LARGE.repeat(4));
      int archive = device.write("card", me + "a", patch("'archived':true"));
      int unrelated = card(device, "b", "'title':'b'");
      int large = card(device, "c", "'title':'" + LARGE + "'");
      int text = device.prepend(me + "c", "typed");
      int last = card(device, "d", "'title':'" + LARGE + "'");
      int leave = device.write("board", me, DELETE);
      device.sync();
      assertThat(verdicts(device, paste, archive, unrelated, large, text, last, leave))
          .containsOnly("applied");
      assertThat(device.verdict(unrelated).rank()).isLessThan(device.verdict(paste).rank());
    }
  }

  @ParameterizedTest
  @EnumSource
  void smallWritesAreNeitherGroupedNorMergedAcrossARelatedOne(Language language) throws Exception {
    try (TestDevice device = user(language)) {
      board(device, "");
      card(device, "a", "'title':'a'");
      device.sync();
      device.pause();
      int title = device.write("card", me + "a", patch("'title':'b'"));
      int before = device.prepend(me + "a", "before");
      int archive = device.write("card", me + "a", patch("'archived':true"));
      int after = device.prepend(me + "a", "after");
      device.sync();
      assertThat(verdicts(device, title, before, archive, after))
          .containsExactly("applied", "applied", "applied", "refused not-allowed");
      assertThat(atNode("text", me + "a").path("text").asText()).isEqualTo("before");
    }
  }

  @Test
  void neitherPriorityNorCoalescingMovesAWritePastAGrant() {
    me = "user" + ++users;
    WritePolicy merging = WritePolicy.DEFAULT.coalescing(Coalescer.readyMade());
    try (JavaDevice device =
        new JavaDevice(devices.config(node.writer(me), BoardModel.TYPES).write("card", merging))) {
      int board = board(device, "");
      int urgent =
          device.track(
              device
                  .client
                  .document("card", me)
                  .priority(Priority.CRITICAL)
                  .patch(Map.of("board", me)));
      device.sync();
      assertThat(verdicts(device, board, urgent)).containsOnly("applied");

      device.pause();
      int before = device.write("card", me, patch("'title':'before'"));
      int leave = device.write("board", me, DELETE);
      int after = device.write("card", me, patch("'title':'after'"));
      device.sync();
      assertThat(verdicts(device, before, leave, after))
          .containsExactly("applied", "applied", "refused not-allowed");
    }
  }

  @ParameterizedTest
  @EnumSource
  void writesThatBuildOnARefusedCreationAreHeldAndCanBeRetriedAfterIt(Language language)
      throws Exception {
    try (TestDevice device = user(language)) {
      int early = card(device, "a", "'cost':5");
      board(device, "");
      String move = patch("'board':'" + me + "','column':2");
      int moved = device.write("card", me + "a", move);
      int comment = device.write("card", me + "b", replace("'board':'" + me + "'"), early);
      int onComment = device.write("card", me + "b", move);
      int free = card(device, "c", "'title':'c'");
      device.sync();
      assertThat(verdicts(device, early, free)).containsExactly("refused not-allowed", "applied");
      assertThat(verdicts(device, moved, comment, onComment)).containsOnly("refused needs");

      device.retry(moved);
      device.sync();
      assertThat(verdicts(device, moved)).containsOnly("refused needs");

      device.pause();
      List.of(early, moved, comment, onComment).forEach(device::retry);
      device.sync();
      assertThat(verdicts(device, early, moved, comment, onComment)).containsOnly("applied");
      assertThat(atNode("card", me + "a").path("fields"))
          .isEqualTo(json("{'board':'" + me + "','column':2,'cost':5}"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void aHeldWriteIsRetriedBehindACorrectedCreation(Language language) throws Exception {
    try (TestDevice device = user(language)) {
      int board = board(device, "");
      int invalid = card(device, "a", "'title':7,'cost':5");
      int moved = device.write("card", me + "a", patch("'board':'" + me + "','column':2"), board);
      device.sync();
      assertThat(verdicts(device, invalid, moved))
          .containsExactly("refused invalid", "refused needs");
      device.retry(moved);
      device.sync();
      assertThat(verdicts(device, moved)).containsOnly("refused needs");

      device.pause();
      int corrected = card(device, "a", "'title':'seven','cost':5");
      device.retry(moved);
      device.sync();
      assertThat(verdicts(device, corrected, moved)).containsOnly("applied");
      assertThat(atNode("card", me + "a").path("fields"))
          .isEqualTo(json("{'board':'" + me + "','column':2,'cost':5,'title':'seven'}"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void onlyARefusedCreationHoldsLaterWrites(Language language) {
    try (TestDevice device = user(language)) {
      board(device, "");
      card(device, "live", "'title':'a'");
      card(device, "deleted", "'title':'a'");
      device.write("card", me + "deleted", DELETE);
      device.sync();
      device.pause();
      String move = patch("'board':'" + me + "','column':2");
      String invalid = patch("'board':'" + me + "','title':7");
      device.write("card", me + "live", invalid);
      int update = device.write("card", me + "live", move);
      card(device, "new", "'title':7");
      int again = card(device, "new", "'title':'seven'");
      int onAgain = device.write("card", me + "new", move);
      device.write("card", me + "deleted", invalid);
      int onRecreation = device.write("card", me + "deleted", move);
      device.sync();
      assertThat(verdicts(device, update, again, onAgain, onRecreation))
          .containsExactly("applied", "applied", "applied", "refused needs");
    }
  }

  @Test
  void anAuthorWhoMayNoLongerReadIsToldThatAWriteHasLost() throws Exception {
    try (TestDevice device = user(Language.JAVA)) {
      board(device, "");
      device.sync();
      device.pause();
      node.post(OPERATOR, "/v1/entities/board/" + me, DELETE);
      device.write("board", me, DELETE);
      int again = board(device, "again");
      device.sync();
      assertThat(atNode("board", me).path("deleted").asBoolean()).isTrue();
      assertThat(verdicts(device, again)).containsExactly("concurrent");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aReadIncludesTheEarlierWritesOfItsDevice(Language language) {
    try (TestDevice device = user(language)) {
      board(device, "");
      device.sync();
      card(device, "a", "'title':'" + LARGE + "','cost':5");
      assertThat(device.read("card", me + "a").at("/fields/cost").asInt()).isEqualTo(5);
    }
  }
}
