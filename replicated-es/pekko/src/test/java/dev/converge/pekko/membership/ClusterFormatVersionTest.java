package dev.converge.pekko.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.wire.Forms;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterFormatVersionTest {
  private static final ReplicaId A = new ReplicaId("a", 1);
  private static final ReplicaId B = new ReplicaId("b", 1);
  private static final ReplicaId C = new ReplicaId("c", 1);

  private static ClusterFormatVersion withReport(
      ClusterFormatVersion level, ReplicaId from, String forms) {
    String[] numbers = forms.split("-");
    return level.withReport(
        from, new Forms(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1])));
  }

  /** What b and c said, whether this node holds, and what it writes and says in the end. */
  @ParameterizedTest
  @CsvSource({
    "1, never, never, false, 1-2",
    "1, 1-2,   never, false, 1-2",
    "1, 1-2,   1-1,   false, 1-2",
    "1, 1-2,   1-2,   false, 2-2",
    "1, 1-2,   1-2,   true,  1-1",
    "1, 2-2,   never, false, 2-2",
    "1, 2-2,   1-2,   true,  2-2",
    "1, 1-3,   1-3,   false, 2-2",
    "1, 3-3,   3-3,   false, 2-2",
    "2, never, never, false, 2-2",
    "2, 1-1,   1-1,   false, 2-2",
    "2, 1-2,   1-2,   true,  2-2",
  })
  void the_level_is_what_all_members_read_and_never_goes_back(
      int before, String b, String c, boolean isHeld, String after) {
    ClusterFormatVersion level = new ClusterFormatVersion(before, Map.of());
    level = b.equals("never") ? level : withReport(level, B, b);
    level = c.equals("never") ? level : withReport(level, C, c);
    ClusterFormatVersion next = level.among(List.of(A, B, C), A, level.own(isHeld, 2), 2);
    assertThat(next.own(isHeld, 2).toString().replace(" to ", "-")).isEqualTo(after);
    assertThat(ClusterFormatVersion.decode(next.encode())).isEqualTo(next);
  }

  @Test
  void a_version_that_does_not_read_what_is_written_does_not_start() {
    byte[] newer = new ClusterFormatVersion(Forms.NEWEST + 1, Map.of()).encode();
    assertThatThrownBy(() -> ClusterFormatVersion.decode(newer))
        .hasMessageContaining("start the newer release");
  }

  @Test
  void only_members_count_in_their_present_incarnation() {
    ClusterFormatVersion level =
        withReport(withReport(ClusterFormatVersion.FIRST, B, "1-2"), C, "1-1");
    Forms own = level.own(false, 2);
    assertThat(level.among(List.of(A, B, C), A, own, 2).number()).isEqualTo(1);
    assertThat(level.among(List.of(A, B), A, own, 2).number()).as("c was retired").isEqualTo(2);
    assertThat(level.among(List.of(A), A, own, 2).number()).as("alone").isEqualTo(2);
    assertThat(level.among(List.of(), A, own, 2).number()).as("no set yet").isEqualTo(1);
    ReplicaId later = new ReplicaId("b", 2);
    assertThat(withReport(level, later, "1-2").among(List.of(A, B), A, own, 2).number())
        .as("who answers to b is no member")
        .isEqualTo(1);
  }
}
