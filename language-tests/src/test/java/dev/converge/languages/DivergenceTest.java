package dev.converge.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.Module;
import dev.converge.entity.internal.StoredStates;
import dev.converge.languages.JavaSamples.Amount;
import dev.converge.languages.scala.Plain;
import dev.converge.languages.scala.WithLazy;
import dev.converge.languages.scala.WithMap;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.StateCodec;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import scala.collection.immutable.Map$;
import scala.jdk.javaapi.CollectionConverters;

class DivergenceTest {
  @TestFactory
  Stream<DynamicTest> states_have_the_same_hash_exactly_if_they_hold_the_same() {
    return Samples.all().stream().map(it -> DynamicTest.dynamicTest(it.name(), () -> compare(it)));
  }

  private static <T> void compare(Sample<T> it) {
    StateCodec<T> codec = it.asState().withModules(it.modules().toArray(Module[]::new)).states();
    byte[] hash = StoredStates.canonical(codec, it.value(1));
    assertThat(StoredStates.canonical(codec, it.value(1))).isEqualTo(hash);
    assertThat(StoredStates.canonical(codec, it.add().apply(it.value(1), 3))).isNotEqualTo(hash);
  }

  @Test
  void lazy_values_and_the_order_of_a_set_raise_no_alarm() {
    WithLazy read = new WithLazy(1);
    assertThat(read.text()).isEqualTo("#1");
    assertSameHash(WithLazy.class, read, new WithLazy(1));
    assertSameHash(WithMap.class, tagged("a", "b"), tagged("b", "a"));
  }

  private static WithMap tagged(String... tags) {
    return new WithMap(Map$.MODULE$.empty(), CollectionConverters.asScala(List.of(tags)).toSet());
  }

  private static <T> void assertSameHash(Class<T> type, T one, T other) {
    StateCodec<T> codec = StateCodec.cbor(type);
    assertThat(StoredStates.canonical(codec, one)).isEqualTo(StoredStates.canonical(codec, other));
  }

  private static <T> EntityType<List<Integer>, Integer, T> type(
      Class<T> type, Supplier<T> empty, BiFunction<T, Integer, T> add) {
    return new Sample<>(type, empty, add, Object::toString).asState();
  }

  private static List<EntityType<List<Integer>, Integer, ?>> adding(int factor) {
    return List.of(
        type(Amount.class, Amount::new, (it, n) -> it.plus(factor * n)),
        type(
            Plain.class,
            () -> new Plain(0, "", false),
            (it, n) -> new Plain(factor * n, "", true)));
  }

  @Test
  void a_difference_in_a_field_without_a_getter_raises_the_alarm_and_fails_the_kit() {
    var first = adding(1);
    try (ClusterTestKit cluster =
        ClusterTestKit.builder(2)
            .configure(1, node -> first.forEach(node::host))
            .configure(2, node -> adding(2).forEach(node::host))
            .start()) {
      var entities = cluster.node(1).entities();
      first.forEach(it -> entities.get(it, "a").run(List.of(5)).toCompletableFuture().join());
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> {
            entities.compareNext().toCompletableFuture().join();
            assertThat(entities.status().differing()).hasSize(2);
          });
      assertThatThrownBy(() -> cluster.awaitConverged(Duration.ofSeconds(1)))
          .hasMessageContainingAll("Amount.cents", "Plain.total");
    }
  }
}
