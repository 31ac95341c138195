package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.RestartingNode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The completion script, run by a real Bash. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Bash")
class CompletionCommandTest {
  /** Calls the function registered for {@code converge} as Bash does when Tab is pressed. */
  private static final String PRESS_TAB =
      """
      COMP_LINE=$2
      COMP_POINT=${#COMP_LINE}
      read -ra COMP_WORDS <<<"$COMP_LINE"
      COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
      registered=$(complete -p converge) || exit 1
      registered=${registered#*-F }
      "${registered%% *}" 2>/dev/null
      echo "${COMPREPLY[*]}"
      """;

  @TempDir Path directory;

  private static CommandLine commandLine() {
    return Main.commandLine(Main.class, RestartingNode::start);
  }

  private Path script(String... arguments) throws Exception {
    StringWriter out = new StringWriter();
    assertThat(commandLine().setOut(new PrintWriter(out)).execute(arguments)).isZero();
    return Files.writeString(directory.resolve("completion"), out.toString());
  }

  private static String bash(String... arguments) throws Exception {
    ProcessBuilder builder = new ProcessBuilder("bash").redirectErrorStream(true);
    builder.command().addAll(List.of(arguments));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.strip();
  }

  private static String complete(Path script, String typed) throws Exception {
    return bash("-c", "source \"$1\"\n" + PRESS_TAB, "bash", script.toString(), typed);
  }

  @Test
  void theScriptIsValidAndNamesEveryCommand() throws Exception {
    Path script = script("completion");
    assertThat(bash("-n", script.toString())).isEmpty();
    assertThat(Files.readString(script))
        .contains(String.join(" ", commandLine().getSubcommands().keySet()))
        .doesNotContain("--supervised");
  }

  @Test
  void bashCompletesCommandsOptionsAndValues() throws Exception {
    Path script = script("completion", "bash");
    assertThat(complete(script, "converge sta")).isEqualTo("status");
    assertThat(complete(script, "converge rej")).isEqualTo("rejoin");
    assertThat(complete(script, "converge token cr")).isEqualTo("create");
    assertThat(complete(script, "converge backup --poss")).isEqualTo("--possibly-incomplete");
    assertThat(complete(script, "converge hooks sk")).isEqualTo("skip");
    assertThat(complete(script, "converge imp")).isEqualTo("import");
    assertThat(complete(script, "converge feed --cur")).isEqualTo("--cursor-file");
  }

  @Test
  void zshIsSupportedAndOtherShellsAreRejected() throws Exception {
    assertThat(Files.readString(script("completion", "zsh"))).contains("bashcompinit", ".zshrc");
    StringWriter err = new StringWriter();
    assertThat(commandLine().setErr(new PrintWriter(err)).execute("completion", "fish"))
        .isEqualTo(2);
    assertThat(err.toString()).contains("fish").containsIgnoringCase("zsh");
  }

  @Test
  void theFileOfTheDebianPackageLoadsTheScript() throws Exception {
    String loader = "src/deb/bash-completion/converge";
    assertThat(Files.readString(Path.of("../distribution/pom.xml"))).contains(loader);
    String installed =
        "script=$1\nconverge() { [ \"$*\" = 'completion bash' ] && cat \"$script\"; }\n";
    assertThat(
            bash(
                "-c",
                installed + "source ../distribution/" + loader + "\n" + PRESS_TAB,
                "bash",
                script("completion", "bash").toString(),
                "converge sta"))
        .isEqualTo("status");
  }
}
