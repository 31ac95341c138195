package dev.converge.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Replicated entities beside Pekko's Replicated Event Sourcing: three replicas in this JVM, each
 * with a database of its own, the same settings of the database, an event of 100 bytes, and a
 * handler with nothing to do. Prints a table.
 *
 * <p>Arguments, all optional: {@code rows=hot,many,convergence,idle,recovery}, {@code
 * sides=converge,actors,pekko,tuned}, {@code events=20000}, {@code idle=10000}, {@code
 * pekkoIdle=1000}, {@code seconds=30}, {@code folder=} for the databases (a temporary one), {@code
 * postgresql=jdbc:postgresql://host:port/} with {@code user=} and {@code password=} for a server
 * instead of files. In files Converge uses SQLite, and Pekko uses H2.
 */
public final class EntityReport {
  private final SideBySide<EntitySide.Factory> report;
  private final Path folder;
  private final AtomicInteger opened = new AtomicInteger();

  private EntityReport(String[] args) throws IOException {
    Map<String, EntitySide.Factory> all = new LinkedHashMap<>();
    all.put("converge", (opened, arrivals) -> new ConvergeSide(opened, arrivals, false));
    all.put("actors", (opened, arrivals) -> new ConvergeSide(opened, arrivals, true));
    all.put("pekko", (opened, arrivals) -> new PekkoSide(opened, arrivals, PekkoSide.DEFAULT));
    all.put("tuned", (opened, arrivals) -> new PekkoSide(opened, arrivals, PekkoSide.TUNED));
    this.report = new SideBySide<>(args, all);
    String given = report.option("folder");
    this.folder =
        given == null
            ? Files.createTempDirectory("entity-report")
            : Files.createDirectories(Path.of(given));
  }

  /** Prints the table. */
  public static void main(String[] args) throws IOException {
    EntityReport report = new EntityReport(args);
    try {
      report.run();
    } finally {
      report.cleanUp();
    }
    System.exit(0); // pools of Slick leave threads behind
  }

  private void run() {
    Map<String, EntitySide.Factory> sides = report.sides();
    List<String> rows = report.list("rows", "hot,many,convergence,idle,recovery");
    int events = report.number("events", 20_000);
    int seconds = report.number("seconds", 30);
    sides.forEach((name, factory) -> {
      EntityRows.Databases databases = () -> open(name);
      if (rows.contains("hot")) {
        report.row(
            "one entity: events/s written / on all three; CPU µs each",
            name,
            () -> EntityRows.throughput(factory, databases, 1, events).toString());
      }
      if (rows.contains("many")) {
        report.row(
            "1,000 entities: events/s written / on all three; CPU µs each",
            name,
            () -> EntityRows.throughput(factory, databases, 1_000, events).toString());
      }
      if (rows.contains("convergence")) {
        report.row(
            "convergence at 200 commands/s on 100 entities, ms p50 / p99",
            name,
            () -> EntityRows.convergence(factory, databases, seconds));
      }
      if (rows.contains("idle")) {
        int idle =
            isConverge(name) ? report.number("idle", 10_000) : report.number("pekkoIdle", 1_000);
        report.row(
            "idle entities × 3: number; queries/s a node; heap bytes an entity and replica",
            name,
            () -> idle + "; " + String.join("; ", EntityRows.idle(factory, databases, idle)));
      }
      if (rows.contains("recovery")) {
        report.row(
            "recovery of an entity with 10,000 events, ms",
            name,
            () -> EntityRows.recovery(factory, databases, 10_000));
      }
    });
    report.print();
  }

  private static boolean isConverge(String side) {
    return side.equals("converge") || side.equals("actors");
  }

  /** Opens the databases of a side; Pekko's plugin does not support SQLite. */
  private ReportDatabases open(String side) throws Exception {
    String server = report.option("postgresql");
    String name = "report_" + opened.incrementAndGet();
    if (server != null) {
      return ReportDatabases.postgresql(
          server, report.option("user", "postgres"), report.option("password", ""), name);
    }
    Path files = folder.resolve(name);
    return isConverge(side) ? ReportDatabases.sqlite(files) : ReportDatabases.h2(files);
  }

  private void cleanUp() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
