package dev.converge.node.storage;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.RegionSettings;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.journal.DatabaseAddress;
import dev.converge.pekko.journal.JournalGroup;
import dev.converge.pekko.partition.PartitionLayout;
import dev.converge.pekko.threads.Daemon;
import dev.converge.pekko.threads.Failures;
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

/**
 * The check of the PostgreSQL servers of a node or a worker, at startup and for {@code config
 * --check}. It changes nothing, asks all servers at once, and blocks for 15 seconds at most.
 * Embedded databases have no findings.
 *
 * <p>For Converge's own modules; not part of the API.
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
      // Otherwise it would repeat what is known about a server.
      if (findings.stream().allMatch(it -> it.kind() == Finding.Kind.WARNING)) {
        findings.add(unchecked(servers().get(0), "The stored servers were not checked", e));
      }
    }
    return findings;
  }

  private List<Finding> ofPlacement() {
    if (region.isPresent()) {
      return RegionDatabases.compare(config, region.get());
    }
    return Placement.read(NodeStorage.server(config)).isPlain()
        ? List.of()
        : List.of(Finding.error(StoredLayout.belongsToRegion(config)));
  }

  private List<Finding> ofServers() {
    List<DatabaseAddress> servers = servers();
    List<CompletableFuture<ServerFacts>> facts =
        servers.stream().map(server -> ask(() -> ServerFacts.read(server))).toList();
    boolean isNew =
        !facts.isEmpty()
            && facts.get(0).thenApply(it -> !it.hasData()).exceptionally(error -> false).join();
    List<Finding> findings = new ArrayList<>();
    for (int index = 0; index < servers.size(); index++) {
      DatabaseAddress server = servers.get(index);
      ServerRules rules =
          new ServerRules(server, index, servers.size(), layout, region.isPresent(), isNew);
      findings.addAll(
          facts
              .get(index)
              .thenApply(rules::apply)
              .exceptionally(
                  error ->
                      List.of(
                          unchecked(
                              server, ServerUrl.shown(server.url()) + " was not checked", error)))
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
