package dev.converge.node.http.entity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.entity.internal.builtin.KeyedJson;
import dev.converge.node.entity.CartType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.types.GuardedType;
import dev.converge.pekko.EntityTestKit;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PageBudgetTest {
  @Test
  void concurrentCallersExceedTheBudgetByOneItemAtMost() {
    PageBudget budget = new PageBudget();
    JsonNode third = TextNode.valueOf("x".repeat((int) (PageBudget.MAX_CHARS / 3)));

    IntStream admitted = IntStream.range(0, 100).parallel().filter(i -> budget.admit(third));
    try (ForkJoinPool callers = new ForkJoinPool(4)) {
      assertThat(callers.submit(admitted::count).join()).isEqualTo(3);
    }
    assertThat(budget.isSpent()).isTrue();
  }

  @Test
  void aLargeStateCountsAsItsRenderingButIsNotRenderedAgain() {
    CartType carts = new CartType();
    var cart = EntityTestKit.of(carts.type(), "a").at("a");
    for (int i = 0; i < 300; i++) {
      cart.run(
          carts.command(
              "setQuantity",
              Fields.of("the command", Json.object().put("item", "item" + i).put("quantity", 1))));
    }
    AtomicInteger renderings = new AtomicInteger();
    KeyedJson<?> keyed =
        counted(GuardedType.keyed(GuardedType.of(carts), cart.state(), false), renderings);
    JsonNode whole = carts.state(cart.state());
    PageBudget byMembers = new PageBudget();
    PageBudget byTree = new PageBudget();
    while (byTree.admit(whole)) {
      assertThat(byMembers.admit(keyed)).isTrue();
    }
    assertThat(byMembers.isSpent()).isTrue();
    assertThat(renderings).hasValue(2 * 300);
  }

  private static <V> KeyedJson<V> counted(KeyedJson<V> json, AtomicInteger renderings) {
    return new KeyedJson<>(
        json.shell(),
        json.name(),
        json.members(),
        value -> {
          renderings.incrementAndGet();
          return json.render().apply(value);
        });
  }
}
