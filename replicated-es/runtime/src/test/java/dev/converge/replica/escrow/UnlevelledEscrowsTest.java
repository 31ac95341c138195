package dev.converge.replica.escrow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.escrow.UnlevelledEscrows.Due;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UnlevelledEscrowsTest {
  private static final Set<String> BOTH = Set.of("a", "b");
  private static final Set<String> ONE = Set.of("a");
  private static final Due NOTHING = new Due(Set.of(), false);

  private final UnlevelledEscrows escrows = new UnlevelledEscrows(2);

  @BeforeEach
  void theFirstContactNeedsAScan() {
    assertThat(escrows.take(BOTH, BOTH).isAll()).isTrue();
  }

  @Test
  void aReconnectionConcernsOnlyTheEscrowsThatChangedMeanwhile() {
    escrows.levelled("before", BOTH);
    assertThat(escrows.take(ONE, BOTH)).isEqualTo(NOTHING);
    escrows.levelled("meanwhile", ONE);
    assertThat(escrows.take(ONE, BOTH)).isEqualTo(NOTHING);
    assertThat(escrows.take(BOTH, BOTH)).isEqualTo(new Due(Set.of("meanwhile"), false));
    assertThat(escrows.take(BOTH, BOTH)).isEqualTo(NOTHING);
  }

  @Test
  void anOutageBetweenTwoChecksIsNotMissed() {
    escrows.levelled("tea", ONE);
    assertThat(escrows.take(BOTH, BOTH).ids()).containsExactly("tea");
  }

  @Test
  void tooManyEscrowsAreScannedInstead() {
    Set.of("x", "y", "z").forEach(id -> escrows.levelled(id, ONE));
    assertThat(escrows.take(ONE, BOTH).isAll()).isFalse();
    assertThat(escrows.take(BOTH, BOTH).isAll()).isTrue();
  }

  @Test
  void nothingIsKeptForARetiredNode() {
    escrows.take(ONE, ONE);
    escrows.levelled("tea", ONE);
    assertThat(escrows.take(ONE, ONE)).isEqualTo(NOTHING);
  }
}
