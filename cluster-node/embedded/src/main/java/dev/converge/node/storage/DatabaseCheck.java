package dev.converge.node.storage;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Daemon;
import dev.converge.replica.threads.Failures;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * The check of the PostgreSQL servers of a node or a worker, at startup and for {@code config
 * --check}. It changes nothing, asks all servers at once, and blocks for 15 seconds at most.
 * Embedded databases have no findings.
 */
public final class DatabaseCheck {
  private static final Duration LIMIT = Duration.ofSeconds(15);

  private final NodeConfig config;
  private final Optional<RegionSettings> region;
  private final PartitionLayout layout;

  /** Creates the check; {@code region} is present for a worker. */
  public DatabaseCheck(NodeConfig config, Optional<RegionSettings> region, PartitionLayout layout) {
    this.config = config;
    this.region = region;
    this.layout = layout;
  }

  /** Returns the configured servers, the first one first; none for an embedded database. */
  public List<DatabaseAddress> servers() {
    if (!NodeStorage.isAtServer(config)) {
      return List.of();
    }
    DatabaseAddress first = NodeStorage.server(config);
    List<DatabaseAddress> servers = new ArrayList<>(List.of(first));
    region.stream()
        .flatMap(settings -> settings.databases().stream().skip(1))
        .forEach(url -> servers.add(ServerUrl.address(ServerUrl.stored(url), first)));
    return servers;
  }

  /**
   * Logs the warnings when a node starts. {@link RegionDatabases#require} compares the stored
   * servers afterwards, without a deadline that would let a worker start unchecked.
   *
   * @throws StartupException if the node cannot work with its servers
   */
  public void require() throws StartupException {
    Finding.enforce(config.name() + " cannot start: ", ofServers());
  }

  /** Returns all findings. */
  public List<Finding> run() {
    if (!NodeStorage.isAtServer(config)) {
      return List.of();
    }
    CompletableFuture<List<Finding>> placed = ask(this::ofPlacement);
    List<Finding> findings = new ArrayList<>(ofServers());
    try {
      findings.addAll(placed.join());
    } catch (CompletionException e) {
      if (isUnknownDatabase(e)) {
        findings.removeIf(
            it -> it.text().startsWith(ServerUrl.shown(servers().get(0).url()) + " "));
        findings.add(
            Finding.error(
                ServerUrl.shown(servers().get(0).url())
                    + ": the database does not exist; correct its name, or create it"));
      }
      // Otherwise it would repeat what is known about a server.
      if (findings.stream().allMatch(it -> it.kind() == Finding.Kind.WARNING)) {
        findings.add(unchecked(servers().get(0), "The stored servers were not checked", e));
      }
    }
    return findings;
  }

  private List<Finding> ofPlacement() {
    if (region.isPresent()) {
      List<Finding> findings = new ArrayList<>(RegionDatabases.compare(config, region.get()));
      findings.addAll(ofPartitions());
      // Only where the database is reached: a build pipeline does not have the directory either.
      if (!Files.isDirectory(region.get().sharedDir())) {
        findings.add(
            Finding.warning(
                "converge.region.shared-dir, %s, is not a directory here; a worker cannot start without it"
                    .formatted(region.get().sharedDir())));
      }
      return findings;
    }
    return Placement.read(NodeStorage.server(config)).isPlain()
        ? List.of()
        : List.of(Finding.error(StoredLayout.belongsToRegion(config)));
  }

  /** Finds an empty database in the place of one that has data. */
  private List<Finding> ofPartitions() {
    List<DatabaseAddress> servers = servers();
    Placement placement = Placement.read(servers.get(0));
    List<Finding> findings = new ArrayList<>();
    for (int index = 1; index < servers.size(); index++) {
      DatabaseAddress server = servers.get(index);
      List<Integer> expected =
          placement.partitionsAt(ServerUrl.stored(region.orElseThrow().databases().get(index)));
      String shown = ServerUrl.shown(server.url());
      try {
        boolean hasData =
            IntStream.range(0, layout.count())
                .anyMatch(it -> LayoutTable.hasJournal(server, layout.id(it)));
        if (hasData
            && !placement.exists()
            && StoredLayout.read(config).isEmpty()
            && !LayoutLocation.of(config).hasJournal(PartitionId.WHOLE)) {
          findings.add(
              Finding.error(
                  shown
                      + " has data, but the first database has no record of the region; correct the first entry of converge.region.databases"));
        } else if (!hasData && !expected.isEmpty()) {
          findings.add(
              Finding.warning(
                  "%s is empty, but should have the partitions %s; restore it, or correct its URL"
                      .formatted(shown, expected)));
        }
      } catch (JournalException e) {
        // The check of the servers reports one that does not respond.
      }
    }
    return findings;
  }

  private static boolean isUnknownDatabase(Throwable error) {
    Throwable cause = error.getCause();
    return (error instanceof SQLException sql && "3D000".equals(sql.getSQLState()))
        || (cause != null && isUnknownDatabase(cause));
  }

  private List<Finding> ofServers() {
    List<DatabaseAddress> servers = servers();
    List<CompletableFuture<ServerFacts>> facts =
        servers.stream().map(server -> ask(() -> ServerFacts.read(server))).toList();
    boolean isNew =
        !facts.isEmpty()
            && facts.get(0).thenApply(it -> !it.hasData()).exceptionally(_ -> false).join();
    List<Finding> findings = new ArrayList<>();
    for (int index = 0; index < servers.size(); index++) {
      DatabaseAddress server = servers.get(index);
      ServerRules rules =
          new ServerRules(server, index, servers.size(), layout, region.isPresent(), isNew);
      findings.addAll(
          facts
              .get(index)
              .thenApply(rules::apply)
              .exceptionally(error ->
                  List.of(
                      unchecked(server, ServerUrl.shown(server.url()) + " was not checked", error)))
              .join());
    }
    return findings;
  }

  private static <T> CompletableFuture<T> ask(Callable<T> question) {
    CompletableFuture<T> response = new CompletableFuture<>();
    Runnable task =
        () -> {
          try {
            response.complete(question.call());
          } catch (Exception e) {
            response.completeExceptionally(e);
          }
        };
    Daemon.thread("converge-database-check", task).start();
    return response.orTimeout(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static Finding unchecked(DatabaseAddress server, String what, Throwable error) {
    Throwable cause = Failures.cause(error);
    String reason =
        cause instanceof TimeoutException
            ? "there was no response within " + LIMIT.toSeconds() + " seconds"
            : cause instanceof SQLException e
                ? JournalGroup.cannotOpen(server, e, "").getMessage()
                : cause.getMessage();
    boolean isLogin =
        cause instanceof SQLException e && String.valueOf(e.getSQLState()).startsWith("28");
    return new Finding(
        Finding.Kind.UNCHECKED,
        what + ": " + reason + (isLogin ? "; check converge.database.user and password" : ""));
  }
}
