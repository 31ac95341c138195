package dev.converge.edge.internal.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReassemblyTest {
  private final Reassembly reassembly = new Reassembly(5_000);

  private static Packet message(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return new Packet("converge/a/up", "link", "token", "", "", bytes);
  }

  private List<byte[]> add(List<Packet> packets) {
    return packets.stream().map(reassembly::add).filter(Objects::nonNull).toList();
  }

  @Test
  void messagesOfEverySizeComeWhole() {
    for (int size = 0; size < 1_300; size++) {
      assertThat(add(message(size).split(size, 512))).containsExactly(message(size).payload());
    }
  }

  @Test
  void aGapLosesTheMessageAndLateOrRepeatedFragmentsDoNotSpoilTheNext() {
    List<Packet> old = message(1_000).split(1, 512);
    List<Packet> next = message(1_001).split(2, 512);

    assertThat(
            add(
                List.of(
                    old.get(0),
                    old.get(2),
                    next.get(0),
                    old.get(1),
                    next.get(0),
                    next.get(1),
                    next.get(1),
                    next.get(2),
                    next.get(2))))
        .containsExactly(message(1_001).payload());
  }

  @Test
  void limitsAreToldAtTheFirstFragment() {
    assertThatThrownBy(() -> reassembly.add(message(5_001).split(1, 512).get(0)))
        .hasMessageContaining("at most 5000 bytes");
    assertThatThrownBy(() -> reassembly.add(new Packet("t", "l", "", "", "1 0 2", new byte[3])))
        .hasMessageContaining("beyond the end of its message");
    assertThatThrownBy(() -> message(1).split(1, 100))
        .hasMessageContaining("too small for the topic");
  }
}
