package dev.converge.node.cli;

import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.storage.OfflineMigration;
import dev.converge.node.types.CrdtTypes;
import dev.converge.node.types.Plugins;
import dev.converge.pekko.migration.MigrationAdapter;
import dev.converge.pekko.migration.OldPayload;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.migration.JdbcOldEvents;
import dev.converge.replica.migration.Migration;
import dev.converge.replica.migration.MigrationException;
import dev.converge.replica.migration.ReplicatedMigration;
import dev.converge.replica.partition.PartitionLayout;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Imports a pekko-persistence-jdbc journal as the initial history of entities. */
@Command(
    name = "migrate",
    description = {
      "Import a pekko-persistence-jdbc journal.",
      "Imports the events of persistent entities into a stopped node's database, as the initial"
          + " history of replicated entities. The source journals are only read. The import is"
          + " idempotent: run it again after an interruption."
    },
    mixinStandardHelpOptions = true)
final class MigrateCommand implements Callable<Integer> {
  private static final long SHOW_EACH = 50_000;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--from",
      paramLabel = "JDBC-URL",
      required = true,
      description =
          "Source database, such as jdbc:postgresql://host/app or jdbc:h2:file:/path. With --replicated, repeat it for the database of each replica.")
  private List<String> from = new ArrayList<>();

  @Option(
      names = "--replicated",
      description =
          "Read the journals of Pekko Replicated Event Sourcing. Each event is imported once, from the journal of its origin, and concurrent events stay concurrent.")
  private boolean isReplicated;

  @Option(names = "--user", paramLabel = "NAME", description = "User name for the source database.")
  private String user = "";

  @Option(
      names = "--password",
      paramLabel = "PASSWORD",
      interactive = true,
      arity = "0..1",
      description = "Password for the source database. Prompts for it if no value is given.")
  private String password = "";

  @Option(
      names = "--table",
      paramLabel = "NAME",
      description =
          "Source journal table. Give it once, or once for each --from. Default: event_journal.")
  private List<String> tables = new ArrayList<>();

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      required = true,
      description = "Target entity type.")
  private String type = "";

  @Option(
      names = "--ids",
      paramLabel = "PREFIX",
      description =
          "Prefix of the persistence ids to import. The remainder becomes the entity id."
              + " Default: the type and a vertical bar, such as cart|.")
  private @Nullable String prefix;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      required = true,
      description = "Configuration file of the target node.")
  private Path config = Path.of("");

  private long shown;

  @Override
  public Integer call()
      throws CommandFailedException,
          InvalidConfigException,
          StartupException,
          InterruptedException {
    if (from.size() > 1 && !isReplicated) {
      throw new ParameterException(spec.commandLine(), "Several --from need --replicated.");
    }
    if (tables.size() > 1 && tables.size() != from.size()) {
      throw new ParameterException(
          spec.commandLine(), "Give --table once, or once for each --from.");
    }
    LoadedConfig loaded = ConfigLoader.load(config);
    NodeConfig node = loaded.node();
    ClassLoader plugins = Plugins.in(node.entities().plugins());
    Migration.Report report = migrate(loaded, hosted(node, plugins), plugins);
    PrintWriter out = spec.commandLine().getOut();
    out.println(line(report));
    if (report.entities() == 0) {
      out.println(
          "No persistence id in the source starts with '"
              + prefix()
              + "'; set the prefix with --ids.");
    }
    out.flush();
    return report.entities() == 0 ? 1 : 0;
  }

  private String prefix() {
    return prefix == null ? type + "|" : prefix;
  }

  private HostedType<?, ?, ?> hosted(NodeConfig node, ClassLoader plugins)
      throws CommandFailedException {
    List<HostedType<?, ?, ?>> types =
        CrdtTypes.addedTo(
            ReadyMadeTypes.with(node.documents(), plugins), List.of(), node.entities());
    for (HostedType<?, ?, ?> hosted : types) {
      if (hosted.type().name().equals(type)) {
        return hosted;
      }
    }
    throw new CommandFailedException(
        "Entity type '"
            + type
            + "' not found on "
            + node.name()
            + "; available types: "
            + types.stream().map(known -> known.type().name()).collect(Collectors.joining(", "))
            + ". Declare document types in "
            + config
            + ", or add custom types to the class path (CONVERGE_CLASSPATH).");
  }

  private <C, E, S> Migration.Report migrate(
      LoadedConfig loaded, HostedType<C, E, S> hosted, ClassLoader plugins)
      throws CommandFailedException, StartupException, InterruptedException {
    List<ReadOnlyDataSource> sources =
        from.stream().map(url -> new ReadOnlyDataSource(url, user, password)).toList();
    try {
      List<JdbcOldEvents> old = new ArrayList<>();
      for (int i = 0; i < sources.size(); i++) {
        String table = tables.isEmpty() ? "event_journal" : tables.get(i % tables.size());
        old.add(new JdbcOldEvents(sources.get(i), OldPayload.reader(), table));
      }
      NodeConfig node = loaded.node();
      Optional<RegionSettings> region = node.region();
      PartitionLayout layout = node.layout();
      if (isReplicated) {
        return OfflineMigration.runReplicated(
            node,
            region,
            layout,
            old,
            hosted.type(),
            adapter(hosted, plugins),
            prefix(),
            this::show);
      }
      if (ReplicatedMigration.isReplicated(old.get(0), prefix())) {
        spec.commandLine()
            .getErr()
            .println(
                "Warning: this is a journal of Replicated Event Sourcing. Without --replicated, each replica becomes an entity of its own, and no events are concurrent.");
        spec.commandLine().getErr().flush();
      }
      return OfflineMigration.run(
          node,
          region,
          layout,
          old.get(0),
          hosted.type(),
          adapter(hosted, plugins),
          prefix(),
          this::show);
    } catch (MigrationException | JournalException | IllegalArgumentException e) {
      throw new CommandFailedException("Migration incomplete: " + e.getMessage());
    } finally {
      sources.forEach(ReadOnlyDataSource::close);
    }
  }

  /** Returns the type's adapter from the class path or a plugin, or else the one for JSON. */
  @SuppressWarnings("unchecked") // the adapter declares that it creates this type's events
  private <E> MigrationAdapter<E> adapter(HostedType<?, E, ?> hosted, ClassLoader plugins) {
    for (ClassLoader loader : List.of(Thread.currentThread().getContextClassLoader(), plugins)) {
      for (MigrationAdapter<?> adapter : ServiceLoader.load(MigrationAdapter.class, loader)) {
        if (adapter.type().equals(type)) {
          return (MigrationAdapter<E>) adapter;
        }
      }
    }
    return new JsonMigration<>(hosted);
  }

  private void show(Migration.Report soFar) {
    if (soFar.read() - shown >= SHOW_EACH) {
      shown = soFar.read();
      spec.commandLine().getErr().println(line(soFar));
      spec.commandLine().getErr().flush();
    }
  }

  private static String line(Migration.Report report) {
    return report.entities()
        + " entities, "
        + report.read()
        + " events read, "
        + report.appended()
        + " new"
        + (report.leftOut() == 0 ? "" : ", " + report.leftOut() + " skipped");
  }
}
