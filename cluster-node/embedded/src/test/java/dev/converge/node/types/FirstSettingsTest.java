package dev.converge.node.types;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FirstSettingsTest {
  @Test
  void anEmptiedPartitionDoesNotReplaceTheSettledSettingsOfTheOthers() {
    FirstSettings settled = new FirstSettings(true, Map.of("note", 2), Set.of("note"));
    FirstSettings emptied = new FirstSettings(false, Map.of("note", 0, "memo", 1), Set.of());
    FirstSettings both = new FirstSettings(true, Map.of("note", 2, "memo", 1), Set.of("note"));

    assertThat(settled.including(emptied)).isEqualTo(both);
    assertThat(emptied.including(settled)).isEqualTo(both);
    assertThat(emptied.including(emptied)).isEqualTo(emptied);
  }
}
