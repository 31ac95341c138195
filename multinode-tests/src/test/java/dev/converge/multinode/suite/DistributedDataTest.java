package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.ORSet;
import dev.converge.crdt.binary.Codecs;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.distributeddata.ReplicatedValue;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.MultiNodeTest;
import dev.converge.multinode.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.Test;

/**
 * A Converge CRDT in Pekko Distributed Data. The Replicator uses remoting, so the test conductor's
 * blackhole partitions these nodes.
 */
@MultiNodeTest(
    nodes = {"a", "b", "c"},
    config = "pekko.cluster.distributed-data.gossip-interval = 300ms")
class DistributedDataTest {
  private static final Key<ReplicatedValue<ORSet<String>>> TAGS = ReplicatedValue.key("tags");
  private static final Duration LIMIT = Duration.ofSeconds(45);

  @Test
  void anOrSetKeepsTheAddsAndRemovesOfBothSidesOfABlackhole(MultiNode group) {
    group.runOnAll(node -> Cluster.get(node.system()).join(node.address("a")));
    for (String name : group.names()) {
      group.await(name + " sees three members", LIMIT, () -> membersAt(group, name) == 3);
    }
    group.runOnAll(node -> {
      node.barrier("add concurrently");
      add(node, node.name());
    });
    awaitTags(group, Set.of("a", "b", "c"), group.names());

    group.cut(List.of("a", "b"), List.of("c"));
    group.runOn(
        List.of("a", "c"),
        node -> {
          node.barrier("write on both sides");
          if (node.name().equals("a")) {
            update(node, set -> set.removeAll(List.of("a", "b")));
            add(node, "left");
          } else {
            update(node, set -> set.remove("c"));
            add(node, "b");
            add(node, "right");
          }
        });
    awaitTags(group, Set.of("c", "left"), List.of("a", "b"));
    assertThat(tagsAt(group, "c")).as("the isolated node").containsExactly("a", "b", "right");

    group.heal();
    // The second add of "b" wins over the concurrent removal.
    awaitTags(group, Set.of("b", "left", "right"), group.names());
  }

  private static void awaitTags(MultiNode group, Set<String> expected, List<String> names) {
    for (String name : names) {
      group.await(name + " has " + expected, LIMIT, () -> tagsAt(group, name).equals(expected));
    }
  }

  private static int membersAt(MultiNode group, String name) {
    return group.<Integer>callOn(
        name,
        node -> {
          int up = 0;
          for (Member member : Cluster.get(node.system()).state().getMembers()) {
            up += member.status().equals(MemberStatus.up()) ? 1 : 0;
          }
          return up;
        });
  }

  private static Set<String> tagsAt(MultiNode group, String name) {
    return group.<TreeSet<String>>callOn(
        name,
        node -> {
          TreeSet<String> tags = new TreeSet<>();
          Object response = ask(node, new Replicator.Get<>(TAGS, Replicator.readLocal()));
          if (response instanceof Replicator.GetSuccess<?> found) {
            tags.addAll(found.get(TAGS).value().elements());
          }
          return tags;
        });
  }

  private static void add(NodeContext node, String tag) {
    ReplicaId self = ReplicatedValue.self(node.system());
    update(node, set -> set.add(self, tag));
  }

  private static void update(NodeContext node, UnaryOperator<ORSet<String>> mutator) {
    ReplicatedValue<ORSet<String>> empty =
        ReplicatedValue.of(ORSet.<String>empty(), Codecs.orSet(Codecs.string()));
    Object response =
        ask(
            node,
            new Replicator.Update<>(
                TAGS, empty, Replicator.writeLocal(), tags -> tags.update(mutator)));
    assertThat(response).isInstanceOf(Replicator.UpdateSuccess.class);
  }

  private static Object ask(NodeContext node, Object request) {
    return Patterns.ask(DistributedData.get(node.system()).replicator(), request, LIMIT)
        .toCompletableFuture()
        .join();
  }
}
