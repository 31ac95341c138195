package dev.converge.node.cli;

import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.region.LeaseTable;
import dev.converge.node.storage.PartitionMove;
import dev.converge.node.storage.Readdressing;
import dev.converge.node.storage.RegionDatabases;
import dev.converge.replica.journal.BaseSchema;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows and changes which database server stores each partition of a region. */
@Command(
    name = "partition",
    description = "List, move or readdress a region's partitions.",
    subcommands = {
      PartitionCommand.Listing.class,
      PartitionCommand.Move.class,
      PartitionCommand.Readdress.class
    },
    mixinStandardHelpOptions = true)
final class PartitionCommand {
  private static final class Worker {
    @Option(
        names = "--config",
        paramLabel = "FILE",
        required = true,
        description = "Configuration file of any worker of the region.")
    private Path file = Path.of("");

    LoadedConfig load() throws InvalidConfigException, CommandFailedException {
      LoadedConfig loaded = ConfigLoader.load(file);
      if (loaded.node().region().isEmpty()) {
        throw new CommandFailedException(
            file + " does not set converge.region.name; pass the configuration of a worker.");
      }
      return loaded;
    }
  }

  private static RegionSettings region(LoadedConfig loaded) {
    return loaded.node().region().orElseThrow();
  }

  private static void say(CommandSpec spec, String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }

  private static CommandFailedException failed(JournalException e) {
    return new CommandFailedException("Failed: " + e.getMessage() + ".");
  }

  private static String shown(DatabaseAddress server) {
    String schema = BaseSchema.named(server);
    return server + (schema == null ? "" : "?currentSchema=" + schema);
  }

  @Command(
      name = "list",
      description = "Show the database of each partition.",
      mixinStandardHelpOptions = true)
  static final class Listing implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private Worker worker = new Worker();

    @Override
    public Integer call() throws InvalidConfigException, CommandFailedException {
      LoadedConfig loaded = worker.load();
      NodeConfig config = loaded.node();
      try {
        List<DatabaseAddress> servers = RegionDatabases.placement(config);
        if (servers.isEmpty()) {
          throw new CommandFailedException(
              RegionDatabases.first(config) + " has no region; start a worker first.");
        }
        say(spec, "PARTITION  DATABASE");
        for (int number = 0; number < servers.size(); number++) {
          String move =
              new PartitionMove(config, number)
                  .unfinished()
                  .map(target -> "  (unfinished move to " + shown(target) + ")")
                  .orElse("");
          say(spec, "%-9s  %s%s".formatted(number, shown(servers.get(number)), move));
        }
        PrintWriter err = spec.commandLine().getErr();
        RegionDatabases.compare(config, region(loaded))
            .forEach(finding -> err.println("Warning: " + finding.text() + "."));
        err.flush();
        return 0;
      } catch (JournalException e) {
        throw failed(e);
      }
    }
  }

  @Command(
      name = "move",
      description = {
        "Move a partition to another database.",
        "The workers keep running. The partition is unavailable in this region for 8 seconds"
            + " plus the time of the copy. Repeat an interrupted command to resume it."
      },
      mixinStandardHelpOptions = true)
  static final class Move implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private Worker worker = new Worker();

    @Parameters(paramLabel = "N", description = "Number of the partition.")
    private int number;

    @Option(
        names = "--to",
        paramLabel = "URL",
        description =
            "JDBC URL of the target, which must accept the first database's user and password.")
    private @Nullable String target;

    @Option(names = "--cancel", description = "Cancel an unfinished move.")
    private boolean cancels;

    @Override
    public Integer call() throws InvalidConfigException, CommandFailedException {
      if (cancels == (target != null)) {
        throw new ParameterException(spec.commandLine(), "Pass either --to or --cancel.");
      }
      LoadedConfig loaded = worker.load();
      Duration lease = loaded.node().timeFactor().timeout(LeaseTable.DURATION);
      PartitionMove move =
          new PartitionMove(loaded.node(), region(loaded).databases(), number, lease);
      try {
        say(spec, target == null ? cancel(move) : move(move, target));
        if (target != null && !move.isListed(target)) {
          say(spec, "Append the new URL to converge.region.databases on all workers.");
        }
        return 0;
      } catch (JournalException e) {
        throw failed(e);
      }
    }

    private String cancel(PartitionMove move) {
      return move.cancel()
          ? "Cancelled. The workers open partition " + number + " on its previous database."
          : "Partition " + number + " has no unfinished move.";
    }

    private String move(PartitionMove move, String url) {
      return move.to(url, step -> say(spec, describe(step)))
          .map(schema -> "You can drop the schema " + schema + " in the previous database.")
          .orElse("Partition " + number + " is already in that database.");
    }

    private String describe(PartitionMove.Step step) {
      return switch (step) {
        case RECORDED -> "Moving partition " + number + ".";
        case SEIZED -> "Waiting for its host to stop.";
        case FENCED -> "Copying its tables.";
        case COPIED -> "The copy is verified.";
        case SWITCHED -> "Moved. The workers open it in the new database.";
      };
    }
  }

  @Command(
      name = "readdress",
      description = {
        "Record the new address of a database server.",
        "Use it after a restore or a copy to another address, with all workers stopped and the"
            + " new URL in converge.region.databases. It checks that the new server has the"
            + " partitions, does not connect to the old one, and copies and deletes nothing."
      },
      mixinStandardHelpOptions = true)
  static final class Readdress implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private Worker worker = new Worker();

    @Option(
        names = "--from",
        paramLabel = "URL",
        required = true,
        description = "Old JDBC URL, as partition list shows it.")
    private String from = "";

    @Option(names = "--to", paramLabel = "URL", required = true, description = "New JDBC URL.")
    private String to = "";

    @Override
    public Integer call() throws InvalidConfigException, CommandFailedException {
      LoadedConfig loaded = worker.load();
      try {
        List<Integer> changed = new Readdressing(loaded.node(), region(loaded)).run(from, to);
        say(
            spec,
            changed.isEmpty()
                ? "No partition is stored under the old address; nothing was changed."
                : "The partitions %s are now at %s. The old server was not changed."
                    .formatted(changed, DatabaseAddress.shown(to)));
        return 0;
      } catch (JournalException e) {
        throw failed(e);
      }
    }
  }
}
