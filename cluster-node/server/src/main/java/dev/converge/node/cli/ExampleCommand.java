package dev.converge.node.cli;

import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists the examples, each of which is a subcommand of this command. */
@Command(
    name = "example",
    description = {
      "Run an example, or list the examples.",
      "Without a name, lists the examples. Use converge example NAME --help for the"
          + " options of one."
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "NAME")
final class ExampleCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(index = "0", arity = "0..1", hidden = true, paramLabel = "NAME")
  private @Nullable String unknown;

  /** Builds the command with a subcommand for each example on the class path. */
  static CommandLine withExamples() {
    CommandLine line = new CommandLine(new ExampleCommand());
    StreamSupport.stream(ServiceLoader.load(ExampleMain.class).spliterator(), false)
        .map(CommandLine::new)
        .sorted(Comparator.comparing(CommandLine::getCommandName))
        .forEach(example -> line.addSubcommand(example.getCommandName(), example));
    return line;
  }

  @Override
  public Integer call() {
    List<CommandLine> examples = List.copyOf(spec.subcommands().values());
    if (unknown != null) {
      String known = String.join(", ", spec.subcommands().keySet());
      throw new ParameterException(
          spec.commandLine(), "Unknown example " + unknown + "; available examples: " + known);
    }
    PrintWriter out = spec.commandLine().getOut();
    if (examples.isEmpty()) {
      out.println("No examples found on the class path.");
    }
    for (CommandLine example : examples) {
      String summary = String.join(" ", example.getCommandSpec().usageMessage().description());
      out.printf("  %-22s %s%n", example.getCommandName(), summary);
    }
    out.flush();
    return 0;
  }
}
