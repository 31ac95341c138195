package dev.converge.examples.actors;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.examples.Await;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.ConvergeNode;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;

/** Two nodes with the test types, and an {@link ActorTestKit} beside them. */
final class TwoNodes implements AutoCloseable {
  static final Duration LIMIT = Duration.ofSeconds(60);

  private static final String TEST_KIT =
      "pekko.actor.testkit.typed { single-expect-default = 60s, default-timeout = 60s }\n";

  final NodesInJvm nodes;
  final ActorTestKit kit;

  TwoNodes(EntityType<?, ?, ?>... more) throws Exception {
    nodes =
        NodesInJvm.startWith(
            2,
            node -> {
              Stream.of(more).forEach(node::serve);
              return node.serve(Meter.TYPE)
                  .settings(
                      ConfigFactory.parseString("converge.indexes.meter { by-total = [total] }"));
            });
    kit = ActorTestKit.create("test", ConfigFactory.parseString(TEST_KIT + StockReplicas.SETTINGS));
    for (ConvergeNode node : nodes.nodes()) {
      eventually(
          () ->
              node.entities()
                  .get(Meter.TYPE, "ready")
                  .run(new Meter.Read(ReplicatedEventSourcing.noReply()))
                  .handle((answer, error) -> error == null)
                  .toCompletableFuture()
                  .join(),
          true);
    }
  }

  ConvergeNode node(int index) {
    return nodes.nodes().get(index);
  }

  void partition(boolean begins) {
    if (begins) {
      node(0).faults().cut(Set.of("node-2"));
    } else {
      node(0).faults().heal();
    }
  }

  static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(2 * LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  static <T> void eventually(Supplier<T> actual, T expected) throws InterruptedException {
    assertThat(Await.until(LIMIT, actual, expected::equals)).isEqualTo(expected);
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
    nodes.close();
  }
}
