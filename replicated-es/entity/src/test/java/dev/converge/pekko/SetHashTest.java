package dev.converge.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.entity.internal.StoredStates;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SetHashTest {
  public record Loans(
      Set<String> open,
      Map<String, Set<String>> byDepot,
      List<Set<String>> lots,
      SortedSet<String> sorted) {}

  @Test
  void aStateHasTheHashOfItsSnapshotWhicheverClassItsSetsHave() {
    StateCodec<Loans> codec = StateCodec.cbor(Loans.class);
    for (List<String> names : List.of(List.<String>of(), List.of("b", "aa", "c"))) {
      SortedSet<String> tree = new TreeSet<>(names);
      Loans state = new Loans(tree, Map.of("oslo", tree), List.of(tree), tree);
      Loans restored = codec.decode(codec.encode(state));

      assertThat(restored.open()).isNotInstanceOf(SortedSet.class);
      assertThat(StoredStates.canonical(codec, restored))
          .isEqualTo(StoredStates.canonical(codec, state));
    }
  }
}
