package dev.converge.replica.entity.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.ReplicaSet;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Which replica runs the hooks of a log while members are superseded. */
class HookRunnerTest {
  private static final ReplicaId A1 = new ReplicaId("a", 1);
  private static final ReplicaId A2 = new ReplicaId("a", 2);
  private static final ReplicaId B1 = new ReplicaId("b", 1);
  private static final ReplicaId B2 = new ReplicaId("b", 2);
  private static final ReplicaId B3 = new ReplicaId("b", 3);
  private static final ReplicaId C2 = new ReplicaId("c", 2);
  private static final ReplicaSet SET =
      new ReplicaSet(4, new TreeSet<>(List.of(A1, A2, B1, B2, B3, C2)));

  @Test
  void aVoterRunsItsOwnHooksAndThoseOfItsPredecessors() {
    assertThat(List.of(A1, A2, B1, B2, B3, C2))
        .map(origin -> Hooks.runnerOf(origin, SET))
        .containsExactly(A2, A2, B3, B3, B3, C2);
  }

  @Test
  void theSmallestVoterRunsTheHooksOfARetiredReplica() {
    assertThat(Hooks.runnerOf(new ReplicaId("c", 1), SET)).isEqualTo(A2);
  }
}
