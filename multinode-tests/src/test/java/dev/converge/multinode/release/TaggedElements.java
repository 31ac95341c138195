package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.ddata.DistributedData;
import dev.converge.node.ddata.Key;
import dev.converge.node.ddata.LWWMap;
import dev.converge.node.ddata.LWWMapKey;
import dev.converge.node.ddata.ORSet;
import dev.converge.node.ddata.ORSetKey;
import dev.converge.node.ddata.ReplicatedData;
import dev.converge.node.ddata.Replicator;
import dev.converge.node.ddata.SelfUniqueAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** A set and a map of the Distributed Data API, with one element for each tag. */
public final class TaggedElements {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Key<ORSet<Object>> SET = ORSetKey.create("tagged-set");
  private static final Key<LWWMap<Object, Object>> MAP = LWWMapKey.create("tagged-map");
  private static final List<Object> ELEMENTS =
      List.of(
          "plain",
          "@long:5",
          5,
          5L,
          0.5,
          true,
          new UUID(1, 2),
          new Address("pekko", "depot", "host", 1));

  private TaggedElements() {}

  /** Runs the node of a configuration file on a release's jars, until all nodes have the values. */
  public static void main(String[] args) throws Exception {
    try (ConvergeNode node = ConvergeNode.builder(ConfigLoader.load(Path.of(args[0]))).start()) {
      SelfUniqueAddress self = DistributedData.get(node.system()).selfUniqueAddress();
      for (Object element : ELEMENTS) {
        update(node, SET, ORSet.create(), set -> set.add(self, element));
        update(node, MAP, LWWMap.create(), map -> map.put(self, element, element));
      }
    }
  }

  static void assertStored(ConvergeNode node) {
    assertThat(get(node, SET).getElements()).containsExactlyInAnyOrderElementsOf(ELEMENTS);
    assertThat(get(node, MAP).getEntries())
        .containsOnlyKeys(ELEMENTS)
        .allSatisfy((key, value) -> assertThat(value).isEqualTo(key));
  }

  private static <A extends ReplicatedData> void update(
      ConvergeNode node, Key<A> key, A initial, Function<A, A> modify) {
    var all = new Replicator.WriteAll(LIMIT);
    Replicator.UpdateResponse<A> response =
        ask(node, replyTo -> new Replicator.Update<>(key, initial, all, replyTo, modify));
    assertThat(response).isInstanceOf(Replicator.UpdateSuccess.class);
  }

  private static <A extends ReplicatedData> A get(ConvergeNode node, Key<A> key) {
    Replicator.GetResponse<A> response =
        ask(node, replyTo -> new Replicator.Get<>(key, Replicator.readLocal(), replyTo));
    return ((Replicator.GetSuccess<A>) response).dataValue();
  }

  private static <R> R ask(ConvergeNode node, Function<ActorRef<R>, Replicator.Command> request) {
    ActorRef<Replicator.Command> replicator = DistributedData.get(node.system()).replicator();
    return AskPattern.<Replicator.Command, R>ask(
            replicator, request::apply, LIMIT, node.system().scheduler())
        .toCompletableFuture()
        .join();
  }
}
