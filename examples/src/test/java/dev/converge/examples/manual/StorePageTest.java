package dev.converge.examples.manual;

import static dev.converge.node.store.Consistency.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.Await;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.ConvergeNode;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Element;
import dev.converge.node.store.JsonValue;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples of {@code docs/store.md}. */
@Tag("integration")
class StorePageTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static NodesInJvm cluster;

  private final ConvergeNode node = cluster.nodes().get(0);

  @BeforeAll
  static void start() throws Exception {
    cluster = NodesInJvm.start(2, List.of());
    eventually(() -> cluster.nodes().stream().allMatch(ConvergeNode::isReady));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private static void eventually(Supplier<Boolean> condition) throws InterruptedException {
    boolean holds = Await.until(LIMIT, condition, Boolean::booleanValue);
    assertThat(holds).isTrue();
  }

  @Test
  void theFirstUpdateCreatesAKeyOfEachType() {
    DistributedData data = node.store();
    var visits = Key.of("visits", StoreType.GCOUNTER);
    var votes = Key.of("votes", StoreType.PNCOUNTER);
    var guests = Key.of("guests", StoreType.GSET);
    var online = Key.of("online", StoreType.ORSET);
    var door = Key.of("door", StoreType.LWWREGISTER);
    var ada = Element.of("ada");
    var open = JsonValue.parse("\"open\"");

    join(data.update(visits, (counter, w) -> counter.withIncrement(w.replica(), 3), LOCAL));
    join(data.update(votes, (counter, w) -> counter.withDecrement(w.replica(), 1), LOCAL));
    join(data.update(guests, (set, w) -> set.with(w.replica(), ada), LOCAL));
    join(data.update(online, (set, w) -> set.with(w.replica(), ada), LOCAL));
    join(data.update(door, (register, w) -> register.withValue(w.replica(), w.now(), open), LOCAL));

    assertThat(join(data.get(visits, LOCAL)).orElseThrow().value()).isEqualTo(3);
    assertThat(join(data.get(votes, LOCAL)).orElseThrow().value()).isEqualTo(-1);
    assertThat(join(data.get(guests, LOCAL)).orElseThrow().contains(ada)).isTrue();
    assertThat(join(data.get(online, LOCAL)).orElseThrow().contains(ada)).isTrue();
    assertThat(join(data.get(door, LOCAL)).orElseThrow().value()).contains(open);
  }

  @Test
  void anAdditionSurvivesAConcurrentRemoval() throws InterruptedException {
    DistributedData one = node.store();
    DistributedData two = cluster.nodes().get(1).store();
    var cart = Key.of("cart", StoreType.ORSET);
    var tea = Element.of("tea");
    var milk = Element.of("milk");
    join(one.update(cart, (set, w) -> set.with(w.replica(), tea).with(w.replica(), milk), LOCAL));
    eventually(() -> cartIs(two, Set.of(tea, milk)));

    node.faults().cut(Set.of("node-2"));
    join(one.update(cart, (set, w) -> set.without(tea).without(milk), LOCAL));
    join(two.update(cart, (set, w) -> set.with(w.replica(), tea), LOCAL));
    node.faults().heal();

    eventually(() -> cartIs(one, Set.of(tea)) && cartIs(two, Set.of(tea)));
  }

  private static boolean cartIs(DistributedData data, Set<Element> items) {
    var cart = join(data.get(Key.of("cart", StoreType.ORSET), LOCAL));
    return cart.isPresent() && items.equals(cart.get().elements());
  }
}
