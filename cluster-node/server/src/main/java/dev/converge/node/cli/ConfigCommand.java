package dev.converge.node.cli;

import dev.converge.node.cluster.internal.Exposure;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.Problem;
import dev.converge.node.config.internal.NodeSettings;
import dev.converge.node.config.internal.RuleSettings;
import dev.converge.node.config.internal.WebhookSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRulesProvider;
import dev.converge.node.storage.DatabaseCheck;
import dev.converge.node.storage.Finding;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.telemetry.TelemetryService;
import dev.converge.node.types.CrdtTypes;
import dev.converge.node.types.Lifetimes;
import dev.converge.node.types.Plugins;
import dev.converge.node.webhook.Webhook;
import dev.converge.pekko.EntityType;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Validates a configuration file by loading it as a node would. */
@Command(
    name = "config",
    description = {
      "Validate a node's configuration file and its database.",
      "Reports each error with its key, file and line, and exits with code 1 if the file"
          + " is invalid. Access rules and schemas are compiled, and the data that lifetimes would"
          + " remove is described. Certificates, keys and the tokens file are read; one that is"
          + " absent is reported as not checked. No node is started.",
      "PostgreSQL servers are checked too, without changing them. The exit code is 1 if the node"
          + " could not start with them. A server that cannot be reached is reported as not"
          + " checked, and does not affect the exit code."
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

  @Option(names = "--offline", description = "Do not connect to the database.")
  private boolean isOffline;

  @Option(
      names = "--production",
      description =
          "Also report the settings of the production checklist that the file lacks, and exit with code 1 if there are any. An absent certificate, key or tokens file is then an error.")
  private boolean isProduction;

  @Override
  public Integer call() throws InvalidConfigException, StartupException {
    List<Problem> warnings = new ArrayList<>();
    LoadedConfig loaded = ConfigLoader.load(file, warnings::add);
    NodeConfig node = NodeSettings.complete(loaded.node());
    String rules = compile(node.rules(), node).hash();
    List<String> typeWarnings = checkTypes(node);
    PrintWriter out = spec.commandLine().getOut();
    Stream.concat(warnings.stream(), typeWarnings.stream())
        .forEach(warning -> out.println("Warning: " + warning));
    List<String> exposed = Exposure.problems(node, true);
    if (!exposed.isEmpty()) {
      exposed.forEach(it -> out.println("Error: " + node.name() + " cannot start: " + it + "."));
      out.flush();
      return 1;
    }
    List<Finding> credentials = CredentialCheck.run(node, isProduction);
    credentials.forEach(finding -> out.println(label(finding) + finding.text()));
    if (has(credentials, Finding.Kind.ERROR)) {
      out.println(node.name() + " cannot start with these files.");
      out.flush();
      return 1;
    }
    reportLifetimes(node, out);
    DatabaseCheck check = new DatabaseCheck(node, node.region(), node.layout());
    List<Finding> findings = isOffline ? List.of() : check.run();
    findings.forEach(finding -> out.println(label(finding) + finding.text()));
    if (findings.stream().anyMatch(Finding::isError)) {
      out.println(file + " is valid, but " + node.name() + " cannot start with its database.");
      out.flush();
      return 1;
    }
    boolean hasWarnings =
        !warnings.isEmpty() || !typeWarnings.isEmpty() || has(findings, Finding.Kind.WARNING);
    out.println(
        file
            + (hasWarnings ? " is valid, with warnings: " : " is valid: ")
            + node.name()
            + ", HTTP on "
            + node.http()
            + ", data in "
            + node.dataDir()
            + (rules.isEmpty() ? "" : ", access rules " + rules));
    if (!check.servers().isEmpty()) {
      out.println(
          isOffline || has(findings, Finding.Kind.UNCHECKED)
              ? "The database was not checked"
                  + (isOffline || check.servers().size() == 1 ? "." : ", or only in part.")
              : "The database was checked.");
    }
    boolean isFit = !isProduction || reportGaps(loaded, out);
    out.flush();
    return isFit ? 0 : 1;
  }

  private static void reportLifetimes(NodeConfig node, PrintWriter out) {
    Instant now = Instant.now();
    Duration retention = node.entities().retention();
    Duration horizon = NodeStorage.offlineHorizon(node.settings());
    node.lifetimes()
        .forEach((type, settings) ->
            settings
                .consequences(type, now, retention, horizon)
                .forEach(it -> out.println("Lifetime: " + it + ".")));
  }

  /** Returns whether there are none. */
  private static boolean reportGaps(LoadedConfig loaded, PrintWriter out) {
    List<String> gaps = ProductionCheck.gaps(loaded);
    gaps.forEach(gap -> out.println("Production: " + gap));
    out.println(
        (gaps.isEmpty()
                ? "It has the settings for production."
                : "It lacks settings for production.")
            + " Backups and alerts were not checked; see docs/production.md.");
    return gaps.isEmpty();
  }

  private static boolean has(List<Finding> findings, Finding.Kind kind) {
    return findings.stream().anyMatch(finding -> finding.kind() == kind);
  }

  private static String label(Finding finding) {
    return switch (finding.kind()) {
      case ERROR -> "Error: ";
      case WARNING -> "Warning: ";
      case UNCHECKED -> "Note: ";
    };
  }

  private static AccessRules compile(RuleSettings settings, NodeConfig node)
      throws InvalidConfigException, StartupException {
    if (settings.access().isEmpty()) {
      return AccessRules.NONE;
    }
    return AccessRulesProvider.load(settings)
        .compile(settings, node.documents(), served(node), () -> false);
  }

  /**
   * Checks the webhooks, indexes and lifetimes against the entity types, and returns the warnings.
   */
  private List<String> checkTypes(NodeConfig node) throws StartupException {
    List<WebhookSettings> webhooks = node.webhooks();
    var indexes = node.indexes();
    List<String> warnings = new ArrayList<>();
    if (webhooks.isEmpty() && indexes.isEmpty() && node.lifetimes().isEmpty()) {
      return warnings;
    }
    List<HostedType<?, ?, ?>> served = new ArrayList<>(served(node));
    TelemetryService.addType(served, List.of());
    try {
      for (WebhookSettings settings : webhooks) {
        var unused = new Webhook(settings, served);
      }
      var types = served.stream().<EntityType<?, ?, ?>>map(HostedType::type).toList();
      var unused = IndexDefinition.declared(indexes, types, served, warnings::add);
      var unusedLifetimes = Lifetimes.of(node, types, served, warnings::add);
    } catch (IllegalArgumentException e) {
      throw new StartupException(file + ": " + e.getMessage(), e);
    }
    return warnings;
  }

  private static List<HostedType<?, ?, ?>> served(NodeConfig node) throws StartupException {
    return CrdtTypes.addedTo(
        ReadyMadeTypes.with(node.documents(), Plugins.in(node.entities().plugins())),
        List.of(),
        node.entities());
  }
}
