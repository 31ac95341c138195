package dev.converge.multinode.nemesis;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.Layout;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.nemesis.Nemesis.Planned;
import dev.converge.multinode.postgres.Postgres;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.multinode.suite.WorkerTestNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Regions of two worker processes, each with a PostgreSQL server, and their faults. */
final class Regions implements Nemesis.Deck, AutoCloseable {
  static final int PARTITIONS = 4;

  final List<String> workers;
  final MultiNode group;
  private final Map<String, Servers> servers = new TreeMap<>();
  private final @Nullable DroppedPorts dropped;
  private final int firstPort;

  Regions(Path folder, Path output, List<String> names) throws IOException {
    this(folder, output, names, "");
  }

  Regions(Path folder, Path output, List<String> names, String settings) throws IOException {
    workers = names.stream().flatMap(name -> Stream.of(name + "-1", name + "-2")).toList();
    firstPort = FreePorts.row(2 * workers.size(), new Random());
    names.forEach(name -> servers.put(name, new Servers()));
    StringBuilder config = new StringBuilder("converge.partitions.count = " + PARTITIONS + "\n");
    for (String worker : workers) {
      String region = regionOf(worker);
      // A user for each worker, so that one of them can lose its database.
      sql(
          region,
          "CREATE ROLE \"%s\" LOGIN PASSWORD 'secret' IN ROLE %s".formatted(worker, Postgres.USER));
      sql(region, "ALTER ROLE \"%s\" SET role = %s".formatted(worker, Postgres.USER));
      config.append(
          """
          test.only.%s.converge {
            database { kind = postgresql, user = %s, password = secret, url = "%s" }
            region { name = %s, shared-dir = "%s" }
            remote.port = %s
            actors.port = %s
          }
          converge.regions.%s.contact += "127.0.0.1:%s"
          """
              .formatted(
                  worker,
                  worker,
                  servers(region).url,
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
            Layout.of("regions", workers, WorkerTestNode.class, output)
                .withConfig(config + settings));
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
    return firstPort + workers.indexOf(worker);
  }

  private int clusterPort(String worker) {
    return linkPort(worker) + workers.size();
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

  Servers servers(String region) {
    return servers.get(region);
  }

  private void sql(String region, String command) {
    servers(region).primary().sql(command);
  }

  void awaitWhole() {
    group.await(
        "each worker is ready and hosts half of the partitions",
        Duration.ofMinutes(2),
        () -> workers.stream().allMatch(it -> isReady(it) && hostedBy(it) == PARTITIONS / 2));
  }

  boolean isReady(String worker) {
    return http(worker).get("/health/ready").status() == 200;
  }

  int hostedBy(String worker) {
    for (JsonNode member : http(worker).get("/v1/region").body().path("workers")) {
      if (member.path("worker").asText().equals(worker)) {
        return member.path("partitions").size();
      }
    }
    return 0;
  }

  /** Returns the path of a counter in each partition. */
  static List<String> counters(String prefix) {
    PartitionLayout layout = new PartitionLayout(PARTITIONS, 1);
    Map<Integer, String> paths = new TreeMap<>();
    for (int i = 0; paths.size() < layout.count(); i++) {
      paths.putIfAbsent(layout.partitionOf(prefix + i), "/v1/entities/counter/" + prefix + i);
    }
    return List.copyOf(paths.values());
  }

  @Override
  public int kinds() {
    return dropped == null ? 5 : servers.size() == 1 ? 6 : 7;
  }

  /** Long enough for a lease to expire and a worker to be removed. */
  @Override
  public int longestMillis() {
    return 16_000;
  }

  @Override
  public Planned plan(Random random, IntSupplier kind) {
    String worker = workers.get(random.nextInt(workers.size()));
    String region = regionOf(worker);
    String regionAndServers = region + " " + region + "-servers";
    List<Integer> links = workers.stream().map(this::linkPort).toList();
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
              regionAndServers,
              () -> servers(region).primary().stop(),
              () -> servers(region).primary().start());
      case 4 ->
          new Planned(
              "database lost by a worker",
              worker,
              regionAndServers,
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
    try (dropped) {
      group.close();
    } finally {
      servers.values().forEach(Servers::close);
    }
  }
}
