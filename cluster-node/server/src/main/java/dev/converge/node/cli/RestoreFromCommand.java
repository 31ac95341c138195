package dev.converge.node.cli;

import dev.converge.node.backup.BackupContents;
import dev.converge.node.backup.BackupException;
import dev.converge.node.backup.BackupRestorer;
import dev.converge.node.backup.SplitPreview;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.TerminalText;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.features.OfflineRestore;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.storage.RestoreTarget;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Restores a backup into a stopped, empty node, which then starts a new cluster. */
@Command(
    name = "restore-from",
    description = {
      "Restore a cluster from a backup file.",
      "Loads the backup into the empty data directory or database of a stopped node. That"
          + " node starts a new cluster, which the other nodes join with empty data. All nodes"
          + " must have the backup's converge.partitions settings, unless --partitions splits it."
          + " For a region, pass the configuration of any worker.",
      "If only one node lost its data, no backup is needed: start it with an empty data"
          + " directory."
    },
    mixinStandardHelpOptions = true)
final class RestoreFromCommand implements Callable<Integer> {
  private static final int CONNECT_MILLIS = 1_000;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "FILE", description = "Backup file created by converge backup.")
  private Path file = Path.of("");

  @Option(
      names = "--config",
      paramLabel = "FILE",
      required = true,
      description = "Configuration file of the node to restore.")
  private Path config = Path.of("");

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description =
          "Restore entities to this point in time, such as 2027-03-01T12:00:00Z. The store"
              + " and persistent actors are restored as of the backup.")
  private @Nullable String until;

  @Option(
      names = "--without-actors",
      description = "Leave out the persistent actors of a JDBC journal if this node has none.")
  private boolean dropsActors;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description =
          "Split the backup into N partitions. N must equal converge.partitions.count, except"
              + " with --dry-run.")
  private @Nullable Integer partitions;

  @Option(
      names = "--dry-run",
      description = "Show the size of each partition and the largest keys, and change nothing.")
  private boolean isDryRun;

  @Option(names = "--yes", description = "Proceed even if a configured peer is running.")
  private boolean yes;

  @Override
  public Integer call() throws CommandFailedException, InvalidConfigException, StartupException {
    Instant moment = moment();
    LoadedConfig loaded = ConfigLoader.load(config);
    NodeConfig node = loaded.node();
    PartitionLayout layout = layout(node.layout());
    try {
      if (!isDryRun) {
        RestoreTarget.requireEmpty(node, layout);
      }
      BackupContents backup = BackupCommand.contents(file);
      say(file + " contains " + backup.shown() + ".");
      OfflineRestore.requireLayout(node, layout, backup, partitions != null);
      if (isDryRun) {
        show(SplitPreview.of(file, layout));
        return 0;
      }
      if (layout.count() > backup.header().layout().count()) {
        say("Splitting it into " + layout.count() + " partitions.");
      }
      say(plan(node, moment));
      checkPeers(node);
      BackupRestorer.Report report =
          OfflineRestore.run(
              node, node.region(), layout, file, backup, moment, dropsActors, this::say);
      say(
          "Restored: "
              + report.events()
              + " events"
              + (report.events() == 0
                  ? ""
                  : ", the latest from " + Instant.ofEpochMilli(report.newest().millis()))
              + ". Start the node: converge node --config "
              + config);
      return 0;
    } catch (BackupException e) {
      throw new CommandFailedException(
          "Restore failed; nothing was changed. " + file + ": " + e.getMessage() + ".");
    } catch (IOException | JournalException e) {
      throw new CommandFailedException("Restore failed: " + e.getMessage());
    }
  }

  private PartitionLayout layout(PartitionLayout configured) {
    if (partitions == null || partitions == configured.count()) {
      return configured;
    }
    PartitionLayout asked;
    try {
      asked = new PartitionLayout(partitions, Math.max(1, configured.keySegments()));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--partitions: " + e.getMessage());
    }
    if (!isDryRun) {
      throw new ParameterException(
          spec.commandLine(),
          "--partitions is %s, but converge.partitions.count in %s is %s; make them equal"
              .formatted(partitions, config, configured.count()));
    }
    return asked;
  }

  private void show(SplitPreview preview) {
    String row = "%9s  %12s  %12s  %14s  %s";
    say(row.formatted("PARTITION", "ENTITIES", "EVENTS", "BYTES", "").stripTrailing());
    for (SplitPreview.Share share : preview.partitions()) {
      say(line(row, share).stripTrailing());
    }
    say("The largest keys, none of which can be divided:");
    say(row.formatted("PARTITION", "ENTITIES", "EVENTS", "BYTES", "KEY"));
    preview.largestKeys().forEach(share -> say(line(row, share)));
    say("Dry run; nothing was changed.");
  }

  private static String line(String row, SplitPreview.Share share) {
    return row.formatted(
        share.partition(),
        share.entities(),
        share.events(),
        share.bytes(),
        TerminalText.escape(share.key()));
  }

  private @Nullable Instant moment() {
    try {
      return until == null ? null : OffsetDateTime.parse(until).toInstant();
    } catch (DateTimeException e) {
      throw new ParameterException(
          spec.commandLine(),
          "--until must be a timestamp with a UTC offset, such as 2027-03-01T12:00:00Z, not "
              + until);
    }
  }

  private void say(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }

  private static String plan(NodeConfig node, @Nullable Instant moment) {
    String what =
        moment == null
            ? "Restoring the entire backup to "
            : "Restoring the store, and the entities as of " + moment + ", to ";
    String others =
        node.peers().stream().map(NodeConfig.Peer::name).collect(Collectors.joining(", "));
    return what
        + node.name()
        + ", which will start a new cluster."
        + (others.isEmpty() ? "" : " Then start " + others + " with empty data to join it.");
  }

  /**
   * Checks that no peer is running, since the restored node would form a second cluster beside it.
   */
  private void checkPeers(NodeConfig node) throws CommandFailedException {
    List<String> running = new ArrayList<>();
    for (NodeConfig.Peer peer : yes ? List.<NodeConfig.Peer>of() : node.peers()) {
      if (isListening(peer.http())) {
        running.add(peer.name() + " (" + peer.http() + ")");
      }
    }
    if (!running.isEmpty()) {
      throw new CommandFailedException(
          "Restore failed: "
              + String.join(", ", running)
              + (running.size() == 1 ? " is running" : " are running")
              + ". The backup would not be merged with the running cluster's data, and newer"
              + " store keys would reappear. Stop all nodes and clear their data first, or"
              + " pass --yes to proceed anyway. If only this node lost its data, start it with"
              + " an empty data directory instead: it fetches all data from its peers.");
    }
  }

  private static boolean isListening(Endpoint endpoint) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), CONNECT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
