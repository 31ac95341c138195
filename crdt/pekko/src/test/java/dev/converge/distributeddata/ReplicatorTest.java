package dev.converge.distributeddata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.Codecs;
import dev.converge.crdt.binary.CrdtCodec;
import dev.converge.crdt.clock.ReplicaId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three systems, each with Pekko's own Replicator, and a set between them. */
@Tag("integration")
class ReplicatorTest {
  private static final Key<ReplicatedValue<ORSet<String>>> TAGS = ReplicatedValue.key("tags");
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final List<ActorSystem> systems = new ArrayList<>();
  private final Recorded recorded = new Recorded();

  /** A codec of one's own; knows what was read. */
  private static final class Recorded extends CrdtCodec<ORSet<String>> {
    private final CrdtCodec<ORSet<String>> plain = Codecs.orSet(Codecs.string());
    final Queue<Set<String>> read = new ConcurrentLinkedQueue<>();

    @Override
    public String name() {
      return "recorded";
    }

    @Override
    public void write(BinaryWriter out, ORSet<String> value) {
      plain.write(out, value);
    }

    @Override
    public ORSet<String> read(BinaryReader in) {
      ORSet<String> value = plain.read(in);
      read.add(new HashSet<>(value.elements()));
      return value;
    }
  }

  @BeforeEach
  void begin() {
    for (int i = 0; i < 3; i++) {
      ActorSystem system =
          ActorSystem.create(
              "ddata",
              ConfigFactory.parseString(
                      """
                      pekko {
                        loglevel = WARNING
                        actor.provider = cluster
                        remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                        cluster.jmx.multi-mbeans-in-same-jvm = on
                        coordinated-shutdown.run-by-jvm-shutdown-hook = off
                      }
                      """)
                  .withFallback(ConfigFactory.load()));
      systems.add(system);
      CodecRegistry.get(system).add(recorded);
      Cluster.get(system).join(Cluster.get(systems.get(0)).selfAddress());
    }
    await()
        .atMost(LIMIT)
        .until(() -> systems.stream().allMatch(one -> members(one) == systems.size()));
  }

  private static int members(ActorSystem system) {
    int[] up = {0};
    Cluster.get(system)
        .state()
        .getMembers()
        .forEach(member -> up[0] += member.status().toString().equals("Up") ? 1 : 0);
    return up[0];
  }

  @AfterEach
  void end() throws Exception {
    for (ActorSystem system : systems) {
      system.terminate();
    }
    for (ActorSystem system : systems) {
      system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }
  }

  private void update(int node, UnaryOperator<ORSet<String>> mutator) {
    ActorRef replicator = DistributedData.get(systems.get(node)).replicator();
    Object answer =
        Patterns.ask(
                replicator,
                new Replicator.Update<>(
                    TAGS,
                    ReplicatedValue.of(ORSet.<String>empty(), recorded),
                    Replicator.writeLocal(),
                    tags -> tags.update(mutator)),
                LIMIT)
            .toCompletableFuture()
            .join();
    assertThat(answer).isInstanceOf(Replicator.UpdateSuccess.class);
  }

  private Set<String> tags(int node) {
    ActorRef replicator = DistributedData.get(systems.get(node)).replicator();
    Object answer =
        Patterns.ask(replicator, new Replicator.Get<>(TAGS, Replicator.readLocal()), LIMIT)
            .toCompletableFuture()
            .join();
    return answer instanceof Replicator.GetSuccess<?> found
        ? new HashSet<>(found.get(TAGS).value().elements())
        : Set.of();
  }

  private void awaitEverywhere(Set<String> expected) {
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          for (int node = 0; node < systems.size(); node++) {
            assertThat(tags(node)).isEqualTo(expected);
          }
        });
  }

  @Test
  void nodes_converge_and_what_changes_is_sent_as_a_delta() {
    List<ReplicaId> ids = systems.stream().map(ReplicatedValue::self).toList();
    assertThat(ids).doesNotHaveDuplicates();
    Set<String> expected = new HashSet<>();
    for (int i : IntStream.range(0, 60).toArray()) {
      int node = i % 3;
      expected.add("tag " + i);
      update(node, set -> set.add(ids.get(node), "tag " + i));
    }
    awaitEverywhere(expected);

    update(1, set -> set.add(ids.get(1), "one more"));
    expected.add("one more");
    awaitEverywhere(expected);
    await().atMost(LIMIT).until(() -> recorded.read.contains(Set.of("one more")));

    update(2, set -> set.remove("one more"));
    expected.remove("one more");
    awaitEverywhere(expected);
  }
}
