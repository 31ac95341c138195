package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.suite.Databases;
import dev.converge.node.ConvergeNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.node.history.HistoryFile;
import dev.converge.node.history.Replay;
import dev.converge.replica.journal.history.JournalArchive;
import dev.converge.replica.wire.LogRow;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The data of the first release opens whole, and so do the files that all releases export. */
@Tag("integration")
class ReleasedDataTest {
  private final List<ConvergeNode> running = new ArrayList<>();

  @AfterEach
  void stop() {
    running.forEach(ConvergeNode::stop);
  }

  @Test
  void databasesOfH2AndOfPostgresqlAnswerAsTheyDidThen(@TempDir Path folder) throws Exception {
    Members members = new Members(folder);
    members.returnTo(Release.FIRST);
    Databases databases = members.unpack(Release.FIRST);
    try (databases) {
      for (int node = 1; node <= 3; node++) {
        running.add(members.start(node));
      }
      new RecordedAnswers(Release.FIRST).awaitAll(members);
      assertThat(folder.resolve("node-1").resolve("journal.db")).exists();
      assertThat(folder.resolve("node-2").resolve("journal.db")).exists();
      assertThat(members.addOnce(3).at("/state/value").asInt())
          .as("after a request that the release has counted already")
          .isEqualTo(5);
      stop();
    }
  }

  static List<Release> releases() {
    return List.of(
        Release.FIRST,
        Release.SECOND,
        Release.THIRD,
        Release.FOURTH,
        Release.FIFTH,
        Release.SIXTH,
        Release.SEVENTH);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void anExportedHistoryComesToTheSame(Release release) throws IOException {
    try (BufferedReader in = Files.newBufferedReader(release.file("cart.history"))) {
      HistoryFile history = HistoryFile.read(in);
      HostedType<?, ?, ?> cart =
          ReadyMadeTypes.with(Map.of()).stream()
              .filter(type -> type.type().name().equals(history.type()))
              .findAny()
              .orElseThrow();
      assertThat(Files.readString(release.file("cart.replay")))
          .contains(Replay.of(history, cart).hash());
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void anArchiveIsReadWhole(Release release, @TempDir Path folder) throws IOException {
    Zip.unpack(release.file("node-1.zip"), folder);
    List<LogRow> rows = new ArrayList<>();
    for (Path file : JournalArchive.files(folder.resolve("node-1/archive"))) {
      assertThat(JournalArchive.read(file, rows::add)).as("whole: " + file).isTrue();
    }
    assertThat(rows).hasSize(release == Release.FIRST ? 240 : 360);
  }

  @Test
  @EnabledIfSystemProperty(named = "converge.release", matches = ".+")
  void aReleaseIsKept(@TempDir Path folder) throws Exception {
    Path kept = Path.of("src/test/resources/release", System.getProperty("converge.release"));
    String parts = System.getProperty("converge.parts", ".+");
    FixtureWriter.write(kept.toAbsolutePath(), folder, part -> part.matches(parts));
  }
}
