package dev.converge.node.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The list of commands in {@code converge --help}, grouped by purpose. */
final class CommandGroups {
  private static final List<String> RUNNING =
      List.of("local", "node", "new", "example", "device", "fault");
  private static final List<String> SHELL = List.of("completion", "help");

  private CommandGroups() {}

  /** Groups the subcommands of {@code root}. Those that no group names are for operators. */
  static void install(CommandLine root, List<String> data) {
    Predicate<String> isForOperators =
        name -> !RUNNING.contains(name) && !data.contains(name) && !SHELL.contains(name);
    root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, _ -> "");
    root.getHelpSectionMap()
        .put(
            UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
            help ->
                group(help, "Run nodes and devices", RUNNING::contains)
                    + group(help, "Read and write data", data::contains)
                    + group(help, "Operate a cluster", isForOperators)
                    + group(help, "Help", SHELL::contains));
  }

  private static String group(Help help, String heading, Predicate<String> includes) {
    Map<String, Help> commands = new LinkedHashMap<>(help.subcommands());
    commands.values().removeIf(command -> !includes.test(command.commandSpec().name()));
    return String.format("%n%s:%n%s", heading, help.commandList(commands));
  }
}
