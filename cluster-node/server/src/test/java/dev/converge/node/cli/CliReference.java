package dev.converge.node.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Generates {@code docs/cli.md} and {@code docs/cli-data.md} from the picocli model. */
final class CliReference {
  private static final String HEAD =
      """
      # Command-line reference

      <!-- Generated from the picocli commands by CliReferenceTest. Do not edit. -->

      Run `./converge` in a source checkout, or `converge` if a [package](install.md) is installed. Every command in the table
      accepts `--help`, and `converge --version` prints the version. Node settings are in [Configuration](configuration.md).

      | Command | Description |
      | --- | --- |
      """;

  private static final String DATA_HEAD =
      """
      # Command-line reference: data

      <!-- Generated from the picocli commands by CliReferenceTest. Do not edit. -->

      These commands read and write entities and the keys of the store. The [command-line reference](cli.md) has all others, and the exit codes.
      """;

  private static final String CONNECTION =
      """

      The launcher script has two more commands for your own programs. `converge java Program.java` runs one with Converge's
      class path, the options that newer JDKs need, and the [class data archive](install.md#archive), which halves the time
      that an embedded node takes to start. `converge classpath` prints the class path.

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
  private final List<OptionSpec> connectionOptions;

  private CliReference(CommandSpec root) {
    // The drain command has the connection options and no others.
    connectionOptions =
        options(Objects.requireNonNull(root.subcommands().get("drain")).getCommandSpec());
  }

  /** Returns the pages by file name. */
  static Map<String, String> pages(CommandSpec root) {
    return Map.of(
        "cli.md", new CliReference(root).render(root),
        "cli-data.md", new CliReference(root).renderData(root));
  }

  /** Returns the direct subcommands, each once despite its aliases. */
  static List<CommandSpec> subcommands(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .toList();
  }

  /** Returns the commands that get a section. The examples depend on the class path. */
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

  private static boolean isForData(CommandSpec command) {
    return command.parent().parent() == null
        ? Main.DATA_COMMANDS.contains(command.name())
        : isForData(command.parent());
  }

  private String renderData(CommandSpec root) {
    page.append(DATA_HEAD);
    all(root).stream().filter(CliReference::isForData).forEach(this::section);
    return page.toString();
  }

  private String render(CommandSpec root) {
    page.append(HEAD);
    for (CommandSpec command : subcommands(root)) {
      String name = command.name();
      String link = (isForData(command) ? "cli-data.md" : "") + "#converge-" + name;
      page.append("| [`" + name + "`](" + link + ") | " + summary(command) + " |\n");
    }
    page.append(CONNECTION);
    table(connectionOptions);
    all(root).stream().filter(command -> !isForData(command)).forEach(this::section);
    return page.append(FOOT).toString();
  }

  private void section(CommandSpec command) {
    boolean connects = command.findOption("--url") != null;
    List<OptionSpec> options = new ArrayList<>(options(command));
    if (connects) {
      List<String> shared = connectionOptions.stream().map(OptionSpec::longestName).toList();
      options.removeIf(option -> shared.contains(option.longestName()));
    }
    page.append(command.parent().parent() == null ? "\n## `" : "\n### `")
        .append(command.qualifiedName())
        .append("`\n\n```\n")
        .append(synopsis(command, options, connects))
        .append("\n```\n");
    for (String paragraph : command.usageMessage().description()) {
      paragraph(markdown(paragraph.replace("%n", "")));
    }
    for (String alias : command.aliases()) {
      paragraph("`converge " + alias + "` is an alias of this command.");
    }
    if (connects) {
      String file = isForData(command) ? "cli.md" : "";
      paragraph("Accepts the [connection options](" + file + "#connection-options).");
    }
    List<ArgSpec> arguments = new ArrayList<>(command.positionalParameters());
    arguments.removeIf(ArgSpec::hidden);
    arguments.addAll(options);
    table(arguments);
  }

  private static List<OptionSpec> options(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
        .sorted(Comparator.comparing(OptionSpec::longestName))
        .toList();
  }

  private static String synopsis(CommandSpec command, List<OptionSpec> options, boolean connects) {
    List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
      words.add(parameter.arity().min() == 0 ? "[" + label + "]" : label);
    }
    if (!all(command).isEmpty() && command.positionalParameters().isEmpty()) {
      words.add("COMMAND");
    }
    options.stream().filter(ArgSpec::required).map(CliReference::label).forEach(words::add);
    if (connects || !options.stream().allMatch(ArgSpec::required)) {
      words.add("[OPTIONS]");
    }
    return String.join(" ", words);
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
    if (!arguments.isEmpty()) {
      page.append("\n| Argument | Default | Description |\n| --- | --- | --- |\n");
    }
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

  /** Appends a paragraph, wrapped at 120 columns outside code spans. */
  private void paragraph(String text) {
    String line = "";
    for (String word : text.split(" (?=[^`]*(?:`[^`]*`[^`]*)*$)")) {
      if (line.length() + word.length() >= 120) {
        page.append('\n').append(line);
        line = "";
      }
      line = line.isEmpty() ? word : line + " " + word;
    }
    page.append('\n').append(line).append('\n');
  }

  /** Formats commands, options, variables, settings, routes and URLs as code. */
  private static String markdown(String text) {
    return text.replaceAll(
        "source <\\(.*\\)|converge [a-z-]+(?: NAME)?(?: --[a-z]+)?|--[a-z-]+|CONVERGE_[A-Z_]+"
            + "|(?:GET /|jdbc:|converge\\.|config/)\\S*\\w",
        "`$0`");
  }
}
