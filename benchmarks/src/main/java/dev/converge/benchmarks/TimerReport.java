package dev.converge.benchmarks;

import com.typesafe.config.ConfigFactory;
import dev.converge.benchmarks.TimedAlarm.Arm;
import dev.converge.benchmarks.TimedAlarm.Change;
import dev.converge.benchmarks.TimedAlarm.State;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Fires timers on three nodes through a network partition and a restart of each node. Checks that
 * each takes effect once, and reports how late. The arguments are the number of partitions (1), of
 * timers (100,000), and of timers that are due per second (200).
 */
public final class TimerReport {
  private static final int NODES = 3;
  private static final int IN_FLIGHT = 200;

  /** Enough timers for each node to have some in each partition. */
  private static final int PROBES = 200;

  private static final long ON_TIME_MILLIS = 2_000;
  private static final long LEAD_MILLIS = 10_000;
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final int partitions;
  private final int timers;
  private final int rate;
  private final Path folder;
  private final List<Peer> peers = new ArrayList<>();
  private final List<ConvergeNode> nodes = new ArrayList<>();

  /** The nodes' clock skips ahead after loading, so that loading may take any time. */
  private final AtomicLong skipped = new AtomicLong();

  private final long firstDue = System.currentTimeMillis() + Duration.ofHours(2).toMillis();
  private SessionToken seen = SessionToken.EMPTY;

  private TimerReport(int partitions, int timers, int rate, Path folder) {
    this.partitions = partitions;
    this.timers = timers;
    this.rate = rate;
    this.folder = folder;
    int port = FreePorts.row(2 * NODES, new Random());
    for (int i = 0; i < NODES; i++) {
      peers.add(
          new Peer(
              "node-" + (i + 1),
              new Endpoint("127.0.0.1", port + 2 * i),
              new Endpoint("127.0.0.1", port + 2 * i + 1)));
    }
  }

  /** Prints the report, and exits with 1 unless every timer took effect exactly once. */
  public static void main(String[] args) throws IOException, StartupException {
    Path folder = Files.createTempDirectory("converge-timers");
    TimerReport report =
        new TimerReport(number(args, 0, 1), number(args, 1, 100_000), number(args, 2, 200), folder);
    boolean isCorrect;
    try {
      report.load();
      report.disturb();
      isCorrect = report.check();
    } finally {
      report.nodes.forEach(ConvergeNode::stop);
      try (Stream<Path> files = Files.walk(folder)) {
        files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
      }
    }
    System.exit(isCorrect ? 0 : 1);
  }

  private static int number(String[] args, int index, int otherwise) {
    return args.length > index ? Integer.parseInt(args[index]) : otherwise;
  }

  private long now() {
    return System.currentTimeMillis() + skipped.get();
  }

  private long due(int timer) {
    return firstDue + timer * 1_000L / rate;
  }

  private ConvergeNode start(int node) throws StartupException {
    Peer self = peers.get(node);
    NodeConfig config =
        NodeConfig.builder(self.name())
            .dataDir(folder.resolve(self.name()))
            .http(self.http())
            .remote(self.remote())
            .peers(peers)
            .faultsEnabled(true)
            .build();
    return ConvergeNode.builder(config)
        .host(TimedAlarm.TYPE)
        .settings(
            ConfigFactory.parseMap(
                Map.of(
                    "converge.partitions.count",
                    partitions,
                    "converge.link.secret",
                    "the-benchmark-cluster")))
        .clock(this::now)
        .start();
  }

  private EntityRef<Change, Change, State> alarm(int node, int timer) {
    return nodes.get(node).entities().get(TimedAlarm.TYPE, "alarm-" + timer);
  }

  /** Calls every alarm with a bounded number of calls in flight, and notes what they have seen. */
  private void forAll(
      IntFunction<CompletionStage<EntityAnswer<State>>> call, ObjIntConsumer<State> result) {
    for (int first = 0; first < timers; first += IN_FLIGHT) {
      List<CompletableFuture<EntityAnswer<State>>> calls = new ArrayList<>();
      for (int i = first; i < Math.min(timers, first + IN_FLIGHT); i++) {
        calls.add(call.apply(i).toCompletableFuture());
      }
      for (int i = 0; i < calls.size(); i++) {
        EntityAnswer<State> answer = calls.get(i).join();
        seen = seen.merge(answer.token());
        result.accept(answer.state(), first + i);
      }
    }
  }

  private void load() throws StartupException {
    for (int node = 0; node < NODES; node++) {
      nodes.add(start(node));
    }
    Waiting.until(
        "three ready nodes",
        LIMIT.toMillis(),
        () -> nodes.stream().allMatch(it -> it.isReady() && it.unavailablePartitions().isEmpty()));
    forAll(i -> alarm(i % NODES, i).run(new Arm(due(i))), (state, i) -> {});
    for (ConvergeNode node : nodes) {
      node.entities().awaitSession(seen, "", LIMIT).toCompletableFuture().join();
    }
    System.out.printf(
        Locale.ROOT, "Right after the load, overdue timers fired within %,d ms%n", drain());
    skipped.set(firstDue - LEAD_MILLIS - System.currentTimeMillis());
    System.out.printf(
        Locale.ROOT, "%,d timers, %d due a second, %d partitions%n", timers, rate, partitions);
  }

  /**
   * Returns how long overdue timers take to fire right after the load. The indexes follow the
   * journal in order, so they have then caught up with it.
   */
  private long drain() {
    List<EntityRef<Change, Change, State>> probes =
        IntStream.range(timers, timers + PROBES).mapToObj(i -> alarm(i % NODES, i)).toList();
    probes.forEach(probe -> probe.run(new Arm(now())).toCompletableFuture().join());
    long millis = 0;
    for (EntityRef<Change, Change, State> probe : probes) {
      millis +=
          Waiting.until(
              "an overdue timer",
              LIMIT.toMillis(),
              () -> probe.get().toCompletableFuture().join().state().rings() > 0);
    }
    return millis;
  }

  private void disturb() throws StartupException {
    at(20, "a network partition isolates node-1");
    nodes.get(0).faults().cut(Set.of(peers.get(1).name(), peers.get(2).name()));
    restart(30, 2);
    at(40, "the network partition heals");
    nodes.get(0).faults().heal();
    restart(60, 0);
    restart(80, 1);
    at(100, "the last timer is due");
  }

  private void restart(int percent, int node) throws StartupException {
    at(percent, peers.get(node).name() + " restarts");
    nodes.get(node).stop();
    nodes.set(node, start(node));
  }

  /** Waits until a share of the timers is due. */
  private void at(int percent, String what) {
    long time = due((int) ((long) timers * percent / 100));
    while (now() < time) {
      LockSupport.parkNanos(Duration.ofMillis(time - now()).toNanos());
    }
    System.out.printf("%4s s: %s%n", (now() - firstDue) / 1_000, what);
  }

  private boolean check() {
    // Checking loads every entity, which must not delay the last timers.
    long quiet = now() + LEAD_MILLIS;
    Waiting.until("a quiet period", LIMIT.toMillis(), () -> now() >= quiet);
    // The first pass collects a session token that covers the firings of all nodes.
    for (int node = 0; node < NODES; node++) {
      int from = node;
      forAll(i -> alarm(from, i).get(ReadLevel.local(), LIMIT), (state, i) -> {});
    }
    ReadLevel all = ReadLevel.session(seen);
    long[] delays = new long[timers];
    boolean isCorrect = true;
    for (int node = 0; node < NODES; node++) {
      int from = node;
      int[] effects = new int[3];
      forAll(
          i -> alarm(from, i).get(all, LIMIT),
          (state, i) -> {
            effects[Math.min(2, state.rings())]++;
            delays[i] = state.rings() == 0 ? Long.MAX_VALUE : state.rangAt() - state.at();
          });
      System.out.printf(
          Locale.ROOT,
          "%s: %,d took effect once, %,d not at all, %,d more than once%n",
          peers.get(node).name(),
          effects[1],
          effects[0],
          effects[2]);
      isCorrect &= effects[1] == timers;
    }
    print("before the faults", Arrays.copyOf(delays, Math.max(1, timers / 5)));
    print("whole run", delays);
    return isCorrect;
  }

  private static void print(String what, long[] delays) {
    long[] sorted = Arrays.stream(delays).sorted().toArray();
    long onTime = Arrays.stream(sorted).filter(delay -> delay <= ON_TIME_MILLIS).count();
    System.out.printf(
        Locale.ROOT,
        "%s: %.2f%% within 2 s; delay min %,d ms, p50 %,d ms, p99 %,d ms, max %,d ms%n",
        what,
        100.0 * (double) onTime / sorted.length,
        sorted[0],
        sorted[sorted.length / 2],
        sorted[(int) (sorted.length * 0.99)],
        sorted[sorted.length - 1]);
  }
}
