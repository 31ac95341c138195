package dev.converge.examples.distributeddata;

import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.binary.Codecs;
import dev.converge.distributeddata.ReplicatedValue;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.pattern.Patterns;

/**
 * Replicates a Converge OR-Set between two members of a Pekko cluster through Pekko Distributed
 * Data. This is a standalone program because Converge nodes do not run a Replicator.
 */
public final class DistributedDataExample {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Key<ReplicatedValue<ORSet<String>>> ONLINE = ReplicatedValue.key("online");
  private static final ReplicatedValue<ORSet<String>> NOBODY =
      ReplicatedValue.of(ORSet.empty(), Codecs.orSet(Codecs.string()));

  private DistributedDataExample() {}

  /** Runs the example. */
  public static void main(String[] arguments) throws InterruptedException {
    run(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
  }

  /** Runs the example and returns whether both systems see the writes. */
  static boolean run(PrintWriter out) throws InterruptedException {
    List<ActorSystem> systems = List.of(system(), system());
    try {
      ActorSystem one = systems.get(0);
      ActorSystem two = systems.get(1);
      systems.forEach(system -> Cluster.get(system).join(Cluster.get(one).selfAddress()));
      update(one, online -> online.with(ReplicatedValue.self(one), "ada"));
      update(two, online -> online.with(ReplicatedValue.self(two), "grace"));
      boolean good = expect(systems, Set.of("ada", "grace"), out);
      update(two, online -> online.without("ada"));
      return good && expect(systems, Set.of("grace"), out);
    } finally {
      systems.forEach(ActorSystem::terminate);
      systems.forEach(system -> system.getWhenTerminated().toCompletableFuture().join());
    }
  }

  private static ActorSystem system() {
    String settings =
        """
        pekko {
          loglevel = ERROR
          stdout-loglevel = OFF
          actor.provider = cluster
          remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
          cluster.jmx.enabled = off
        }
        """;
    return ActorSystem.create(
        "online", ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()));
  }

  /** Applies a change locally. The Replicator propagates the resulting delta. */
  private static void update(ActorSystem system, UnaryOperator<ORSet<String>> change) {
    Replicator.Update<ReplicatedValue<ORSet<String>>> update =
        new Replicator.Update<>(
            ONLINE, NOBODY, Replicator.writeLocal(), online -> online.update(change));
    Patterns.ask(DistributedData.get(system).replicator(), update, LIMIT)
        .toCompletableFuture()
        .join();
  }

  private static Set<String> online(ActorSystem system) {
    Object answer =
        Patterns.ask(
                DistributedData.get(system).replicator(),
                new Replicator.Get<>(ONLINE, Replicator.readLocal()),
                LIMIT)
            .toCompletableFuture()
            .join();
    return answer instanceof Replicator.GetSuccess<?> found
        ? new TreeSet<>(found.get(ONLINE).value().elements())
        : Set.of();
  }

  private static boolean expect(List<ActorSystem> systems, Set<String> expected, PrintWriter out)
      throws InterruptedException {
    long end = System.nanoTime() + LIMIT.toNanos();
    List<Set<String>> seen = systems.stream().map(DistributedDataExample::online).toList();
    while (!seen.stream().allMatch(expected::equals) && System.nanoTime() < end) {
      Thread.sleep(50);
      seen = systems.stream().map(DistributedDataExample::online).toList();
    }
    out.println("Replica states: " + seen);
    return seen.stream().allMatch(expected::equals);
  }
}
