package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.event.OriginId;
import dev.converge.node.ConvergeNode;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Element;
import dev.converge.node.store.Entry;
import dev.converge.node.store.Key;
import dev.converge.node.store.KeyTypeMismatchException;
import dev.converge.node.store.StoreType;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.FinalHooks;
import dev.converge.pekko.FirstStates;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.feed.FeedCursor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Takes a worker's Java API through the region's fixture, under a partition key that another worker
 * hosts. It runs on the jars of a release too, so it may use only what {@link Release#THIRD} has.
 */
final class ApiTour {
  /** This class also runs on the jars of the last release, which lack {@link RunOptions#LOCAL}. */
  private static final RunOptions LOCAL = RunOptions.DEFAULT.withLevel(WriteLevel.local());

  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ConvergeNode node;
  private final Entities entities;
  private final String key;
  private final Served<Object, Object, Object> lots;
  private final Served<Object, Object, Object> carts;
  private final Served<Object, Object, Object> contracts;

  ApiTour(ConvergeNode node, String key) {
    this.node = node;
    this.entities = node.entities();
    this.key = key;
    this.lots = Served.by(node, "lot");
    this.carts = Served.by(node, "cart");
    this.contracts = Served.by(node, "contract");
  }

  /** Returns enough keys of the store to reach both partitions, since it hashes whole names. */
  static List<String> storeKeys(String key) {
    return IntStream.range(0, 6).mapToObj(i -> key.replace('/', '-') + i).toList();
  }

  /** Makes only calls that change nothing. */
  void read() throws Exception {
    readEntities();
    provokeExceptions();
    readIndex();
    readStore();
    readFeed();
  }

  private void readEntities() throws Exception {
    var sold = lots.ref(key + "sold");
    EntityAnswer<Object> answer = get(sold.get());
    assertThat(lots.json(answer.state()).path("price").asInt()).isEqualTo(9);
    assertThat(entities.peek(lots.type(), sold.id())).contains(answer.state());
    assertThat(get(sold.awaitFinal(answer.version(), LIMIT)).isFinal()).isTrue();
    var history = get(sold.history(0, 10)).events();
    assertThat(history)
        .extracting(it -> it.effect().orElseThrow().toString())
        .startsWith("Bid[amount=9]")
        .hasSize(3);
    // This also runs on the last release, where the hash's class has another package.
    Optional<?> hash = get(entities.stateHash(lots.type(), sold.id()));
    assertThat(hash).get().asString().endsWith(" of " + answer.version());
    assertThat(entities.ids(lots.type(), key, key + "due", 2))
        .containsExactly(key + "held", key + "open");
    assertThat(entities.finalTime()).isNotEqualTo(HybridTimestamp.ZERO);
    get(entities.awaitSession(answer.token(), key, LIMIT));

    assertThat(entities.isErased(carts.type(), key + "erased")).isTrue();
    assertThat(entities.erasure(carts.type(), key + "erased").orElseThrow().reason())
        .isEqualTo("asked for");
    assertThat(entities.conflicted()).contains(new EntityKey("contract", key + "open"));
    assertThat(get(contracts.ref(key + "open").conflicts()).get(0).sides()).hasSize(2);
    assertThat(entities.hooks().names()).contains("receipt", "result");
  }

  private void provokeExceptions() {
    var sold = lots.ref(key + "sold");
    assertThatThrownBy(() -> get(sold.run(bid(10))))
        .hasCauseInstanceOf(CommandRefusedException.class)
        .hasMessageContaining("the lot is closed");
    assertThatThrownBy(() -> get(sold.run(bid(-1))))
        .hasCauseInstanceOf(IllegalStateException.class)
        .hasMessageContaining("a negative bid");
    assertThatThrownBy(() -> get(sold.runIf(now -> false, bid(10), LOCAL)))
        .hasCauseInstanceOf(PreconditionFailedException.class);
    assertThatThrownBy(() -> get(carts.ref(key + "erased").get()))
        .cause()
        .isInstanceOfSatisfying(
            EntityErasedException.class,
            e -> assertThat(e.erasure().orElseThrow().reason()).isEqualTo("asked for"));
  }

  private void readIndex() throws Exception {
    IndexQuery query = IndexQuery.by("by-price").from(7).prefixes(List.of(key));
    assertThat(get(node.indexes().count(lots.type(), query)).count()).isEqualTo(2);
    List<IndexPage.Hit> hits =
        get(node.indexes().find(lots.type(), query.descending().withStates())).hits();
    assertThat(hits).extracting(IndexPage.Hit::id).containsExactly(key + "sold", key + "held");
    assertThat(hits.get(1).state()).asString().contains("\"price\":7");
  }

  private void readStore() throws Exception {
    DistributedData store = node.store();
    assertThat(store.keys(key.replace('/', '-'), "", 10))
        .extracting(Entry::key)
        .isEqualTo(storeKeys(key));
    for (String name : storeKeys(key)) {
      assertThat(
              get(store.get(Key.of(name, StoreType.ORSET), Consistency.LOCAL))
                  .orElseThrow()
                  .elements())
          .containsExactly(Element.of(name));
      assertThatThrownBy(() ->
              get(
                  store.update(
                      Key.of(name, StoreType.GCOUNTER), (value, by) -> value, Consistency.LOCAL)))
          .hasCauseInstanceOf(KeyTypeMismatchException.class);
    }
  }

  private void readFeed() throws Exception {
    FinalFeed feed = entities.feed();
    for (FinalFeed each : List.of(feed, feed.partition(Workers.KEYS.indexOf(key)))) {
      FinalFeed.Result all = get(each.read(FeedCursor.START, 1_000, it -> it.id().startsWith(key)));
      assertThat(all.page().events())
          .filteredOn(it -> it.event().id().equals(key + "sold"))
          .hasSize(3);
      assertThat(all.unreadable()).extracting(it -> it.entity().type()).containsExactly("removed");
      assertThat(
              get(each.read(get(each.end()), 10, it -> it.id().equals(key + "sold")))
                  .page()
                  .events())
          .isEmpty();
      assertThat(get(each.heldBackBy())).isEmpty();
      assertThat(get(each.isOnlyElsewhere("removed"))).isFalse();
    }
    FirstStates states =
        get(
            feed.partition(Workers.KEYS.indexOf(key))
                .firstStates(FirstStates.START, 10, "job", it -> true));
    assertThat(states.entries())
        .extracting(it -> it.entity().id())
        .containsExactly(key + "foreign", key + "mine");
  }

  /** Makes the calls that write. */
  void write() throws Exception {
    // Only a waiting reader makes a worker follow the progress of another's feed.
    CompletionStage<Void> moved = entities.feed().partition(Workers.KEYS.indexOf(key)).moved();
    var lot = lots.ref(key + "tour");
    RunOptions once = RunOptions.DEFAULT.withRequest(new OriginId("once"), new byte[] {1});
    assertThat(lots.json(get(lot.run(bid(1), once)).state()).path("price").asInt()).isEqualTo(1);
    RunOptions reused = RunOptions.DEFAULT.withRequest(new OriginId("once"), new byte[] {2});
    assertThatThrownBy(() -> get(lot.run(bid(2), reused)))
        .hasCauseInstanceOf(RequestReusedException.class);
    var raised =
        get(
            lot.runIf(
                now -> lots.json(now.state()).path("price").asInt() == 1, bid(2), LOCAL.by("ada")));
    assertThat(get(lot.awaitFinal(raised.written().get(0), LIMIT)).orElseThrow().effect())
        .contains(bid(2));
    get(moved);
    assertThat(get(entities.repair(lots.type(), lot.id())).isWhole()).isTrue();

    var contract = contracts.ref(key + "open");
    var conflict = get(contract.conflicts()).get(0).escalation().id();
    Choice<Object> instead =
        new Choice.Instead<>(contracts.command("patch", "{'fields':{'by':3}}"));
    Object decided = get(contract.decide(conflict, instead, RunOptions.DEFAULT)).state();
    assertThat(contracts.json(decided).at("/fields/by").asInt()).isEqualTo(3);

    get(carts.ref(key + "tour").run(carts.command("add", "{'item':'tea'}")));
    assertThat(
            get(entities.erase(carts.type(), key + "tour", "toured", RunOptions.DEFAULT)).reason())
        .isEqualTo("toured");
    skipAFailingReaction();
    updateStore();
    if (node.types().stream().anyMatch(it -> it.type().name().equals("seats"))) { // from release 4
      FourthTour.useApi(node, key);
    }
    if (node.types().stream().anyMatch(it -> it.type().name().equals("stock"))) { // from release 6
      SixthTour.useApi(node, key);
    }
  }

  private void skipAFailingReaction() throws Exception {
    EntityKey held = new EntityKey("lot", key + "tour-held");
    get(lots.ref(held.id()).run(bid(1)));
    FinalHooks hooks = entities.hooks().named("receipt");
    Members.await(
        "the reaction fails",
        () ->
            hooks.failures().stream()
                .anyMatch(
                    it -> it.entity().equals(held) && it.error().contains("the receiver is down")));
    assertThat(hooks.waiting()).isPositive();
    assertThat(get(hooks.skipAll(held))).isEqualTo(1);
    assertThat(hooks.retry(held)).isFalse();
  }

  private void updateStore() throws Exception {
    Element added = Element.of("added");
    Set<String> seen = ConcurrentHashMap.newKeySet();
    DistributedData.Subscription changes =
        node.store()
            .subscribePrefix(
                key.replace('/', '-'),
                change ->
                    change
                        .entry()
                        .flatMap(entry -> entry.get(StoreType.ORSET))
                        .filter(set -> set.elements().contains(added))
                        .ifPresent(set -> seen.add(change.key())));
    try (changes) {
      for (String name : storeKeys(key)) {
        var set =
            get(
                node.store()
                    .update(
                        Key.of(name, StoreType.ORSET),
                        (value, by) -> value.add(by.replica(), added),
                        Consistency.LOCAL));
        assertThat(set.elements()).containsExactlyInAnyOrder(Element.of(name), added);
      }
      Members.await("the subscriber has all updates", () -> seen.containsAll(storeKeys(key)));
    }
  }

  private Object bid(int amount) {
    return lots.command("bid", "{'amount':" + amount + "}");
  }

  static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(1, TimeUnit.MINUTES);
  }
}
