package dev.converge.examples.ported;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.examples.Await;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.ConvergeNode;
import dev.converge.node.ddata.DistributedData;
import dev.converge.node.ddata.Flag;
import dev.converge.node.ddata.FlagKey;
import dev.converge.node.ddata.GCounter;
import dev.converge.node.ddata.GCounterKey;
import dev.converge.node.ddata.GSet;
import dev.converge.node.ddata.GSetKey;
import dev.converge.node.ddata.Key;
import dev.converge.node.ddata.LWWMap;
import dev.converge.node.ddata.LWWMapKey;
import dev.converge.node.ddata.LWWRegister;
import dev.converge.node.ddata.LWWRegisterKey;
import dev.converge.node.ddata.ORMap;
import dev.converge.node.ddata.ORMapKey;
import dev.converge.node.ddata.ORMultiMap;
import dev.converge.node.ddata.ORMultiMapKey;
import dev.converge.node.ddata.ORSet;
import dev.converge.node.ddata.ORSetKey;
import dev.converge.node.ddata.PNCounter;
import dev.converge.node.ddata.PNCounterMap;
import dev.converge.node.ddata.PNCounterMapKey;
import dev.converge.node.ddata.ReplicatedData;
import dev.converge.node.ddata.Replicator;
import dev.converge.node.ddata.Replicator.Changed;
import dev.converge.node.ddata.Replicator.Delete;
import dev.converge.node.ddata.Replicator.Get;
import dev.converge.node.ddata.Replicator.GetFailure;
import dev.converge.node.ddata.Replicator.GetResponse;
import dev.converge.node.ddata.Replicator.GetSuccess;
import dev.converge.node.ddata.Replicator.ModifyFailure;
import dev.converge.node.ddata.Replicator.ReadAll;
import dev.converge.node.ddata.Replicator.ReadFrom;
import dev.converge.node.ddata.Replicator.StoreFailure;
import dev.converge.node.ddata.Replicator.Subscribe;
import dev.converge.node.ddata.Replicator.SubscribeResponse;
import dev.converge.node.ddata.Replicator.Update;
import dev.converge.node.ddata.Replicator.UpdateResponse;
import dev.converge.node.ddata.Replicator.UpdateSuccess;
import dev.converge.node.ddata.Replicator.UpdateTimeout;
import dev.converge.node.ddata.Replicator.WriteAll;
import dev.converge.node.ddata.Replicator.WriteConsistency;
import dev.converge.node.ddata.Replicator.WriteMajority;
import dev.converge.node.ddata.Replicator.WriteTo;
import dev.converge.node.ddata.SelfUniqueAddress;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.StoreType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What the comparison with Pekko cannot show: several nodes, restarts, HTTP and the differences.
 */
@Tag("integration")
class DataViewsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final List<ActorTestKit> kits = new ArrayList<>();
  private static NodesInJvm nodes;
  private static SelfUniqueAddress node;

  /** Equal whatever the order of its words, which its bytes depend on. */
  public record Words(LinkedHashSet<String> all) implements DataProgram.Stored {
    static Words of(String... words) {
      return new Words(new LinkedHashSet<>(List.of(words)));
    }
  }

  @BeforeAll
  static void start() throws Exception {
    nodes = NodesInJvm.start(3, List.of());
    for (ConvergeNode each : nodes.nodes()) {
      each.attach(newKit().system());
    }
    node = DistributedData.get(kits.get(0).system()).selfUniqueAddress();
  }

  private static ActorTestKit newKit() {
    String settings = PortedDataTest.SETTINGS + "pekko.actor.allow-java-serialization = on";
    ActorTestKit kit = ActorTestKit.create("app", ConfigFactory.parseString(settings));
    kits.add(kit);
    return kit;
  }

  @AfterAll
  static void stop() {
    kits.forEach(ActorTestKit::shutdownTestKit);
    kits.clear();
    nodes.close();
  }

  private static void tell(int at, Replicator.Command command) {
    DistributedData.get(kits.get(at).system()).replicator().tell(command);
  }

  private static <R> R ask(int at, Function<ActorRef<R>, Replicator.Command> request) {
    TestProbe<R> probe = kits.get(at).createTestProbe();
    tell(at, request.apply(probe.ref()));
    return probe.receiveMessage();
  }

  private static <A extends ReplicatedData> UpdateResponse<A> attempt(
      int at, Key<A> key, A initial, Function<A, A> modify) {
    return ask(at, replyTo -> new Update<>(key, initial, Replicator.writeLocal(), replyTo, modify));
  }

  private static <A extends ReplicatedData> void update(
      int at, Key<A> key, A initial, Function<A, A> modify) {
    assertThat(attempt(at, key, initial, modify)).isEqualTo(new UpdateSuccess<>(key));
  }

  private static <A extends ReplicatedData> A read(int at, Key<A> key) {
    GetResponse<A> response = ask(at, replyTo -> new Get<>(key, new ReadAll(LIMIT), replyTo));
    return ((GetSuccess<A>) response).dataValue();
  }

  private static void withoutThirdNode(Runnable action) {
    nodes.nodes().get(2).faults().cut(Set.of("node-1", "node-2"));
    try {
      action.run();
    } finally {
      nodes.nodes().get(2).faults().heal();
    }
  }

  private static void assertRefused(UpdateResponse<?> response, String message) {
    assertThat(response)
        .isInstanceOfSatisfying(
            ModifyFailure.class, it -> assertThat(it.errorMessage()).contains(message));
  }

  @Test
  void bothSidesOfANetworkPartitionMerge() {
    Key<ORMultiMap<Long, String>> rooms = ORMultiMapKey.create("rooms");
    Key<PNCounterMap<Words>> counts = PNCounterMapKey.create("counts");
    Key<LWWMap<Words, Integer>> latest = LWWMapKey.create("latest");
    Words longKey = Words.of("x".repeat(2_000));
    update(0, rooms, ORMultiMap.create(), it -> it.put(node, 1L, Set.of("ada")));
    read(2, rooms);
    withoutThirdNode(() -> {
      update(0, latest, LWWMap.create(), it -> it.put(node, Words.of("a", "b"), 1));
      update(0, rooms, ORMultiMap.create(), it -> it.remove(node, 1L));
      update(2, rooms, ORMultiMap.create(), it -> it.addBinding(node, 1L, "bob"));
      update(0, counts, PNCounterMap.create(), it -> it.increment(node, longKey, 2));
      update(2, counts, PNCounterMap.create(), it -> it.decrement(node, longKey, 5));
      update(2, latest, LWWMap.create(), it -> it.put(node, Words.of("b", "a"), 2));
    });
    for (int at = 0; at < 3; at++) {
      assertThat(read(at, rooms).getEntries()).isEqualTo(Map.of(1L, Set.of("bob")));
      assertThat(read(at, counts).getValue(longKey)).isEqualTo(-3);
      assertThat(read(at, latest).getEntries()).isEqualTo(Map.of(Words.of("a", "b"), 2));
    }
  }

  @Test
  void levelsAreNeverWeakerAndDoNotHoldUpLocalReads() {
    Key<GCounter> key = GCounterKey.create("levels");
    TestProbe<Object> probe = kits.get(0).createTestProbe();
    Consumer<WriteConsistency> write =
        level ->
            tell(
                0,
                new Update<>(
                    key,
                    GCounter.create(),
                    level,
                    probe.ref().narrow(),
                    it -> it.increment(node, 1)));
    withoutThirdNode(() -> {
      write.accept(new WriteTo(2, LIMIT));
      probe.expectMessage(new UpdateSuccess<>(key));
      write.accept(new WriteMajority(Duration.ofMillis(500), 3));
      probe.expectMessage(new UpdateTimeout<>(key));
      tell(0, new Get<>(key, new ReadFrom(3, Duration.ofMillis(500)), probe.ref().narrow()));
      probe.expectMessage(new GetFailure<>(key));
      write.accept(new WriteAll(LIMIT));
      tell(0, new Get<>(key, Replicator.readLocal(), probe.ref().narrow()));
      probe.expectMessage(new GetSuccess<>(key, GCounter.create().increment(node, 3)));
    });
    probe.expectMessage(new UpdateSuccess<>(key));
  }

  @Test
  void aLevelOfMoreNodesThanThereAreFailsAsInPekkoButItsChangeIsKept() {
    Key<GCounter> key = GCounterKey.create("too-many");
    TestProbe<Object> probe = kits.get(0).createTestProbe();
    WriteTo four = new WriteTo(4, LIMIT);

    tell(
        0,
        new Update<>(
            key, GCounter.create(), four, probe.ref().narrow(), it -> it.increment(node, 1)));
    probe.expectMessage(new UpdateTimeout<>(key));
    tell(0, new Get<>(key, new ReadFrom(4, LIMIT), probe.ref().narrow()));
    probe.expectMessage(new GetFailure<>(key));
    tell(0, new Get<>(key, new Replicator.ReadMajority(LIMIT, 4), probe.ref().narrow()));
    probe.expectMessage(new GetSuccess<>(key, GCounter.create().increment(node, 1)));
    tell(0, new Replicator.Delete<>(key, four, probe.ref().narrow()));
    probe.expectMessage(new Replicator.DeleteFailure<>(key));
  }

  @Test
  void aBurstBeyondTheStoresLimitIsAppliedInOrder() {
    Key<GCounter> key = GCounterKey.create("burst");
    TestProbe<GetResponse<GCounter>> probe = kits.get(0).createTestProbe();
    ActorRef<UpdateResponse<GCounter>> ignored = kits.get(0).system().ignoreRef();
    for (int i = 1; i <= 24_000; i++) {
      tell(
          0,
          new Update<>(
              key,
              GCounter.create(),
              Replicator.writeLocal(),
              ignored,
              it -> it.increment(node, 1)));
      if (i % 12_000 == 0) {
        tell(0, new Get<>(key, Replicator.readLocal(), probe.ref()));
      }
    }
    probe.expectMessage(new GetSuccess<>(key, GCounter.create().increment(node, 12_000)));
    probe.expectMessage(new GetSuccess<>(key, GCounter.create().increment(node, 24_000)));
  }

  @Test
  void anActorGetsItsResponsesInTheOrderOfItsRequests() {
    Key<Flag> written = FlagKey.create("written");
    Key<Flag> absent = FlagKey.create("absent");
    TestProbe<Integer> probe = kits.get(0).createTestProbe();
    kits.get(0)
        .spawn(
            DistributedData.<Integer, Flag>withReplicatorMessageAdapter(adapter -> {
              IntStream.range(0, 100)
                  .forEach(i -> {
                    adapter.askUpdate(
                        replyTo ->
                            new Update<>(
                                written,
                                Flag.create(),
                                Replicator.writeLocal(),
                                replyTo,
                                Flag::switchOn),
                        response -> 2 * i);
                    adapter.askGet(
                        replyTo -> new Get<>(absent, Replicator.readLocal(), replyTo),
                        response -> 2 * i + 1);
                  });
              return Behaviors.monitor(Integer.class, probe.ref(), Behaviors.ignore());
            }));
    assertThat(probe.receiveSeveralMessages(200)).isSorted();
  }

  @Test
  void equalElementsWithDifferentBytesAreOne() {
    Key<ORSet<Words>> key = ORSetKey.create("equal");
    update(0, key, ORSet.create(), it -> it.add(node, Words.of("a", "b", "c")));
    update(0, key, ORSet.create(), it -> it.add(node, Words.of("c", "b", "a")));
    assertThat(read(0, key).size()).isEqualTo(1);
    update(0, key, ORSet.create(), it -> it.remove(node, Words.of("b", "a", "c")));
    assertThat(read(0, key).getElements()).isEmpty();
  }

  /** The fixture of the stored form, which must stay readable. */
  @Test
  void httpSharesTheElementsAndAnUnreadableOneHidesNoOthers() {
    Map<Object, String> forms =
        Map.of(
            "@ada",
            "@ada",
            "@int:1",
            "@string:@int:1",
            5L,
            "@long:5",
            0.5,
            "@double:0.5",
            true,
            "@boolean:true",
            new UUID(0, 1),
            "@uuid:00000000-0000-0000-0000-000000000001",
            Words.of("a"),
            "@pekko:31:eyJhbGwiOlsiYSJdfQ==:" + Words.class.getName());
    Key<ORSet<Object>> key = ORSetKey.create("shared");
    var http = nodes.clients().get(0).store();
    Stream.concat(forms.values().stream(), Stream.of("@long:x", "@pekko:31:e30=:newer.Item"))
        .forEach(text -> http.add("shared", text).toCompletableFuture().join());
    assertThat(read(1, key).getElements()).isEqualTo(forms.keySet());

    update(0, ORSetKey.create("copy"), read(0, key), it -> it);
    assertThat(http.get("copy").toCompletableFuture().join().orElseThrow().value())
        .map(JsonNode::asText)
        .containsExactlyInAnyOrderElementsOf(forms.values());
  }

  @Test
  void whatCannotBeStoredIsRefusedAsAWhole() {
    Key<ORSet<Object>> key = ORSetKey.create("refused");
    ORSet<Object> empty = ORSet.create();
    update(0, key, empty, it -> it.add(node, 1));
    assertRefused(
        attempt(0, key, empty, it -> it.clear().add(node, new Object())), "serialization-bindings");
    assertRefused(attempt(0, key, empty, it -> it.add(node, Duration.ZERO)), "Java serialization");
    assertRefused(attempt(0, key, empty, it -> empty.add(node, 2)), "derive it");
    assertRefused(attempt(0, key, empty, it -> null), "returned null");
    assertRefused(attempt(0, FlagKey.create("refused"), Flag.create(), Flag::switchOn), "orset");
    assertThat(read(1, key).getElements()).containsExactly(1);
  }

  @Test
  void anEarlierValueDoesNotBringBackWhatAnotherNodeRemoved() {
    Key<ORSet<String>> key = ORSetKey.create("emptied");
    update(0, key, ORSet.create(), it -> it.add(node, "eve"));
    ORSet<String> earlier = read(1, key);
    update(1, key, ORSet.create(), it -> it.remove(node, "eve"));
    read(0, key);

    assertRefused(attempt(0, key, ORSet.create(), it -> earlier.add(node, "bob")), "derive it");
    assertRefused(attempt(0, key, earlier, it -> earlier), "derive it");
    update(0, key, ORSet.create(), it -> earlier.remove(node, "eve"));
    assertThat(read(2, key).getElements()).isEmpty();

    Key<ORSet<String>> other = ORSetKey.create("copy-of-emptied");
    update(0, other, ORSet.create(), it -> earlier);
    assertThat(read(0, other)).isEqualTo(earlier);
    tell(0, new Delete<>(key, Replicator.writeLocal(), kits.get(0).system().ignoreRef()));
    update(0, key, earlier, it -> it);
    assertThat(read(0, key)).isEqualTo(earlier);
  }

  @Test
  void registersWinInTheOrderOfTheirCreation() {
    Key<LWWRegister<Integer>> key = LWWRegisterKey.create("created");
    var registers = IntStream.range(0, 20).mapToObj(i -> LWWRegister.create(node, i)).toList();
    for (var register : registers.subList(1, 20)) {
      update(0, key, register, it -> register);
      update(0, key, register, it -> registers.get(0));
      assertThat(read(0, key)).isEqualTo(register);
    }
  }

  @Test
  void anEntryOfAnLwwMapHasTheTimeOfItsPut() {
    Key<LWWMap<String, String>> key = LWWMapKey.create("put");
    LWWMap<String, String> empty = LWWMap.create();
    var older = empty.put(node, "k", "older");
    withoutThirdNode(() -> {
      update(0, key, empty, it -> it.put(node, "k", "newer"));
      update(2, key, empty, it -> older);
    });
    assertThat(read(1, key).getEntries()).isEqualTo(Map.of("k", "newer"));
  }

  @Test
  void aRegisterThatTheFunctionCreatesWinsOverAClockThatIsAhead() throws Exception {
    Key<LWWRegister<String>> key = LWWRegisterKey.create("skewed");
    LWWRegister<String> initial = LWWRegister.create(node, "initial");
    update(0, key, initial, it -> it);
    nodes
        .nodes()
        .get(0)
        .store()
        .update(
            dev.converge.node.store.Key.of(key.id(), StoreType.LWWREGISTER),
            (it, writer) ->
                it.withValue(
                    writer.replica(),
                    new HybridTimestamp(writer.now().millis() + 200, 0),
                    it.value().orElseThrow()),
            Consistency.LOCAL)
        .toCompletableFuture()
        .join();
    update(0, key, initial, it -> LWWRegister.create(node, "next"));
    assertThat(read(0, key).getValue()).isEqualTo("next");
    // The other tests need clocks that agree.
    long ahead = System.currentTimeMillis() + 200;
    Await.until(LIMIT, System::currentTimeMillis, now -> now > ahead);
  }

  @Test
  void mapsReplicateUpToTheirMaximumDepth() {
    Key<ORMap<String, ReplicatedData>> key = ORMapKey.create("deep");
    ORMap<String, ReplicatedData> empty = ORMap.create();
    var deep = empty.put(node, "", LWWMap.create().put(node, "", 1L));
    for (int level = 2; level <= 8; level++) {
      deep = empty.put(node, "", deep);
    }
    assertRefused(attempt(0, key, empty.put(node, "", deep), it -> it), "8 levels");
    assertRefused(
        attempt(0, key, empty, it -> it.put(node, "", PNCounterMap.create())), "nest an ORMap");
    update(0, key, deep, it -> it);
    assertThat(read(1, key)).isEqualTo(deep);
  }

  @Test
  void aDeletedKeyStartsAgainFromItsInitialValue() {
    Key<GSet<String>> key = GSetKey.create("deleted");
    update(0, key, GSet.create(), it -> it.add("old"));
    tell(0, new Delete<>(key, Replicator.writeLocal(), kits.get(0).system().ignoreRef()));
    update(0, key, GSet.<String>create().add("new"), it -> it);
    assertThat(read(0, key).getElements()).containsExactly("new");
  }

  @Test
  void theStoreEndsWithWhatTheFunctionReturned() {
    Key<ORMap<Integer, ORMap<Integer, ReplicatedData>>> key = ORMapKey.create("nested");
    Random random = new Random(1);
    ORMap<Integer, ORMap<Integer, ReplicatedData>> expected = ORMap.create();
    for (int round = 0; round < 150; round++) {
      Function<
              ORMap<Integer, ORMap<Integer, ReplicatedData>>,
              ORMap<Integer, ORMap<Integer, ReplicatedData>>>
          chain = it -> it;
      for (int step = random.nextInt(8); step > 0; step--) {
        int outer = random.nextInt(2);
        int operation = random.nextInt(8);
        int n = random.nextInt(4);
        chain =
            chain.andThen(map ->
                operation == 7
                    ? map.remove(node, outer)
                    : map.update(
                        node, outer, ORMap.create(), inner -> changed(inner, operation, n)));
      }
      update(round % 3, key, ORMap.create(), chain);
      expected = chain.apply(expected);
      assertThat(read((round + 1) % 3, key)).as("round " + round).isEqualTo(expected);
    }
  }

  @SuppressWarnings("unchecked") // each key has one type
  private static ORMap<Integer, ReplicatedData> changed(
      ORMap<Integer, ReplicatedData> map, int operation, int n) {
    return switch (operation) {
      case 0 ->
          map.update(node, 0, PNCounter.create(), it -> ((PNCounter) it).increment(node, n - 1L));
      case 1 -> map.update(node, 1, ORSet.create(), it -> ((ORSet<Integer>) it).add(node, n));
      case 2 -> map.update(node, 1, ORSet.create(), it -> ((ORSet<Integer>) it).remove(node, n));
      case 3 -> map.put(node, 2, LWWRegister.create(node, n));
      case 4 ->
          map.update(
              node,
              3,
              LWWMap.create(),
              it -> ((LWWMap<Integer, Integer>) it).put(node, n % 2, n).remove(node, n));
      case 5 -> map.contains(n) ? map.remove(node, n).put(node, n, map.get(n).get()) : map;
      default -> map.remove(node, n);
    };
  }

  @Test
  void aSubscriptionAndTheDataOutliveARestart() throws Exception {
    Key<LWWRegister<Words>> key = LWWRegisterKey.create("restart");
    LWWRegister<Words> first = LWWRegister.create(node, Words.of("first"));
    LWWRegister<Words> second = first.withValue(node, Words.of("second"));
    TestProbe<SubscribeResponse<LWWRegister<Words>>> probe = kits.get(1).createTestProbe();
    tell(1, new Subscribe<>(key, probe.ref()));
    update(1, key, first, it -> it);
    probe.expectMessage(new Changed<>(key, first));

    nodes.stop(1);
    assertThat(attempt(1, key, first, it -> second)).isEqualTo(new StoreFailure<>(key));
    nodes.startAgain(1).attach(kits.get(1).system());

    LWWRegister<Words> stale = read(1, key);
    assertThat(stale).isEqualTo(first);
    update(1, key, first, it -> second);
    var changed = new Changed<>(key, second);
    Object last = Await.until(LIMIT, probe::receiveMessage, changed::equals);
    assertThat(last).isEqualTo(changed);
    update(1, key, first, it -> stale);
    assertThat(read(1, key)).isEqualTo(second);
  }

  @Test
  void aSystemWithoutANodeRespondsAndKeepsItsSubscriptions() {
    ActorTestKit kit = newKit();
    int at = kits.indexOf(kit);
    Key<Flag> key = FlagKey.create("late");
    TestProbe<SubscribeResponse<Flag>> probe = kit.createTestProbe();
    tell(at, new Subscribe<>(key, probe.ref()));
    assertThat(attempt(at, key, Flag.create(), Flag::switchOn)).isEqualTo(new StoreFailure<>(key));

    nodes.nodes().get(0).attach(kit.system());
    update(at, key, Flag.create(), Flag::switchOn);
    probe.expectMessage(new Changed<>(key, Flag.Enabled()));
  }
}
