package dev.converge.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.converge.crdt.clock.ReplicaId;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ChainCheckTest {
  private static final ReplicaId A = ReplicaId.of("a");
  private static final ORSet<String> SET = ORSet.<String>empty().addAll(A, List.of("n", "s"));
  private static final ORMap<String, Variant> MAP = ORMap.empty(Variant.type());

  @Test
  void aMutatorOnADeltaIsRejectedOnlyWithinACheck() {
    List<Supplier<?>> chains =
        List.of(
            () -> SET.remove("n").remove("s"),
            () -> SET.add(A, "e").remove("s"),
            () -> SET.clear().add(A, "e"),
            () -> SET.remove("n").merge(SET.remove("s")).add(A, "e"),
            () -> CausalPNCounter.empty().increment(A, 5).decrement(A, 2),
            () ->
                MAP.update(
                    "k",
                    it ->
                        it.update(
                            A, CausalPNCounter.type(), c -> c.increment(A, 1).increment(A, 1))));
    for (Supplier<?> chain : chains) {
      assertThatIllegalStateException()
          .isThrownBy(() -> ChainCheck.run(chain))
          .withMessageContaining("cannot be chained");
      assertThat(chain.get()).isNotNull();
    }
  }

  @Test
  void mutatorsOnMergedAndNestedValuesPass() {
    ORSet<String> set = SET;
    ORSet<String> delta = ChainCheck.run(() -> set.remove("n"));
    assertThat(set.merge(delta)).containsExactly("s");
    assertThat(ChainCheck.run(() -> SET.merge(SET.remove("n")).addAll(A, List.of("e", "w"))))
        .containsExactlyInAnyOrder("e", "w");
    assertThat(
            ChainCheck.run(() ->
                    MAP.update(
                        "k", it -> it.update(A, CausalPNCounter.type(), c -> c.increment(A, 1))))
                .size())
        .isOne();
  }
}
