package dev.converge.node.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EventCodec;
import java.math.BigInteger;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CartTest {
  private final Rig<CartEvent, CartEvent, Cart.State> a = rig("a");
  private final Rig<CartEvent, CartEvent, Cart.State> b = rig("b");

  private static Rig<CartEvent, CartEvent, Cart.State> rig(String name) {
    return new Rig<>(name, new Cart(), EventCodec.cbor(CartEvent.class));
  }

  private static CartEvent add(String item, long quantity) {
    return new CartEvent.Added(item, BigInteger.valueOf(quantity));
  }

  private static CartEvent remove(String item) {
    return new CartEvent.Removed(item);
  }

  private static CartEvent set(String item, long quantity) {
    return new CartEvent.QuantitySet(item, BigInteger.valueOf(quantity));
  }

  private void meetAndExpect(Map<String, Integer> quantities) {
    Rig.meet(a, b);
    assertThat(a.state()).isEqualTo(b.state());
    assertThat(a.decisions()).isEqualTo(b.decisions());
    assertThat(a.state().quantities().toString()).isEqualTo(new TreeMap<>(quantities).toString());
  }

  @Test
  void beyond_the_horizon_a_removal_names_what_its_author_saw_and_nothing_else_overwrites() {
    a.run(1, add("tea", 2));
    Set<Dot> seen = Set.copyOf(new Cart().namedEvents(a.state()));
    a.run(2, add("tea", 5));
    Cart cart = new Cart();
    CartEvent part = new CartEvent.PartRemoved("tea", seen.stream().map(Dot::toString).toList());

    assertThat(cart.onStaleCommand(a.state(), remove("tea"), seen::contains))
        .hasValue(Effect.persist(part));
    assertThat(cart.onStaleCommand(a.state(), remove("tea"), dot -> false)).hasValue(Effect.none());
    assertThat(cart.onStaleCommand(a.state(), set("tea", 1), dot -> true))
        .hasValue(Effect.persist(set("tea", 1)));
    assertThat(cart.onStaleCommand(a.state(), set("tea", 1), seen::contains)).isEmpty();
    assertThat(cart.onStaleCommand(a.state(), new CartEvent.CheckedOut(), dot -> true)).isEmpty();
    a.run(3, part);
    meetAndExpect(Map.of("tea", 5));
  }

  @Test
  void a_partial_removal_has_stable_bytes_and_a_version_that_older_nodes_park() {
    EventCodec<CartEvent> codec = new CartType().type().events();
    CartEvent part = new CartEvent.PartRemoved("tea", List.of("a:1"));
    byte[] stored =
        HexFormat.of()
            .parseHex(
                "bf656576656e746b7061727452656d6f766564646974656d63746561696164646974696f6e738163613a31ff");
    assertThat(codec.encode(part)).isEqualTo(stored);
    assertThat(codec.decode(stored)).isEqualTo(part);
    assertThat(codec.versionOf(part)).isEqualTo(2);
    assertThat(codec.versionOf(remove("tea"))).isEqualTo(1);
  }

  @Test
  void concurrent_additions_of_one_item_add_up() {
    a.run(1, add("tea", 2));
    b.run(1, add("tea", 3));
    meetAndExpect(Map.of("tea", 5));
  }

  @Test
  void what_was_taken_out_after_a_request_that_two_nodes_took_stays_out() {
    a.run(1, add("tea", 2), "phone:1", a.context());
    b.run(2, add("tea", 2), "phone:1", b.context());
    b.run(3, remove("tea"), "phone:2", b.context());
    meetAndExpect(Map.of());
  }

  @Test
  void what_is_not_in_a_full_cart_can_be_removed_as_from_any_other() {
    TreeMap<String, Map<Dot, Cart.Contribution>> full = new TreeMap<>();
    for (int i = 0; i < Cart.MAX_ITEMS; i++) {
      full.put("item-" + i, Map.of());
    }
    Cart.State state = new Cart.State(full, Collections.emptySortedSet());
    assertThat(new Cart().onCommand(state, remove("tea"))).isEqualTo(Effect.none());
  }

  @Test
  void a_checkout_is_of_what_its_author_saw() {
    a.run(1, add("tea", 2));
    CausalContext seen = a.context();
    a.run(2, add("milk", 1));
    a.run(3, new CartEvent.CheckedOut(Collections.emptySortedMap()), null, seen);
    assertThat(a.conflicts()).hasSize(1);
    a.choose(4, "a:3");
    assertThat(a.state().quantities()).isEqualTo(Map.of("tea", BigInteger.TWO));
  }

  @Test
  void a_removal_takes_away_what_it_has_seen_and_a_concurrent_addition_survives_in_either_order() {
    for (long removalAt : new long[] {10, 30}) {
      Rig<CartEvent, CartEvent, Cart.State> x = rig("x");
      Rig<CartEvent, CartEvent, Cart.State> y = rig("y");
      x.run(1, add("tea", 2));
      y.pull(x);
      x.run(removalAt, remove("tea"));
      y.run(20, add("tea", 7));
      Rig.meet(x, y);
      assertThat(x.state()).isEqualTo(y.state());
      assertThat(x.state().quantities()).isEqualTo(Map.of("tea", BigInteger.valueOf(7)));
    }
  }

  @Test
  void removing_what_is_not_there_is_accepted_and_has_no_effect() {
    assertThat(a.run(1, remove("tea"))).isTrue();
    assertThat(a.run(2, set("tea", 0))).isTrue();
    assertThat(a.decisions()).isEmpty();
  }

  @Test
  void of_concurrent_set_quantities_the_last_writers_stands() {
    a.run(1, add("tea", 1));
    b.pull(a);
    a.run(10, set("tea", 5));
    b.run(20, set("tea", 9));
    meetAndExpect(Map.of("tea", 9));
  }

  @Test
  void a_set_quantity_of_zero_removes_and_a_concurrent_addition_stays() {
    a.run(1, add("tea", 1));
    b.pull(a);
    a.run(10, set("tea", 0));
    b.run(5, add("tea", 4));
    meetAndExpect(Map.of("tea", 4));
  }

  @Test
  void after_a_checkout_every_command_is_refused() {
    a.run(1, add("tea", 1));
    a.run(2, new CartEvent.CheckedOut());
    assertThat(a.run(3, add("tea", 1))).isFalse();
    assertThat(a.run(3, new CartEvent.CheckedOut())).isFalse();
  }

  @Test
  void an_addition_concurrent_with_the_checkout_is_kept_and_escalated_in_either_order() {
    for (long checkoutAt : new long[] {10, 30}) {
      Rig<CartEvent, CartEvent, Cart.State> x = rig("x");
      Rig<CartEvent, CartEvent, Cart.State> y = rig("y");
      x.run(1, add("tea", 1));
      y.pull(x);
      x.run(checkoutAt, new CartEvent.CheckedOut());
      y.run(20, add("milk", 2));
      Rig.meet(x, y);
      assertThat(x.state()).isEqualTo(y.state());
      assertThat(x.decisions()).isEqualTo(y.decisions());
      assertThat(x.state().checkedOut()).isTrue();
      assertThat(x.state().quantities()).containsKeys("tea", "milk");
      assertThat(x.decisions().get(2)).startsWith("Escalate");
    }
  }

  @Test
  void random_use_at_two_nodes_always_ends_alike() {
    long seed = Long.getLong("converge.seed", 99L);
    for (int round = 0; round < 300; round++) {
      Random random = new Random(seed + round);
      Rig<CartEvent, CartEvent, Cart.State> x = rig("x");
      Rig<CartEvent, CartEvent, Cart.State> y = rig("y");
      for (int i = 0; i < 25; i++) {
        Rig<CartEvent, CartEvent, Cart.State> at = random.nextBoolean() ? x : y;
        String item = random.nextBoolean() ? "tea" : "milk";
        switch (random.nextInt(12)) {
          case 0, 1, 2, 3 -> at.run(random.nextInt(50), add(item, 1 + random.nextInt(3)));
          case 4, 5 -> at.run(random.nextInt(50), remove(item));
          case 6, 7 -> at.run(random.nextInt(50), set(item, random.nextInt(3)));
          case 8 -> {
            if (i > 20) {
              at.run(random.nextInt(50), new CartEvent.CheckedOut());
            }
          }
          default -> at.pull(at == x ? y : x);
        }
      }
      Rig.meet(x, y);
      assertThat(x.state()).as("seed %d", seed + round).isEqualTo(y.state());
      assertThat(x.decisions()).as("seed %d", seed + round).isEqualTo(y.decisions());
    }
  }
}
