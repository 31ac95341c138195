package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.lifecycle.StartupException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CommandLineTest {
  @TempDir Path folder;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void helpListsTheCommands() {
    assertThat(run("--help")).isZero();
    assertThat(out.toString())
        .contains(
            "local", "node", "example", "status", "retire", "rejoin", "repair", "erase", "replay");
    assertThat(run("local", "--help")).isZero();
    assertThat(out.toString())
        .contains("--nodes", "--data", "--fresh", "--http-port", "--remote-port", "--config")
        .doesNotContain("--supervised");
  }

  @Test
  void helpGroupsTheCommandsByPurpose() {
    assertThat(run("--help")).isZero();
    assertThat(out.toString())
        .containsSubsequence(
            "Run nodes and devices:",
            "  local ",
            "Read and write data:",
            "  get ",
            "  import ",
            "  export ",
            "Operate a cluster:",
            "  status ",
            "Help:",
            "  completion ");
  }

  @Test
  void helpShowsDefaultsOnlyWhereTheyApply() {
    assertThat(run("device", "--help")).isZero();
    assertThat(out.toString().replaceAll("\\s+", " "))
        .contains("--data=DIR The device's data directory. --documents", "Default: 8551.");
  }

  @Test
  void theVersionIsPrinted() {
    assertThat(run("--version")).isZero();
    assertThat(out.toString()).startsWith("Converge ").contains("Java " + Runtime.version());
    assertThat(run("local", "--version")).isZero();
    assertThat(out.toString().lines().filter(l -> l.startsWith("Converge "))).hasSize(2);
  }

  @Test
  void aWrongOptionIsNamedWithExitCodeTwo() {
    assertThat(run("local", "--nodse", "3")).isEqualTo(2);
    assertThat(err.toString()).contains("'--nodse'").contains("See: converge local --help");
  }

  @Test
  void aWrongValueIsNamedWithExitCodeTwo() {
    assertThat(run("local", "--nodes", "many")).isEqualTo(2);
    assertThat(err.toString()).contains("--nodes").contains("many");
    assertThat(run("local", "--nodes", "17")).isEqualTo(2);
    assertThat(err.toString()).contains("--nodes must be from 1 to 16, not 17");
    assertThat(run("status", "--url", "localhost:8551")).isEqualTo(2);
    assertThat(err.toString()).contains("--url must be a URL such as http://127.0.0.1:8551");
  }

  @Test
  void aConfigurationIsCheckedWithoutANode() throws Exception {
    Path file = folder.resolve("a.conf");
    Files.writeString(file, "converge { node.name = a, http.port = 9001 }");
    assertThat(run("config", "--check", file.toString())).isZero();
    assertThat(out.toString()).contains("is valid: a, HTTP on 127.0.0.1:9001");
    Files.writeString(file, "converge { node.name = a, http.host = 0.0.0.0 }");
    assertThat(run("config", "--check", file.toString())).isEqualTo(1);
    assertThat(out.toString()).contains("Error: a cannot start", "converge.security.tls = off");
    Files.writeString(file, "converge { node.name = a, link.previous-secret = none }");
    assertThat(run("config", "--check", file.toString())).isZero();
    assertThat(out.toString()).contains("previous-secret is set", "is valid, with warnings");
    Files.writeString(file, "converge.node.name = a\nconverge.http.prot = 9001");
    assertThat(run("config", "--check", file.toString())).isEqualTo(1);
    assertThat(err.toString()).contains("a.conf:2: converge.http.prot", "converge.http.port?");
  }

  @Test
  void checkingAConfigurationCompilesItsRulesAndSchemas() throws Exception {
    Path file = folder.resolve("a.conf");
    String start =
        "converge { node.name = a, security.jwt { issuer = \"https://id.example\", audience = a } }\nconverge.access.text.readers = ";
    Files.writeString(file, start + "\"['user:' + id]\"");
    assertThat(run("config", "--check", file.toString())).isZero();
    assertThat(out.toString()).containsPattern("access rules [0-9a-f]{16}");
    Files.writeString(file, start + "\"[owner]\"\nconverge.documents.job.schema.type = objekt");
    assertThat(run("config", "--check", file.toString())).isEqualTo(1);
    assertThat(err.toString())
        .contains(
            "a.conf:2: converge.access.text.readers is not a valid CEL expression",
            "converge.documents.job.schema is not a valid JSON Schema");
  }

  @Test
  void aMissingOrUnknownCommandIsExitCodeTwo() {
    assertThat(run()).isEqualTo(2);
    assertThat(err.toString()).startsWith("Missing command, such as local.");
    assertThat(run("locla")).isEqualTo(2);
    assertThat(err.toString()).contains("locla");
    assertThat(run("node")).isEqualTo(2);
    assertThat(err.toString()).contains("--config");
  }

  @Test
  void aWrongUseOfTheOperatorsCommandsIsExitCodeTwo() {
    assertThat(run("retire")).isEqualTo(2);
    assertThat(err.toString()).contains("NODE");
    assertThat(run("retire", "node-3", "--farce")).isEqualTo(2);
    assertThat(run("rejoin")).isEqualTo(2);
    assertThat(err.toString()).contains("Specify the target node with exactly one --url");
    assertThat(run("erase", "cart", "c")).as("without a reason").isEqualTo(2);
    assertThat(run("repair")).isEqualTo(2);
    assertThat(err.toString()).contains("TYPE");
    assertThat(run("repair", "cart", "c", "d")).isEqualTo(2);
    for (String command : List.of("retire", "rejoin", "repair")) {
      assertThat(run(command, "--help")).isZero();
    }
    assertThat(out.toString().replaceAll("\\s+", " "))
        .contains("--force", "--url", "UNSAFE", "old backup", "would be lost");
  }

  @Test
  void aHistoryIsReplayedWithoutANode() throws Exception {
    Path file = folder.resolve("history");
    Files.writeString(
        file,
        """
        {"format":"converge-history","version":1,"type":"note","id":"n"}
        {"events":0}
        """);
    assertThat(run("replay", file.toString())).isZero();
    assertThat(out.toString()).contains("events   0", "\"deleted\":false", "hash     ");
    Files.writeString(file, Files.readString(file).replace("\n", "\r\n\r\n"));
    assertThat(run("replay", file.toString())).as("with blank lines").isZero();
    Files.writeString(file, Files.readString(file).replace("note", "nothing"));
    assertThat(run("replay", file.toString())).isEqualTo(1);
    assertThat(err.toString()).contains("has the unknown entity type 'nothing'");
    Files.writeString(file, "x");
    assertThat(run("replay", file.toString())).isEqualTo(1);
    assertThat(err.toString()).contains("line 1: invalid JSON");
    assertThat(run("replay", folder.resolve("none").toString())).isEqualTo(1);
    assertThat(err.toString()).contains("Cannot read");
    assertThat(run("replay")).isEqualTo(2);
  }

  @Test
  void anUnknownExampleIsNamed() {
    assertThat(run("example", "nothing")).isEqualTo(2);
    assertThat(err.toString()).contains("Unknown example nothing");
  }

  @Test
  void aNodeThatCannotStartSaysWhyInOneLine() throws Exception {
    Path config = Files.writeString(folder.resolve("a.conf"), "converge.node.name = a");
    assertThat(run("node", "--config", config.toString())).isEqualTo(1);
    assertThat(err.toString()).isEqualToIgnoringNewLines("The disk is full.");
  }

  @Test
  void aWrongConfigurationIsShownWithoutATrace() throws Exception {
    Path config = Files.writeString(folder.resolve("a.conf"), "converge.node.nam = a");
    assertThat(run("node", "--config", config.toString())).isEqualTo(1);
    assertThat(err.toString()).contains("did you mean converge.node.name?").doesNotContain("\tat ");
  }

  private int run(String... args) {
    CommandLine line =
        Main.commandLine(
            Main.class,
            _ -> {
              throw new StartupException("The disk is full.");
            });
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(err, true));
    return line.execute(args);
  }

  @Test
  void checkingAConfigurationChecksItsIndexesAsAStartDoes() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("a.conf"), "converge { node.name = a, indexes.crat.x = [items] }");
    assertThat(run("config", "--check", file.toString())).isZero();
    assertThat(out.toString()).contains("converge.indexes.crat is ignored", "with warnings");
    Files.writeString(file, "converge { node.name = a, indexes.counter.x = [vlaue] }");
    assertThat(run("config", "--check", file.toString())).isZero();
    assertThat(out.toString()).contains("vlaue", "may match nothing");
  }
}
