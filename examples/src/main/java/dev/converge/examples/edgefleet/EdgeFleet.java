package dev.converge.examples.edgefleet;

import dev.converge.examples.Await;
import dev.converge.examples.ClusterOption;
import dev.converge.examples.ExampleCluster;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.lifecycle.StartupException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Simulates a fleet of devices that write in teams, and prints the backlog as it drains. */
@Command(
    name = "edge-fleet",
    description = "Simulate thousands of devices that write and sync over separate connections.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
public final class EdgeFleet implements ExampleMain {
  /** The example fails after this long without progress. */
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private static final Duration ROW_EVERY = Duration.ofSeconds(3);
  private static final int CONNECTING_AT_ONCE = 100;
  private static final int MAX_DEVICES = 50_000;
  private static final int MAX_WRITES = 1_000;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClusterOption where = new ClusterOption();

  @Option(
      names = "--devices",
      paramLabel = "N",
      description = "Number of devices. Each uses one file descriptor.")
  private int devices = 500;

  @Option(names = "--writes", paramLabel = "N", description = "Number of writes per device.")
  private int writes = 20;

  @Option(
      names = "--stay",
      paramLabel = "SECONDS",
      description =
          "Time to keep the devices online at the end, so that you can inspect /v1/devices.")
  private int stay;

  @Option(
      names = "--at-once",
      paramLabel = "N",
      description = "Number of devices that write concurrently.")
  private int atOnce = 300;

  private final Random random = new Random(1);
  private int teamsStarted;
  private final Tally tally = new Tally();
  private final List<Team> teams = new ArrayList<>();

  @Override
  public Integer call() throws StartupException, InterruptedException {
    if (devices < 1
        || devices > MAX_DEVICES
        || writes < 0
        || writes > MAX_WRITES
        || stay < 0
        || atOnce < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "--devices must be from 1 to "
              + MAX_DEVICES
              + ", --writes from 0 to "
              + MAX_WRITES
              + ", --stay at least 0, and --at-once at least 1");
    }
    ScheduledThreadPoolExecutor thread =
        new ScheduledThreadPoolExecutor(1, new ThreadPoolExecutor.DiscardPolicy());
    thread.setRemoveOnCancelPolicy(true);
    // Socket I/O has a dedicated thread. On the devices' thread, a response would queue behind all
    // other devices several times and arrive only after its device had timed out.
    ExecutorService network =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new ThreadPoolExecutor.DiscardPolicy());
    try (ExampleCluster cluster = where.open(spec.commandLine().getOut())) {
      List<URI> nodes = cluster.urls();
      HttpClient http = HttpClient.newBuilder().executor(network).build();
      boolean isGood = connect(new FleetDevice.Shared(nodes, http, thread, tally)) && write();
      TimeUnit.SECONDS.sleep(stay);
      Map<String, Integer> errors = tally.errors();
      int lost = tally.lost.get();
      say(String.format(Locale.ROOT, "Connections lost: %,d", lost));
      say(
          String.format(
              Locale.ROOT, "Errors: %,d", errors.values().stream().mapToInt(count -> count).sum()));
      errors.entrySet().stream()
          .limit(10)
          .forEach(error -> say("  " + error.getValue() + " times: " + error.getKey()));
      teams.forEach(Team::disconnect);
      return isGood && lost == 0 && errors.isEmpty() ? 0 : 1;
    } finally {
      thread.shutdownNow();
      network.shutdownNow();
    }
  }

  private boolean connect(FleetDevice.Shared shared) throws InterruptedException {
    say(
        String.format(
            Locale.ROOT,
            "Connecting %,d devices in teams of %d. Each device subscribes to its team's data.",
            devices,
            Team.SIZE));
    long began = System.nanoTime();
    // Use new device names, because a running cluster still has the previous fleet's.
    String fleet = Integer.toString(new Random().nextInt(1 << 30), Character.MAX_RADIX);
    int made = 0;
    while (made < devices && areOnline(made - CONNECTING_AT_ONCE)) {
      teams.add(new Team(fleet + "-" + teams.size(), Math.min(Team.SIZE, devices - made), shared));
      made += Team.SIZE;
    }
    boolean areAll = made >= devices && areOnline(devices);
    say(
        String.format(
            Locale.ROOT,
            "%,d devices are online after %.1f s.",
            tally.online.get(),
            secondsSince(began)));
    return areAll;
  }

  private boolean areOnline(int wanted) throws InterruptedException {
    return Await.until(PATIENCE, tally.online::get, online -> online >= wanted) >= wanted;
  }

  private boolean write() throws InterruptedException {
    say(
        String.format(
            Locale.ROOT,
            "%,d writes per device, %,d devices at a time. A write is confirmed once a majority of nodes store it.",
            writes,
            Math.min(atOnce, devices)));
    say("  time   online   backlog  confirmed  in sync      p99    kB up  kB down");
    tally.bytesUp.set(0);
    tally.bytesDown.set(0);
    long began = System.nanoTime();
    long all = (long) devices * writes;
    long progress = 0;
    long progressAt = System.nanoTime();
    boolean isDone = false;
    while (!isDone && System.nanoTime() - progressAt < PATIENCE.toNanos()) {
      isDone =
          Await.until(
              ROW_EVERY,
              () -> startTeams() && tally.confirmed() == all && equal() == devices,
              done -> done);
      int confirmed = tally.confirmed();
      long equal = equal();
      say(
          String.format(
              Locale.ROOT,
              "%4.0f s %,8d %,9d %,10d %,8d %6.1f s %,8d %,8d",
              secondsSince(began),
              tally.online.get(),
              tally.written.get() - confirmed,
              confirmed,
              equal,
              tally.percentile(0.99),
              tally.bytesUp.get() / 1_000,
              tally.bytesDown.get() / 1_000));
      if (confirmed + equal > progress) {
        progress = confirmed + equal;
        progressAt = System.nanoTime();
      }
    }
    report(all, secondsSince(began));
    return isDone;
  }

  /** Starts more teams as the backlog drains. Returns true once all teams have written. */
  private boolean startTeams() {
    long room = (long) atOnce * writes + tally.confirmed();
    while (teamsStarted < teams.size() && tally.written.get() <= room) {
      teams.get(teamsStarted++).write(writes, random);
    }
    return teamsStarted == teams.size();
  }

  private void report(long all, double seconds) {
    say(String.format(Locale.ROOT, "Confirmed: %,d of %,d writes", tally.confirmed(), all));
    say(
        String.format(
            Locale.ROOT,
            "In sync: %,d of %,d devices have all of their team's writes",
            equal(),
            devices));
    if (all > 0) {
      say(
          String.format(
              Locale.ROOT,
              "Time: %.1f s, %,.0f writes/s; confirmation latency p50 %.1f s, p99 %.1f s",
              seconds,
              all / seconds,
              tally.percentile(0.5),
              tally.percentile(0.99)));
      say(
          String.format(
              Locale.ROOT,
              "Bytes per write: %d up, %d down, including WebSocket headers and updates to the whole team",
              tally.bytesUp.get() / all,
              tally.bytesDown.get() / all));
      say(
          String.format(
              Locale.ROOT, "Backpressure: gateways deferred %,d batches", tally.slowed.get()));
    }
  }

  private long equal() {
    return teams.stream().limit(teamsStarted).mapToLong(Team::equal).sum();
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private void say(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }
}
