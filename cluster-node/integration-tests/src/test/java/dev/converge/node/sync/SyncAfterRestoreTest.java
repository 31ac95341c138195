package dev.converge.node.sync;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.ConvergeNode;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.features.OfflineRestore;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.SessionToken;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A device has written twice; its node comes back with the first write alone, or with nothing. */
@Tag("any-partitions")
class SyncAfterRestoreTest {
  private static final String INCREMENT = "{'command':'increment'}";
  private static final Filter COUNTERS = Filter.all("counter", "");
  private static final NodeGroup GROUP = new NodeGroup(1);
  private static final Endpoint AT = GROUP.peers().get(0).http();

  @TempDir static Path folder;
  private static @Nullable ConvergeNode node;
  private static List<WriteItem> writes;
  private static List<SessionToken> places;
  private static Instant afterFirst;
  private static String history;
  private static String checkpoint;

  private final Phone phone = new Phone("phone", COUNTERS);

  private static NodeConfig config(String data) {
    return GROUP.config(0).dataDir(folder.resolve(data)).build();
  }

  private static void start(String data) throws Exception {
    node = ConvergeNode.start(config(data), ConfigFactory.empty());
  }

  @AfterEach
  void stopAfterTest() {
    stop();
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.stop();
      node = null;
    }
  }

  private static Frame hello(Phone phone, @Nullable String seen) throws Exception {
    Frame.Hello hello =
        new Frame.Hello(
            1,
            1,
            phone.name,
            "run",
            "",
            Map.of(),
            List.of(COUNTERS),
            new TreeSet<>(),
            0,
            0,
            0,
            0,
            Capabilities.DEVICE,
            seen);
    return phone.connect(AT, hello);
  }

  @BeforeAll
  static void writeTwice() throws Exception {
    Phone phone = new Phone("phone", COUNTERS);
    WriteItem first = phone.item("counter", "c", INCREMENT, "");
    writes = List.of(first, phone.item("counter", "c", INCREMENT, "", first));
    start("original");
    Verdict kept = phone.writeUntilDecided(AT, first).get(0);
    afterFirst = Instant.now();
    HTTP.send(
        Requests.request(AT, "GET", "/v1/backup", ""),
        BodyHandlers.ofFile(folder.resolve("backup")));
    stop();
    try (Stream<Path> files = Files.walk(folder.resolve("original"))) {
      for (Path file : files.toList()) {
        Files.copy(
            file, folder.resolve("copy").resolve(folder.resolve("original").relativize(file)));
      }
    }
    start("original");
    hello(phone, null);
    Verdict lost = phone.writeUntilDecided(AT, writes.get(1)).get(0);
    places = Stream.of(kept, lost).map(one -> token(one.place())).toList();
    List<Frame> answer = phone.say(AT, new Frame.Got(1, null, List.of(), 0));
    history = ((Frame.Mark) answer.get(0)).history();
    checkpoint = ((Frame.Changes) answer.get(answer.size() - 1)).from();
    stop();
  }

  private static SessionToken token(@Nullable String text) {
    return SessionToken.parse(Objects.requireNonNull(text));
  }

  private static void restore(String data, @Nullable Instant until) throws Exception {
    Path file = folder.resolve("backup");
    OfflineRestore.run(config(data), file, BackupContents.check(file), until);
    start(data);
  }

  /** Expects a reset that keeps so many writes, and begins the next session. */
  private Frame.Reset resetKeeping(int count) throws Exception {
    Frame.Reset reset = (Frame.Reset) hello(phone, history);
    assertThat(places.stream().filter(token(reset.kept())::covers))
        .containsExactlyElementsOf(places.subList(0, count));
    assertThat(hello(phone, reset.history())).isInstanceOf(Frame.Welcome.class);
    return reset;
  }

  private void bothCountOnceWhenSentAgain() throws Exception {
    assertThat(phone.write(AT, writes.toArray(WriteItem[]::new)))
        .extracting(Verdict::is)
        .containsOnly(Verdict.Is.APPLIED);
    var counter = Objects.requireNonNull(node).entities().get(new CounterType().type(), "c");
    assertThat(
            counter.get().toCompletableFuture().join().version().entries().values().stream()
                .mapToLong(n -> n)
                .sum())
        .isEqualTo(2);
  }

  @Test
  void afterACopyOfTheFilesIsPutBackDevicesMissNothing() throws Exception {
    start("copy");
    Phone older = new Phone("older", COUNTERS);
    older.write(
        AT, older.item("counter", "x", INCREMENT, ""), older.item("counter", "y", INCREMENT, ""));
    assertThat(older.changes(AT, checkpoint, 0).items())
        .extracting(EntityState::id)
        .containsExactly("c", "x", "y");
    assertThat(resetKeeping(1).removed()).isFalse();
    bothCountOnceWhenSentAgain();
  }

  @Test
  void afterAWipeAllWritesAreLost() throws Exception {
    start("empty");
    assertThat(resetKeeping(0).removed()).isFalse();
    bothCountOnceWhenSentAgain();
  }

  @Test
  void afterARestoreLaterWritesAreLostAndReadersStop() throws Exception {
    restore("restored", null);
    assertThat(resetKeeping(1).removed()).isFalse();
    bothCountOnceWhenSentAgain();

    Phone older = new Phone("older", COUNTERS);
    older.connect(AT);
    Frame.Got got = new Frame.Got(1, checkpoint, List.of(), 0);
    assertThat(((Frame.Problem) older.say(AT, got).get(0)).code()).isEqualTo("revoked");
    hello(older, null);
    assertThat(older.say(AT, got).get(0)).as("after its upgrade").isInstanceOf(Frame.Reset.class);
  }

  @Test
  void afterARestoreToAMomentLaterWritesAreRemovedOnPurpose() throws Exception {
    restore("rolled-back", afterFirst);
    assertThat(resetKeeping(1).removed()).isTrue();
  }
}
