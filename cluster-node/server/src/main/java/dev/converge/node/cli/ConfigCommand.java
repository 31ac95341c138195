package dev.converge.node.cli;

import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.Problem;
import dev.converge.node.config.RuleSettings;
import dev.converge.node.entity.CrdtTypes;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.Plugins;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRulesProvider;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Validates a configuration file by loading it as a node would. */
@Command(
    name = "config",
    description = {
      "Validate a node's configuration file.",
      "Reports each error with its key, file and line, and exits with code 1 if the file"
          + " is invalid. Access rules and schemas are compiled. No node is started."
    },
    mixinStandardHelpOptions = true)
final class ConfigCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--check",
      required = true,
      paramLabel = "FILE",
      description = "Configuration file to validate, such as config/local/node-1.conf.")
  private Path file = Path.of("");

  @Override
  public Integer call() throws InvalidConfigException, StartupException {
    List<Problem> warnings = new ArrayList<>();
    LoadedConfig loaded = ConfigLoader.load(file, warnings::add);
    NodeConfig node = loaded.node();
    String rules = compile(RuleSettings.from(loaded.raw(), node), node).hash();
    PrintWriter out = spec.commandLine().getOut();
    warnings.forEach(warning -> out.println("Warning: " + warning));
    out.println(
        file
            + (warnings.isEmpty() ? " is valid: " : " is valid, with warnings: ")
            + node.name()
            + ", HTTP on "
            + node.http()
            + ", data in "
            + node.dataDir()
            + (rules.isEmpty() ? "" : ", access rules " + rules));
    out.flush();
    return 0;
  }

  private static AccessRules compile(RuleSettings settings, NodeConfig node)
      throws InvalidConfigException, StartupException {
    if (settings.access().isEmpty()) {
      return AccessRules.NONE;
    }
    List<HostedType<?, ?, ?>> served =
        CrdtTypes.addedTo(
            ReadyMadeTypes.with(node.documents(), Plugins.in(node.entities().plugins())),
            List.of(),
            node.entities());
    return AccessRulesProvider.load(settings)
        .compile(settings, node.documents(), served, () -> false);
  }
}
