package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.RestartingNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Replays of a recording in the first form, which every later version has to read. */
class ReplayCommandTest {
  @TempDir Path folder;
  private final StringWriter out = new StringWriter();

  private int replay(UnaryOperator<String> change, String resolver) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("traffic.jsonl"),
            change.apply(Files.readString(Path.of("src/test/resources/recording-1.jsonl"))));
    Path config =
        Files.writeString(
            folder.resolve("node.conf"),
            "converge { node { name = a, data-dir = data }, http.port = 1, remote.port = 2, documents.note { on-delete-update = update-wins, resolver = "
                + resolver
                + " } }");
    CommandLine line = Main.commandLine(Main.class, RestartingNode::start);
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(out, true));
    return line.execute("replay", file.toString(), "--config", config.toString());
  }

  @Test
  void theFirstFormEndsTheSame() throws IOException {
    assertOnlyTheCorrectedWriteDiffers(replay(text -> text, "field-merge"));
  }

  @Test
  void version2TakesTheGatewaysReplicaFromEachEntity() throws IOException {
    assertOnlyTheCorrectedWriteDiffers(replay(ReplayCommandTest::asVersion2, "field-merge"));
  }

  /** The recording node let a blind increment turn the string "many" into 1, which is refused. */
  private void assertOnlyTheCorrectedWriteDiffers(int exitCode) {
    assertThat(out.toString())
        .contains("4 replayed with the same outcome", "4 end in the same state")
        .contains("5 to note/late", "replayed  refused", "Differences: 1.");
    assertThat(exitCode).isEqualTo(1);
  }

  private static String asVersion2(String recording) {
    Matcher header = Pattern.compile("\"version\":1,(\"replica\":\"[^\"]+\")").matcher(recording);
    assertThat(header.find()).isTrue();
    String replica = header.group(1);
    return header
        .replaceFirst("\"version\":2")
        .replace("\n{\"type\":", "\n{" + replica + ",\"type\":");
  }

  @Test
  void anotherResolverEndsInAnotherState() throws IOException {
    assertThat(replay(text -> text, "manual")).isEqualTo(1);
    assertThat(out.toString()).contains("differs   the state of note/tour");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "c":\\{"command":"replace" | "c":{"command":"patch" | 2 to note/tour
          "is":"applied","place":"[^"]*" | "is":"refused","rule":"command" | recorded  refused
          "is":"refused" | "is":"applied","place":"AQA" | not in the journal
          \\{"end".* | '' | is truncated after line
          \\{"lsn".* | '' | is missing events of "cart/tour"
          "event":".... | "event":" | ': line '
          "version":1 | "version":3 | version 3, but this release reads only up to version 2
          "type":"cart","id" | "type":"boat","id" | unknown entity type "boat"
          (?s)\\{"device".*(?=\\{"end") | '' | nothing to compare
          """)
  void aChangedOrDamagedRecordingIsExitCodeOneWithTheReason(
      String pattern, String replacement, String reason) throws IOException {
    assertThat(replay(text -> text.replaceFirst(pattern, replacement), "field-merge")).isEqualTo(1);
    assertThat(out.toString()).contains(reason).doesNotContain("\tat ");
  }
}
