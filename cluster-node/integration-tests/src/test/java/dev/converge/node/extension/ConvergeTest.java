package dev.converge.node.extension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Actor systems of a program's own, in one Pekko cluster, each with a node. */
@Tag("integration")
@Tag("blocked-common-pool")
class ConvergeTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir private Path folder;
  private final List<Integer> pekkoPorts = Stream.generate(Loopback::port).limit(3).toList();
  private final List<Peer> peers = new NodeGroup(3).peers();
  private final List<ActorSystem> systems = new ArrayList<>();

  private int firstNodes = 2;

  private ConvergeNode start(int number) throws Exception {
    String settings =
        Loopback.settings(peers.get(number - 1), folder.resolve("node-" + number))
            + """
            pekko { actor.provider = cluster, loglevel = WARNING, coordinated-shutdown.exit-jvm = off
              remote.artery { transport = tcp, canonical { hostname = "127.0.0.1", port = %s } }
              cluster { seed-nodes = [ "pekko://app@127.0.0.1:%s" ], jmx.enabled = off
                gossip-interval = 200ms, leader-actions-interval = 200ms } }
            converge.first-nodes = %s
            """
                .formatted(pekkoPorts.get(number - 1), pekkoPorts.get(0), firstNodes);
    ActorSystem system =
        ActorSystem.create(
            "app", ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()));
    systems.add(system);
    if (number < firstNodes) {
      Converge.get(system); // waits for the second
      return start(2);
    }
    return Converge.get(system).started().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  @AfterEach
  void stop() throws Exception {
    for (ActorSystem system : systems) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }

  private static int count(ConvergeNode node) {
    return node.store()
        .get(Key.of("visits", StoreType.PNCOUNTER), Consistency.LOCAL)
        .toCompletableFuture()
        .join()
        .map(counter -> counter.value().intValue())
        .orElse(0);
  }

  @Test
  void nodesOfMembersFindEachOtherAndLaterOnesJoin() throws Exception {
    ConvergeNode second = start(1);
    ConvergeNode first =
        Converge.get(systems.get(0)).started().toCompletableFuture().get(60, TimeUnit.SECONDS);
    first
        .store()
        .update(
            Key.of("visits", StoreType.PNCOUNTER),
            (counter, writer) -> counter.increment(writer.replica(), 3),
            Consistency.LOCAL);
    await().atMost(LIMIT).until(() -> count(second) == 3);

    ConvergeNode third = start(3);
    await().atMost(LIMIT).until(() -> count(third) == 3);
    assertThat(third.name()).isEqualTo("node-3");
  }

  @Test
  void anEmptyMemberJoinsTheRunningNodeInsteadOfFoundingAReplicaSet() throws Exception {
    firstNodes = 1;
    String path = "/v1/entities/counter/a";
    start(1);
    Requests.text(peers.get(0).http(), "POST", path, "{'command':'increment','by':3}");

    start(2);

    var firstAnswer =
        await()
            .atMost(LIMIT)
            .pollDelay(Duration.ZERO)
            .until(
                () -> Requests.text(peers.get(1).http(), "GET", path, ""),
                it -> it.statusCode() == 200);
    assertThat(firstAnswer.body()).contains("\"value\":3");
  }

  @Test
  void wrongSettingsAreNamedAtOnce() {
    ActorSystem system =
        ActorSystem.create(
            "app",
            ConfigFactory.parseString(
                    "pekko { actor.provider = cluster, coordinated-shutdown.exit-jvm = off"
                        + ", remote.artery.canonical { hostname = \"127.0.0.1\", port = 0 } }"
                        + ", converge.node.nme = x")
                .withFallback(ConfigFactory.load()));
    systems.add(system);
    assertThatThrownBy(() -> Converge.get(system))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("nme");
  }
}
