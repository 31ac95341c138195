package dev.converge.node.cli;

import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.probe.ProbeCommand;
import dev.converge.node.cli.project.NewCommand;
import dev.converge.node.cli.status.StatusCommand;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.NodeRunner;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The entry point of {@code ./converge}. */
public final class Main {
  /** The runner that starts the node of {@code converge node}. */
  private static final NodeRunner NODE =
      config -> WarmUp.start(ConvergeNode.builder(config).withActorPlugins(), config);

  /** The commands whose arguments and output are users' data. */
  static final List<String> DATA_COMMANDS =
      List.of(
          "get", "list", "find", "aggregate", "history", "run", "feed", "import", "export", "data");

  private Main() {}

  /** Runs one command and exits the JVM with its exit code. */
  public static void main(String[] args) {
    NameCache.shorten();
    configureLogging();
    System.exit(run(Main.class, NODE, args));
  }

  /**
   * Selects the logging configuration, unless the user has. The jar has no logback.xml, because
   * that would also apply to programs that embed a node.
   */
  private static void configureLogging() {
    if (Main.class.getResource("/logback.xml") == null
        && Main.class.getResource("/logback-test.xml") == null) {
      System.getProperties().putIfAbsent("logback.configurationFile", "logback-console.xml");
    }
  }

  /**
   * Runs one command and returns its exit code.
   *
   * @param mainClass the class whose main method calls this; {@code local} starts nodes with it
   * @param node starts a node
   */
  public static int run(Class<?> mainClass, NodeRunner node, String... args) {
    if (args.length > 0 && DATA_COMMANDS.contains(args[0])) {
      // Unlike picocli's writer, this one reports write errors and does not depend on the locale.
      PrintWriter out = new PrintWriter(System.out, false, StandardCharsets.UTF_8);
      try {
        return dataCommandLine(args[0]).setOut(out).execute(args);
      } finally {
        out.flush();
      }
    }
    // Inspecting the options of all other commands would delay each start of a node.
    boolean startsNodes = args.length > 0 && (args[0].equals("local") || args[0].equals("node"));
    CommandLine line =
        startsNodes ? configure(nodeCommands(mainClass, node)) : commandLine(mainClass, node);
    return line.execute(args);
  }

  /** Builds the command line for one of {@link #DATA_COMMANDS} alone. */
  static CommandLine dataCommandLine(String name) {
    // An id such as @ada must not be replaced by the contents of the file ada.
    return configure(new CommandLine(new Root()).addSubcommand(name, dataCommand(name)))
        .setExpandAtFiles(false);
  }

  private static CommandLine dataCommand(String name) {
    Object command =
        switch (name) {
          case "get" -> new GetCommand();
          case "list" -> new ListCommand();
          case "find" -> new FindCommand();
          case "aggregate" -> new AggregateCommand();
          case "history" -> new HistoryCommand();
          case "run" -> new RunCommand();
          case "feed" -> new FeedCommand();
          case "import" -> new ImportCommand();
          case "export" -> new ExportCommand();
          case "data" -> new StoreCommand();
          default -> throw new IllegalArgumentException(name + " is not a data command");
        };
    // An id such as -hello would otherwise be read as -h, and succeed by printing the help.
    return new CommandLine(command).setPosixClusteredShortOptionsAllowed(false);
  }

  private static CommandLine nodeCommands(Class<?> mainClass, NodeRunner node) {
    return new CommandLine(new Root())
        .addSubcommand(new LocalCommand(mainClass))
        .addSubcommand(new NodeCommand(node));
  }

  public static CommandLine commandLine(Class<?> mainClass, NodeRunner node) {
    CommandLine line = nodeCommands(mainClass, node);
    line.addSubcommand(new NewCommand());
    line.addSubcommand(ExampleCommand.withExamples());
    for (String name : DATA_COMMANDS) {
      line.addSubcommand(name, dataCommand(name));
    }
    line.addSubcommand(new StatusCommand());
    line.addSubcommand(new DeviceCommand());
    line.addSubcommand(new FaultCommand());
    line.addSubcommand(new CertsCommand());
    line.addSubcommand(new ConfigCommand());
    line.addSubcommand(new ProbeCommand());
    line.addSubcommand(new DrainCommand());
    line.addSubcommand(new TokenCommand());
    line.addSubcommand(new RetireCommand());
    line.addSubcommand(new RejoinCommand());
    line.addSubcommand(new BackupCommand());
    line.addSubcommand(new RestoreFromCommand());
    line.addSubcommand(new PartitionCommand());
    line.addSubcommand(new RepairCommand());
    line.addSubcommand(new EraseCommand());
    line.addSubcommand(new HooksCommand());
    line.addSubcommand(new ReplayCommand());
    line.addSubcommand(new MigrateCommand());
    line.addSubcommand(new PrepareCommand(node));
    line.addSubcommand(new CompletionCommand());
    line.addSubcommand(new CommandLine.HelpCommand());
    CommandGroups.install(line, DATA_COMMANDS);
    return configure(line);
  }

  /** Applies to the subcommands that have been added. */
  private static CommandLine configure(CommandLine line) {
    showVersionEverywhere(line);
    line.setExecutionExceptionHandler(Main::explain);
    line.setParameterExceptionHandler(Main::refuse);
    line.setCaseInsensitiveEnumValuesAllowed(true);
    return line;
  }

  private static void showVersionEverywhere(CommandLine line) {
    line.getCommandSpec().versionProvider(new Version());
    line.getSubcommands().values().forEach(Main::showVersionEverywhere);
  }

  /**
   * Prints one line for an error that the user can act on, and a stack trace for anything else,
   * which is a bug.
   */
  private static int explain(
      Exception e, CommandLine line, CommandLine.@org.jspecify.annotations.Nullable ParseResult r)
      throws Exception {
    if (e instanceof StartupException
        || e instanceof InvalidConfigException
        || e instanceof CommandFailedException) {
      line.getErr().println(e.getMessage());
      line.getErr().flush();
      return CommandLine.ExitCode.SOFTWARE;
    }
    throw e;
  }

  /** Prints one line for the wrong option and one for where to look, not the whole usage. */
  private static int refuse(ParameterException e, String[] args) {
    CommandLine line = e.getCommandLine();
    line.getErr().println(e.getMessage());
    CommandHints.of(e)
        .ifPresentOrElse(
            line.getErr()::println,
            () -> CommandLine.UnmatchedArgumentException.printSuggestions(e, line.getErr()));
    line.getErr().println("See: " + line.getCommandSpec().qualifiedName() + " --help");
    line.getErr().flush();
    return CommandLine.ExitCode.USAGE;
  }

  @Command(
      name = "converge",
      description = "Active-active replicated state: every node accepts writes for the same data.",
      mixinStandardHelpOptions = true,
      synopsisSubcommandLabel = "COMMAND",
      footer = "%nRun 'converge COMMAND --help' for the options of a command.")
  private static final class Root implements Runnable {
    @CommandLine.Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
      throw new ParameterException(spec.commandLine(), "Missing command, such as local.");
    }
  }
}
