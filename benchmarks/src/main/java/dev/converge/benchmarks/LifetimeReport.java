package dev.converge.benchmarks;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.management.OperatingSystemMXBean;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.StartupException;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Measures lifetimes on one SQLite node. The argument is {@code deleted} or {@code expired} for the
 * disk of a shop that always has the same number of orders, or {@code pace IDLE_ENTITIES on|off}
 * for the CPU time of an event with or without the compaction of idle entities.
 */
public final class LifetimeReport implements AutoCloseable {
  private static final int ORDERS = 1_500;
  private static final int EVENTS = 10;
  private static final int PERIOD_DAYS = 40;
  private static final int STEP_DAYS = 2;
  private static final int RATE = 2_000;
  private static final int TICKS_A_SECOND = 20;
  private static final int WARM_UP_SECONDS = 120;

  /** The interval at which the offline horizon moves, which the clock skips every five seconds. */
  private static final Duration FLOOR_INTERVAL = Duration.ofMinutes(5);

  private static final int SECONDS = 30;
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final Path folder = Files.createTempDirectory("converge-lifetimes");
  private final int port = FreePorts.row(2, new Random());
  private final AtomicLong skipped = new AtomicLong();
  private final String settings;

  private LifetimeReport(String settings) throws IOException {
    this.settings = settings;
  }

  /** Runs one measurement, and prints its figures. */
  public static void main(String[] args) throws Exception {
    if (args[0].equals("pace")) {
      boolean isOn = args[2].equals("on");
      String lifetime = isOn ? "lifetimes.order {}," : "";
      try (var report = new LifetimeReport(lifetime + "entities.offline-horizon = 5s")) {
        report.pace(Integer.parseInt(args[1]), isOn);
      }
      return;
    }
    boolean expires = args[0].equals("expired");
    try (var report =
        new LifetimeReport(
            "lifetimes.order { purge-after = 30d, expire-after = %s }, files.enabled = on, indexes.order.by-customer = [fields.customer]"
                .formatted(expires ? "39d" : "off"))) {
      report.shop(expires);
    }
  }

  private ConvergeNode start(Duration retention) throws StartupException {
    DocumentTypeConfig orders =
        new DocumentTypeConfig(
            Resolver.FIELD_MERGE, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE);
    EntitiesConfig defaults = NodeConfig.builder("node-1").build().entities();
    NodeConfig config =
        NodeConfig.builder("node-1")
            .dataDir(folder)
            .ports(port, port + 1)
            .documents(Map.of("order", orders))
            .entities(
                new EntitiesConfig(
                    defaults.idleTime(),
                    defaults.maxLive(),
                    defaults.askTimeout(),
                    defaults.promiseInterval(),
                    retention,
                    defaults.archive(),
                    defaults.plugins(),
                    defaults.levels()))
            .build();
    return ConvergeNode.builder(config)
        .settings(ConfigFactory.parseString("converge { " + settings + " }"))
        .clock(() -> System.currentTimeMillis() + skipped.get())
        .start();
  }

  /** Every tenth order has an attachment of 10 kB. The node restarts after each period. */
  private void shop(boolean expires) throws Exception {
    System.out.println("day, and MB of the journal, the indexes and the attachments");
    for (int period = 0; period <= 5; period++) {
      try (ConvergeNode node = start(Duration.ofDays(7))) {
        for (int day = 0; period > 0 && day < PERIOD_DAYS; day += STEP_DAYS) {
          skipped.addAndGet(Duration.ofDays(STEP_DAYS).toMillis());
          awaitUpkeep();
        }
        for (int order = 0; order < ORDERS; order++) {
          CompletableFuture.allOf(place(node, period * ORDERS + order)).join();
          if (order % 10 == 0) {
            attach(node, period * ORDERS + order);
          }
          if (period > 0 && !expires) {
            run(node, (period - 1) * ORDERS + order, "delete", Json.object()).join();
          }
        }
        awaitUpkeep();
      }
      System.out.printf(
          Locale.ROOT,
          "%d: %.2f, %.2f, %.2f%n",
          period * PERIOD_DAYS,
          megabytes(path -> path.startsWith("journal")),
          megabytes(path -> path.contains("index")),
          megabytes(path -> path.startsWith("files")));
    }
    System.out.println("bytes of a purged order: " + purgedBytes());
  }

  /** Returns when the node has used next to no CPU time for a moment. */
  private static void awaitUpkeep() {
    long before;
    do {
      before = cpuNanos();
      LockSupport.parkNanos(Duration.ofMillis(600).toNanos());
    } while (cpuNanos() - before > Duration.ofMillis(120).toNanos());
  }

  private static CompletableFuture<?>[] place(ConvergeNode node, int order) {
    CompletableFuture<?>[] writes = new CompletableFuture<?>[EVENTS];
    for (int i = 0; i < EVENTS; i++) {
      writes[i] = patch(node, order, i);
    }
    return writes;
  }

  private static CompletableFuture<?> patch(ConvergeNode node, int order, int event) {
    ObjectNode fields = Json.object();
    if (event == 0) {
      fields.put("customer", "customer-" + order % 997);
    } else {
      fields.putObject("line" + event).put("sku", "sku-" + order * event % 4_999).put("n", event);
    }
    return run(node, order, "patch", Json.object().set("fields", fields));
  }

  private static CompletableFuture<?> run(
      ConvergeNode node, int order, String command, ObjectNode body) {
    HostedType<?, ?, ?> type =
        node.types().stream()
            .filter(it -> it.type().name().equals("order"))
            .findAny()
            .orElseThrow();
    return run(node, type, "o" + order, command, body);
  }

  private static <C> CompletableFuture<?> run(
      ConvergeNode node, HostedType<C, ?, ?> type, String id, String command, ObjectNode body) {
    C parsed = type.command(command, Fields.of("the command", body));
    return node.entities().get(type.type(), id).run(parsed).toCompletableFuture();
  }

  private void attach(ConvergeNode node, int order) throws Exception {
    byte[] content = new byte[10_000];
    new Random(order).nextBytes(content);
    String hash = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    ObjectNode fields = Json.object();
    fields.putObject("invoice").put("$file", hash).put("size", content.length);
    run(node, order, "patch", Json.object().set("fields", fields)).join();
    URI file =
        URI.create(
            "http://127.0.0.1:%s/v1/entities/order/o%s/files/%s".formatted(port, order, hash));
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(file)
                .header("Upload-Offset", "0")
                .PUT(HttpRequest.BodyPublishers.ofByteArray(content))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new IOException("the upload failed: " + response.body());
    }
  }

  private double megabytes(Predicate<String> isCounted) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
              .filter(
                  it -> Files.isRegularFile(it) && isCounted.test(folder.relativize(it).toString()))
              .mapToLong(it -> it.toFile().length())
              .sum()
          / 1e6;
    }
  }

  /** Copies the rows of the first orders into an empty table, and counts its pages. */
  private long purgedBytes() throws SQLException {
    try (Connection journal =
            DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("journal.db"));
        Statement sql = journal.createStatement()) {
      sql.execute(
          "DELETE FROM snapshot WHERE CAST(substr(persistence_id, 8) AS INTEGER) >= " + ORDERS);
      sql.execute("VACUUM");
      try (ResultSet size =
          sql.executeQuery(
              "SELECT SUM(pgsize) / (SELECT COUNT(*) FROM snapshot) FROM dbstat WHERE name LIKE '%snapshot%'")) {
        return size.next() ? size.getLong(1) : 0;
      }
    }
  }

  /** Each entity gets its events within half a second, and is then idle. */
  private void pace(int idle, boolean isCompacted) throws StartupException {
    try (ConvergeNode node = start(Duration.ofSeconds(5))) {
      int next = 0;
      while (next < idle) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int end = next + 500; next < end; next++) {
          writes.addAll(List.of(patch(node, next, 0), patch(node, next, 1), patch(node, next, 2)));
        }
        writes.forEach(CompletableFuture::join);
      }
      while (isCompacted && rows() > RATE) {
        skipped.addAndGet(FLOOR_INTERVAL.toMillis());
        awaitUpkeep();
      }
      int perTick = RATE / TICKS_A_SECOND;
      long began = System.nanoTime();
      CpuByThread start = CpuByThread.now();
      double backlog = 0;
      for (int tick = 0; tick < (WARM_UP_SECONDS + SECONDS) * TICKS_A_SECOND; tick++) {
        if (tick == WARM_UP_SECONDS * TICKS_A_SECOND) {
          start = CpuByThread.now();
        }
        if (tick % (5 * TICKS_A_SECOND) == 0) {
          skipped.addAndGet(FLOOR_INTERVAL.toMillis());
        }
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < perTick; i++) {
          writes.add(patch(node, next + tick / EVENTS * perTick + i, tick % EVENTS));
        }
        writes.forEach(CompletableFuture::join);
        if (tick >= WARM_UP_SECONDS * TICKS_A_SECOND && tick % TICKS_A_SECOND == 0) {
          backlog = Math.max(backlog, backlog(node));
        }
        LockSupport.parkNanos(
            began + (tick + 1) * 1_000_000_000L / TICKS_A_SECOND - System.nanoTime());
      }
      CpuByThread end = CpuByThread.now();
      System.out.printf(
          Locale.ROOT,
          "%.0f µs of CPU time for an event (%s), %.0f s behind the schedule, backlog at most %.0f rows, %d rows left%n",
          end.microsSince(start, RATE * SECONDS),
          end.groupsSince(start, RATE * SECONDS),
          (System.nanoTime() - began) / 1e9 - WARM_UP_SECONDS - SECONDS,
          backlog,
          rows());
    }
  }

  private long rows() {
    try (Connection journal =
            DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("journal.db"));
        Statement sql = journal.createStatement();
        ResultSet count = sql.executeQuery("SELECT COUNT(*) FROM event_log")) {
      return count.next() ? count.getLong(1) : 0;
    } catch (SQLException e) {
      throw new IllegalStateException("cannot count the rows of the journal", e);
    }
  }

  private static double backlog(ConvergeNode node) {
    return node.metrics().toCompletableFuture().join().stream()
        .filter(it -> it.getMetadata().getName().equals("converge_compaction_backlog_rows"))
        .mapToDouble(it -> ((GaugeSnapshot) it).getDataPoints().get(0).getValue())
        .findAny()
        .orElseThrow();
  }

  private static long cpuNanos() {
    return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
        .getProcessCpuTime();
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    }
  }
}
