package dev.converge.node.cli;

import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.Problem;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Reads a configuration as a node would. */
@Command(
    name = "config",
    description = "Check a node's configuration file without starting anything.",
    mixinStandardHelpOptions = true)
final class ConfigCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--check",
      required = true,
      paramLabel = "FILE",
      description =
          "Such as config/local/node-1.conf. What is wrong is told with key, file and line, and the"
              + " exit code is 1.")
  private Path file = Path.of("");

  @Override
  public Integer call() throws InvalidConfigException {
    List<Problem> warnings = new ArrayList<>();
    NodeConfig node = ConfigLoader.load(file, warnings::add).node();
    PrintWriter out = spec.commandLine().getOut();
    warnings.forEach(warning -> out.println("Warning: " + warning));
    out.println(
        file
            + (warnings.isEmpty() ? " is fine: " : " is valid, with warnings: ")
            + node.name()
            + ", HTTP on "
            + node.http()
            + ", data in "
            + node.dataDir());
    out.flush();
    return 0;
  }
}
