package dev.converge.examples.pekkocluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.converge.examples.Await;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.extension.Converge;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs a three-member Pekko cluster in this JVM, with a Converge node embedded in each member. */
@Command(
    name = "pekko-cluster",
    description = "Embed Converge nodes in an existing Pekko cluster.",
    mixinStandardHelpOptions = true)
public final class PekkoCluster implements ExampleMain {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path data = Files.createTempDirectory("converge-example-");
    int port = FreePorts.row(9, new Random());
    List<ActorSystem<Void>> members =
        IntStream.range(0, 3).mapToObj(number -> member(number, port, data)).toList();
    List<ConvergeNode> nodes =
        members.stream()
            .map(it -> Converge.get(it).started().toCompletableFuture().join())
            .toList();

    nodes.forEach(PekkoCluster::visit);
    List<Integer> seen =
        Await.until(
            Duration.ofSeconds(60),
            () -> nodes.stream().map(PekkoCluster::visits).toList(),
            all -> all.equals(List.of(3, 3, 3)));
    spec.commandLine()
        .getOut()
        .println("Each member counted one visit. Totals on the three members: " + seen);
    members.forEach(ActorSystem::terminate); // also stops the nodes
    members.forEach(member -> member.getWhenTerminated().toCompletableFuture().join());
    return seen.equals(List.of(3, 3, 3)) ? 0 : 1;
  }

  /**
   * Starts a member. Only the {@code converge} settings are added to the cluster's configuration.
   */
  private static ActorSystem<Void> member(int number, int port, Path data) {
    String settings =
        """
        pekko { actor.provider = cluster, loglevel = ERROR, coordinated-shutdown.exit-jvm = off
          remote.artery.canonical { hostname = "127.0.0.1", port = %s }
          cluster.seed-nodes = [ "pekko://shop@127.0.0.1:%s" ] }
        converge { first-nodes = 3, node { name = node-%s, data-dir = %s }
          link.secret = the-same-on-all-members
          http { host = "127.0.0.1", port = %s }, remote { host = "127.0.0.1", port = %s } }
        """
            .formatted(
                port + number,
                port,
                number,
                ConfigUtil.quoteString(data.resolve("" + number).toString()),
                port + 3 + number,
                port + 6 + number);
    Config config = ConfigFactory.parseString(settings).withFallback(ConfigFactory.load());
    ActorSystem<Void> member = ActorSystem.create(Behaviors.empty(), "shop", config);
    Converge.get(member); // starts peer discovery
    return member;
  }

  private static void visit(ConvergeNode node) {
    node.store()
        .update(
            Key.of("visits", StoreType.PNCOUNTER),
            (counter, writer) -> counter.withIncrement(writer.replica(), 1),
            Consistency.LOCAL);
  }

  private static int visits(ConvergeNode node) {
    return node.store()
        .get(Key.of("visits", StoreType.PNCOUNTER), Consistency.LOCAL)
        .toCompletableFuture()
        .join()
        .map(counter -> counter.value().intValue())
        .orElse(0);
  }
}
