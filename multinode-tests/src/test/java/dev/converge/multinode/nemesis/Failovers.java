package dev.converge.multinode.nemesis;

import dev.converge.multinode.history.Anomaly;
import dev.converge.multinode.history.Checker;
import dev.converge.multinode.history.Fault;
import dev.converge.multinode.history.Operation;
import dev.converge.multinode.nemesis.Nemesis.Planned;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The faults of {@link Regions}, and servers that fail over or are restored, with their check. */
final class Failovers implements Nemesis.Deck {
  private static final String LAGGING = "promotion of a lagging standby";
  private static final String RESTORE = "restore of an older copy";
  private static final String METRIC = "converge_lost_commits_timestamp_seconds ";

  /** Keeps the faults of servers apart, because two could lose the same majority write. */
  private static final String SERVERS = "eu-servers us-servers";

  private final Regions regions;

  /** For each fault that can lose commits, whether the region reported a loss afterwards. */
  private final List<Boolean> reports = new ArrayList<>();

  private @Nullable Loss unchecked;

  private record Loss(String region, long millis) {}

  Failovers(Regions regions) {
    this.regions = regions;
  }

  /** Each new kind is in the deck twice. */
  @Override
  public int kinds() {
    return regions.kinds() + 8;
  }

  @Override
  public int longestMillis() {
    return regions.longestMillis();
  }

  @Override
  public Planned plan(Random random, IntSupplier kind) {
    awaitRecovery();
    int drawn = kind.getAsInt();
    if (drawn < regions.kinds()) {
      return regions.plan(random, () -> drawn);
    }
    String region = Regions.regionOf(regions.workers.get(random.nextInt(regions.workers.size())));
    Servers servers = regions.servers(region);
    AtomicReference<Runnable> restore = new AtomicReference<>();
    return switch (drawn % 4) {
      case 0 ->
          new Planned(
              "promotion of a synchronous standby",
              region,
              SERVERS,
              () -> servers.addStandby(true),
              () -> failOver(servers));
      case 1 ->
          new Planned(
              "frozen primary",
              region,
              SERVERS,
              () -> {
                servers.addStandby(true);
                servers.primary().freeze();
                servers.promote();
              },
              servers::endFormerPrimary);
      case 2 ->
          new Planned(
              LAGGING,
              region,
              SERVERS,
              () -> servers.addStandby(false),
              () -> lose(region, () -> failOver(servers)));
      default ->
          new Planned(
              RESTORE,
              region,
              SERVERS,
              () -> restore.set(servers.snapshot()),
              () -> lose(region, restore.get()));
    };
  }

  private static void failOver(Servers servers) {
    servers.primary().crash();
    servers.promote();
  }

  private void lose(String region, Runnable how) {
    unchecked = new Loss(region, System.currentTimeMillis());
    how.run();
  }

  /** Waits until the last loss is over, so that a report cannot be that of the next one. */
  private void awaitRecovery() {
    Loss loss = unchecked;
    if (loss == null) {
      return;
    }
    unchecked = null;
    List<String> workers =
        regions.workers.stream().filter(it -> it.startsWith(loss.region())).toList();
    for (String counter : Regions.counters("probe")) {
      regions.group.await(
          loss.region() + " writes " + counter,
          Duration.ofMinutes(2),
          () ->
              regions.http(workers.get(0)).post(counter, Map.of("command", "increment")).status()
                  == 200);
    }
    try {
      regions.group.await(
          "a report",
          Duration.ofSeconds(15),
          () -> workers.stream().anyMatch(it -> latestReport(it) * 1_000 >= loss.millis()));
      reports.add(true);
    } catch (AssertionError e) {
      reports.add(false); // which is right if the region had committed nothing
    }
  }

  private double latestReport(String worker) {
    try {
      return regions
          .http(worker)
          .exchange("GET", "/metrics", "")
          .body()
          .lines()
          .filter(line -> line.startsWith(METRIC))
          .mapToDouble(line -> Double.parseDouble(line.substring(METRIC.length())))
          .sum();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Checks a run. A write may be missing only if a reported loss of its region's commits covers it,
   * and no second region has acknowledged it. A session may never go back.
   */
  NemesisRun.Result check(NemesisRun.Result run) {
    awaitRecovery();
    boolean isAlone = regions.workers.stream().map(Regions::regionOf).distinct().count() == 1;
    List<Operation> operations = run.history().operations();
    List<Fault> losses =
        run.history().faults().stream()
            .filter(it -> Set.of(LAGGING, RESTORE).contains(it.kind()))
            .toList();
    Set<Operation> excused = new HashSet<>();
    for (int i = 0; i < losses.size(); i++) {
      Fault loss = losses.get(i);
      if (reports.get(i)) {
        operations.stream()
            .filter(it -> it.action() == Operation.Action.ADD)
            .filter(it -> Regions.regionOf(it.node()).equals(loss.target()))
            .filter(it -> it.to() >= loss.from() && it.from() <= loss.to())
            .filter(it -> isAlone || it.level() != Operation.Level.MAJORITY)
            .forEach(excused::add);
      }
    }
    List<Anomaly> anomalies =
        new ArrayList<>(Checker.check(operations, regions.workers, excused, isAlone));
    long missing =
        run.anomalies().stream().filter(it -> it.kind() == Anomaly.Kind.LOST).count()
            / regions.workers.size();
    System.out.printf(
        "%s of %s losses of commits were reported; %s acknowledged writes are missing%n",
        reports.stream().filter(it -> it).count(), losses.size(), missing);
    reports.clear();
    return new NemesisRun.Result(run.seed(), run.file(), run.history(), anomalies);
  }
}
