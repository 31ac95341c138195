package dev.converge.node.cli;

import dev.converge.node.OfflineRestore;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.backup.BackupException;
import dev.converge.node.backup.Restoring;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.journal.JournalException;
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

/** Has a new cluster begin with a backup. */
@Command(
    name = "restore-from",
    description = {
      "Put a backup into the empty data folder or database of a node that does not run. The node"
          + " begins a cluster of its own with it, and the others, started with empty data, join."
          + " For a single lost disk an empty folder is enough, without a backup."
    },
    mixinStandardHelpOptions = true)
final class RestoreFromCommand implements Callable<Integer> {
  private static final int CONNECT_MILLIS = 1_000;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "FILE", description = "What converge backup wrote.")
  private Path file = Path.of("");

  @Option(
      names = "--config",
      paramLabel = "FILE",
      required = true,
      description = "The configuration of the node.")
  private Path config = Path.of("");

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description =
          "Leave out what came after this moment, such as 2027-03-01T12:00:00Z. Of entities: the"
              + " store has no history, and comes back as it was when the backup was made.")
  private @Nullable String until;

  @Option(names = "--yes", description = "Also if another node of the configuration answers.")
  private boolean yes;

  @Override
  public Integer call() throws CommandFailedException, InvalidConfigException, StartupException {
    Instant moment = moment();
    NodeConfig node = ConfigLoader.load(config).node();
    try {
      OfflineRestore.requireEmpty(node);
      BackupContents backup = BackupCommand.contents(file);
      say(file + " has " + backup.shown() + ".");
      say(plan(node, moment));
      checkPeers(node);
      Restoring.Report report = OfflineRestore.run(node, file, backup, moment);
      say(
          "Restored: "
              + report.events()
              + " events"
              + (report.events() == 0
                  ? ""
                  : ", the last of " + Instant.ofEpochMilli(report.newest().millis()))
              + ". Start the node: converge node --config "
              + config);
      return 0;
    } catch (BackupException e) {
      throw new CommandFailedException(
          "Not restored, nothing is changed. " + file + ": " + e.getMessage() + ".");
    } catch (IOException | JournalException e) {
      throw new CommandFailedException("Not restored: " + e.getMessage());
    }
  }

  private @Nullable Instant moment() {
    try {
      return until == null ? null : OffsetDateTime.parse(until).toInstant();
    } catch (DateTimeException e) {
      throw new ParameterException(
          spec.commandLine(),
          "--until must be a time with its zone, like 2027-03-01T12:00:00Z, not " + until);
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
            ? "All of it becomes the data of "
            : "The store, and the entities as they were at " + moment + ", become the data of ";
    String others =
        node.peers().stream().map(NodeConfig.Peer::name).collect(Collectors.joining(", "));
    return what
        + node.name()
        + ", which begins a cluster of its own."
        + (others.isEmpty() ? "" : " Then start " + others + " with empty data: they join.");
  }

  /**
   * Checks that no peer is running, since the restored node would form a second cluster beside it.
   */
  private void checkPeers(NodeConfig node) throws CommandFailedException {
    List<String> answering = new ArrayList<>();
    for (NodeConfig.Peer peer : yes ? List.<NodeConfig.Peer>of() : node.peers()) {
      if (answers(peer.http())) {
        answering.add(peer.name() + " (" + peer.http() + ")");
      }
    }
    if (!answering.isEmpty()) {
      throw new CommandFailedException(
          "Not restored: "
              + String.join(", ", answering)
              + (answering.size() == 1 ? " runs" : " run")
              + ". The backup would not be merged with what is there, and keys of the store that are"
              + " newer there would come back. Stop all nodes and empty their data first; or give"
              + " --yes if that is what you want. If only this node has lost its data, start it"
              + " with an empty folder instead: it gets everything from the others.");
    }
  }

  private static boolean answers(Endpoint endpoint) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), CONNECT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
