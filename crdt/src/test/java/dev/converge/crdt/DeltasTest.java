package dev.converge.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.sequence.RGA;
import dev.converge.crdt.sequence.Text;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class DeltasTest {
  private static final ReplicaId A = ReplicaId.of("a");
  private static final ReplicaId B = ReplicaId.of("b");
  private static final ORSet<String> CART =
      ORSet.<String>empty().withAll(A, List.of("milk", "egg"));

  @Test
  void theDeltaOfAChainHasOnlyItsChanges() {
    ReplicaId phone = A;
    ORSet<String> cart = CART;
    ORSet<String> delta = Deltas.of(cart, it -> it.without("milk").with(phone, "tea"));
    cart = cart.merge(delta);

    assertThat(delta).containsExactly("tea");
    assertThat(delta.causal().context().size()).isEqualTo(2);
    assertThat(cart).containsExactlyInAnyOrder("egg", "tea");
  }

  @Test
  void theDeltaOfANestedChainHasOnlyItsChanges() {
    var carts = ORMap.<String, ORSet<String>>empty(ORSet.type()).withUpdate("k", set -> CART);
    List<UnaryOperator<ORMap<String, ORSet<String>>>> changes =
        List.of(
            map -> map.withUpdate("k", set -> set.with(A, "x").with(A, "y")),
            map -> map.update("k", set -> set.with(A, "x").with(A, "y")),
            map -> {
              ORSet<String> changed = map.get("k").orElseThrow().with(A, "x").with(A, "y");
              return map.withUpdate("k", set -> changed);
            });
    for (var change : changes) {
      assertThat(Deltas.of(carts, change).get("k").orElseThrow())
          .containsExactlyInAnyOrder("x", "y");
    }
  }

  @Test
  void standaloneCollectionsHaveDeltasToo() {
    assertThat(Deltas.of(GSet.of(List.of(1)), set -> set.with(2).withAll(List.of(3))))
        .containsExactlyInAnyOrder(2, 3);

    Text text = Deltas.of(Text.empty(), it -> it.withInserted(A, 0, "he").withInserted(A, 2, "y"));
    Text typed = Deltas.of(text, it -> it.withInserted(A, 3, "!").withDeleted(0, 1));
    assertThat(typed.toString()).doesNotContain("ey");
    assertThat(text.merge(typed)).hasToString("ey!");

    RGA<Integer> list = RGA.<Integer>empty().withAllInserted(A, 0, List.of(1, 2));
    RGA<Integer> edited = Deltas.of(list, it -> it.withInserted(A, 2, 3).withDeleted(0, 1));
    assertThat(edited).doesNotContain(2);
    assertThat(list.merge(edited)).containsExactly(2, 3);
  }

  @Test
  void standaloneCountersAndRegistersChain() {
    assertThat(GCounter.empty().withIncrement(A, 1).withIncrement(B, 2).value()).isEqualTo(3);
    assertThat(Deltas.of(PNCounter.empty(), c -> c.withIncrement(A, 5).withDecrement(A, 2)).value())
        .isEqualTo(3);
    assertThat(
            BoundedCounter.empty()
                .withIncrement(A, 5)
                .withTransfer(A, B, 2)
                .withDecrement(B, 2)
                .value())
        .isEqualTo(3);
    assertThat(
            LWWRegister.empty()
                .withValue(A, new HybridTimestamp(2, 0), "new")
                .withValue(B, new HybridTimestamp(1, 0), "old")
                .value())
        .contains("new");
  }

  @Test
  void anOperationThatDoesNotLeadToTheResultIsLeftOut() {
    assertThat(Deltas.of(CART, it -> it.with(A, "x").size() > 2 ? it.with(A, "y") : it))
        .containsExactly("y");
  }

  @Test
  void changesFromOutsideTheFunctionAreKept() {
    ORSet<String> other = CART.with(B, "x");
    assertThat(CART.merge(Deltas.of(CART, it -> it.merge(other).without("egg"))))
        .containsExactlyInAnyOrder("milk", "x");
    assertThat(CART.merge(Deltas.of(CART, it -> other.without("egg"))))
        .containsExactlyInAnyOrder("milk", "x");
  }

  @Test
  void anOperationOnADeltaSeesTheWholeValue() {
    List<UnaryOperator<ORSet<String>>> chains =
        List.of(
            it -> it.add(A, "x").without("egg").without("milk"),
            it -> it.with(A, "x").remove("milk").remove("egg"),
            it -> it.remove("milk").merge(it.remove("egg")).add(A, "x"),
            it -> ORSet.<String>empty().merge(it.remove("milk")).remove("egg").add(A, "x"));
    for (var chain : chains) {
      assertThat(CART.merge(Deltas.of(CART, chain))).containsExactly("x");
    }
  }

  @Test
  void anOperationOnTheDeltaOfAStandaloneSequenceIsRefused() {
    assertThatIllegalStateException()
        .isThrownBy(() -> Deltas.of(Text.empty(), it -> it.insert(A, 0, "a").insert(A, 0, "b")))
        .withMessageContaining("cannot be chained");
  }

  @Test
  void aLongChainNeedsNoDeepStack() {
    ORSet<String> delta =
        Deltas.of(
            CART,
            set -> {
              for (int i = 0; i < 50_000; i++) {
                set = i < 25_000 ? set.with(A, "e" + i) : set.add(A, "e" + i);
              }
              return set;
            });
    assertThat(delta.size()).isEqualTo(50_000);
  }
}
