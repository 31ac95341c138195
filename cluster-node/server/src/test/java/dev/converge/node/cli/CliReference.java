package dev.converge.node.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates {@code docs/cli.md} from the picocli model. */
final class CliReference {
  private static final String HEAD =
      """
      # Command-line reference

      <!-- Generated from the picocli commands by CliReferenceTest. Do not edit. -->

      Run `./converge` in a source checkout, or `converge` if a [package](install.md) is installed. `converge COMMAND --help`
      describes a command and its options, and `converge --version` prints the version. Node settings are in
      [Configuration](configuration.md).

      ## Commands

      | Command | Description |
      | --- | --- |
      """;

  private static final String CONNECTION =
      """

      The launcher script has two more commands for your own programs. `converge java Program.java` runs one with Converge's
      class path, its JVM options, and the [ahead-of-time cache](install.md#the-ahead-of-time-cache), so that an embedded node
      starts faster. `converge classpath` prints the class path.

      ## Connection options

      Commands that call the HTTP API share these options. The local cluster is the one that `converge local` starts on
      127.0.0.1. The token has no option of its own, because other users can see arguments in the process list.
      """;

  private static final String FOOT =
      """

      ## Exit codes

      | Code | Meaning |
      | --- | --- |
      | 0 | Success. |
      | 1 | The command failed, or its check found a problem. The output gives the cause. |
      | 2 | Invalid usage, such as an unknown command or option, or a missing argument. |
      | 3 | A node ran out of memory. |
      | 130, 143 | The process was stopped by Ctrl-C or SIGTERM. |

      ## Environment variables

      | Variable | Description |
      | --- | --- |
      | `CONVERGE_URL` | Comma-separated node URLs. Ignored if `--url`, `--nodes` or `--http-port` is given. |
      | `CONVERGE_TOKEN` | The bearer token. Ignored if `--token-file` is given. |
      | `CONVERGE_CA` | A PEM file with CA certificates. Ignored if `--ca` is given. |
      | `CONVERGE_JAVA_OPTS` | JVM options, such as `-Xmx8g`, for nodes and for `example`, `migrate`, `prepare` and `replay`. |
      | `CONVERGE_CLASSPATH` | Jars with custom entity types, separated by colons, or on Windows by semicolons. |
      | `CONVERGE_LOG` | The log format: `text` (default) or `json`. |
      | `CONVERGE_BUILD` | `never` runs the existing build of a checkout, even if sources have changed. |
      | `JAVA_HOME` | The Java installation to use. By default, `java` on the `PATH`. |

      ## Shell completion

      The Debian package installs Bash completion, which the `bash-completion` package loads automatically. Otherwise, add the
      line for your shell to its startup file:

      ```sh by hand
      source <(converge completion bash)     # in ~/.bashrc
      source <(converge completion zsh)      # in ~/.zshrc
      ```
      """;

  private static final String DEFAULT = " Default: ";

  private final StringBuilder page = new StringBuilder();

  private CliReference() {}

  /** Returns the text of the page. */
  static String of(CommandSpec root) {
    return new CliReference().render(root);
  }

  /** Returns the direct subcommands, each once despite its aliases. */
  static List<CommandSpec> subcommands(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .toList();
  }

  /** Returns the commands that get a row. The examples depend on the class path. */
  static List<CommandSpec> all(CommandSpec parent) {
    List<CommandSpec> commands = new ArrayList<>();
    for (CommandSpec command : subcommands(parent)) {
      commands.add(command);
      if (!command.name().equals("example")) {
        commands.addAll(all(command));
      }
    }
    return commands;
  }

  /** Returns the command's line in its parent's help. */
  static String summary(CommandSpec command) {
    String[] header = command.usageMessage().header();
    return header.length > 0 ? header[0] : command.usageMessage().description()[0];
  }

  private String render(CommandSpec root) {
    page.append(HEAD);
    for (CommandSpec command : all(root)) {
      String name = command.qualifiedName().substring(root.name().length() + 1);
      page.append("| `" + name + "` | " + summary(command) + " |\n");
    }
    page.append(CONNECTION);
    // The drain command has the connection options and no others.
    table(options(Objects.requireNonNull(root.subcommands().get("drain")).getCommandSpec()));
    return page.append(FOOT).toString();
  }

  private static List<OptionSpec> options(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
        .sorted(Comparator.comparing(OptionSpec::longestName))
        .toList();
  }

  private static String label(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option)) {
      return argument.paramLabel();
    }
    if (option.arity().max() == 0) {
      return option.longestName();
    }
    String value = option.paramLabel();
    return option.longestName() + " " + (option.arity().min() == 0 ? "[" + value + "]" : value);
  }

  private void table(List<? extends ArgSpec> arguments) {
    page.append("\n| Argument | Default | Description |\n| --- | --- | --- |\n");
    for (ArgSpec argument : arguments) {
      String[] parts = String.join(" ", argument.description()).split(DEFAULT, 2);
      String fallback = argument.required() ? "*required*" : "";
      if (parts.length == 2) {
        String value = parts[1].replaceFirst("\\.$", "");
        fallback = value.contains(" ") ? markdown(value) : "`" + value + "`";
      }
      List<String> cells = List.of("`" + label(argument) + "`", fallback, markdown(parts[0]));
      cells.forEach(cell -> page.append(("| " + cell.replace("|", "\\|")).strip()).append(' '));
      page.append("|\n");
    }
  }

  /** Formats variables as code. */
  private static String markdown(String text) {
    return text.replaceAll("CONVERGE_[A-Z_]+", "`$0`");
  }
}
