package dev.converge.multinode.nemesis;

import dev.converge.multinode.Layout;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.nemesis.Nemesis.Planned;
import dev.converge.multinode.suite.Databases;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.multinode.suite.WorkerTestNode;
import dev.converge.node.cli.local.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Two regions of two worker processes, each with a PostgreSQL server, and their faults. */
final class Regions implements Nemesis.Deck, AutoCloseable {
  static final int PARTITIONS = 4;
  static final List<String> WORKERS = List.of("eu-1", "eu-2", "us-1", "us-2");
  private static final List<String> NAMES = List.of("eu", "us");

  final MultiNode group;
  private final Databases databases;
  private final @Nullable DroppedPorts dropped;
  private final int firstPort = FreePorts.row(2 * WORKERS.size(), new Random());

  /** Throws if PostgreSQL cannot run here. */
  Regions(Path folder, Path output) throws IOException {
    databases = Databases.start(NAMES, folder);
    StringBuilder config = new StringBuilder("converge.partitions.count = " + PARTITIONS + "\n");
    for (String worker : WORKERS) {
      String region = regionOf(worker);
      // A user for each worker, so that one of them can lose its database.
      sql(region, "CREATE ROLE \"" + worker + "\" SUPERUSER LOGIN");
      config.append(
          """
          test.only.%s.converge {
            database { kind = postgresql, user = %s, url = "%s" }
            region { name = %s, shared-dir = "%s" }
            remote.port = %d
            actors.port = %d
          }
          converge.regions.%s.contact += "127.0.0.1:%d"
          """
              .formatted(
                  worker,
                  worker,
                  databases.url(region),
                  region,
                  Files.createDirectories(folder.resolve(region + "-shared")),
                  linkPort(worker),
                  clusterPort(worker),
                  region,
                  linkPort(worker)));
    }
    dropped = droppedPorts();
    group =
        MultiNode.start(
            Layout.of("regions", WORKERS, WorkerTestNode.class, output)
                .withConfig(config.toString()));
  }

  private static @Nullable DroppedPorts droppedPorts() {
    try {
      return new DroppedPorts();
    } catch (IOException e) {
      System.out.println("No packets are dropped: " + e.getMessage());
      return null;
    }
  }

  static String regionOf(String worker) {
    return worker.substring(0, worker.indexOf('-'));
  }

  private int linkPort(String worker) {
    return firstPort + WORKERS.indexOf(worker);
  }

  private int clusterPort(String worker) {
    return linkPort(worker) + WORKERS.size();
  }

  JsonHttp http(String worker) {
    return new JsonHttp("http://127.0.0.1:" + group.servicePort(worker));
  }

  void setDatabaseReachable(String worker, boolean isReachable) {
    sql(regionOf(worker), "ALTER ROLE \"" + worker + (isReachable ? "\" LOGIN" : "\" NOLOGIN"));
    if (!isReachable) {
      sql(
          regionOf(worker),
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '"
              + worker
              + "'");
    }
  }

  boolean dropsPackets() {
    return dropped != null;
  }

  /** Separates a worker from all others. Clients and its database still reach it. */
  void setIsolated(String worker, boolean isIsolated) {
    setDropped(List.of(linkPort(worker), clusterPort(worker)), isIsolated);
  }

  private void setDropped(List<Integer> ports, boolean isDropped) {
    if (isDropped) {
      Objects.requireNonNull(dropped).drop(ports);
    } else {
      Objects.requireNonNull(dropped).heal(ports);
    }
  }

  private void sql(String region, String command) {
    try (Connection connection =
            DriverManager.getConnection(databases.url(region), "postgres", "");
        Statement statement = connection.createStatement()) {
      statement.execute(command);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public int kinds() {
    return dropped == null ? 5 : 7;
  }

  /** Long enough for a lease to expire and a worker to be removed. */
  @Override
  public int longestMillis() {
    return 16_000;
  }

  @Override
  public Planned plan(Random random, IntSupplier kind) {
    String worker = WORKERS.get(random.nextInt(WORKERS.size()));
    String region = regionOf(worker);
    List<Integer> links = WORKERS.stream().map(this::linkPort).toList();
    return switch (kind.getAsInt()) {
      case 0 ->
          new Planned("kill", worker, region, () -> group.kill(worker), () -> group.start(worker));
      case 1 ->
          new Planned(
              "pause", worker, region, () -> group.pause(worker), () -> group.resume(worker));
      case 2 ->
          new Planned(
              "restart", worker, region, () -> group.terminate(worker), () -> group.start(worker));
      case 3 ->
          new Planned(
              "database restart",
              region,
              region,
              () -> databases.stop(region),
              () -> databases.start(region));
      case 4 ->
          new Planned(
              "database lost by a worker",
              worker,
              region,
              () -> setDatabaseReachable(worker, false),
              () -> setDatabaseReachable(worker, true));
      case 5 ->
          new Planned(
              "dropped packets of a worker",
              worker,
              region,
              () -> setIsolated(worker, true),
              () -> setIsolated(worker, false));
      default ->
          new Planned(
              "dropped packets between regions",
              "eu us",
              "link",
              () -> setDropped(links, true),
              () -> setDropped(links, false));
    };
  }

  @Override
  public void close() throws IOException {
    try (databases;
        dropped) {
      group.close();
    }
  }
}
