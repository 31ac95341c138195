package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.RestartingNode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The command-line reference matches the picocli model. After changing a command, regenerate the
 * page with {@code -Dconverge.docs=write}.
 */
class CliReferenceTest {
  private static final Path PAGE = Path.of("../../docs/cli.md");

  private final CommandLine line = Main.commandLine(Main.class, RestartingNode::start);

  @Test
  void thePageMatchesTheCommands() throws Exception {
    String page = CliReference.of(line.getCommandSpec());
    if ("write".equals(System.getProperty("converge.docs"))) {
      Files.writeString(PAGE, page);
    }
    assertThat(page).doesNotContain("${", "%n", "`null`");
    assertThat(Files.readString(PAGE))
        .as(
            "docs/cli.md is out of date. Regenerate it with: mvn test -pl cluster-node/server -am"
                + " -Dtest=CliReferenceTest -Dsurefire.failIfNoSpecifiedTests=false"
                + " -Dconverge.docs=write")
        .isEqualTo(page);
  }

  @Test
  void eachCommandHasOneLineInTheHelp() {
    String help = line.getUsageMessage(Ansi.OFF);
    for (CommandSpec command : CliReference.subcommands(line.getCommandSpec())) {
      assertThat(help).contains(CliReference.summary(command));
    }
  }

  @Test
  void requiredArgumentsShowNoDefault() {
    for (CommandSpec command : CliReference.all(line.getCommandSpec())) {
      assertThat(command.usageMessage().showDefaultValues()).as(command.name()).isFalse();
      for (ArgSpec argument : command.requiredArgs()) {
        assertThat(String.join(" ", argument.description())).doesNotContain("Default");
      }
    }
  }
}
