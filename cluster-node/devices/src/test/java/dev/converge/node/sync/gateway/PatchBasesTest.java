package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.IntNode;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.node.sync.gateway.PatchBases.Version;
import org.junit.jupiter.api.Test;

class PatchBasesTest {
  private final PatchBases bases = new PatchBases(250);

  private static Version version(int number) {
    return new Version("text|a", 0, "seen-" + number, null);
  }

  private static EntityState state(int number) {
    return EntityState.shown("text", "a", "seen-" + number, 0, IntNode.valueOf(number));
  }

  @Test
  void theNewestVersionIsKeptHoweverOftenOlderOnesWereUsed() {
    for (int number = 0; number < 20; number++) {
      bases.put(version(number), state(number), 100);
      for (int use = 0; use < 5; use++) {
        assertThat(bases.get(version(number))).isEqualTo(state(number));
      }
    }
    assertThat(bases.get(version(18))).isNotNull();
    assertThat(bases.get(version(17))).isNull();
  }

  @Test
  void aStateBeyondTheCapacityEvictsNothing() {
    bases.put(version(1), state(1), 100);
    bases.put(version(2), state(2), 251);

    assertThat(bases.get(version(1))).isNotNull();
    assertThat(bases.get(version(2))).isNull();
  }
}
