package dev.converge.node.derived;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.derived.PendingChanges.Batch;
import dev.converge.replica.entity.StateReader.Reading;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PendingChangesTest {
  private static final ReplicaId A = new ReplicaId("a", 1);
  private static final Reading<String> STATE = new Reading<>("state", true, 0);

  private final PendingChanges pending = new PendingChanges(Set.of("t"), 2_000);

  private void commit(long lsn, String key) {
    LogEntry event = new LogEntry.Event(key, new byte[0]);
    pending.committed(List.of(new LogRow(A, lsn, VersionVector.empty(), event, lsn)));
  }

  private static boolean hasState(Batch batch, String key) {
    return Objects.requireNonNull(batch.changes().get(key)).reading() != null;
  }

  @Test
  void aStateIsKeptOnlyIfItIncludesTheLastRowAndFits() {
    commit(1, "t|overtaken");
    pending.stored("t|overtaken", STATE, 1, 10);
    commit(2, "t|overtaken");
    pending.stored("t|overtaken", STATE, 1, 10);
    commit(3, "t|current");
    pending.stored("t|current", STATE, 3, 10);
    commit(4, "t|large");
    pending.stored("t|large", STATE, 4, 2_000);
    commit(5, "t|late");
    commit(6, "other|x");

    Batch batch = pending.take();
    pending.stored("t|late", STATE, 5, 10);

    assertThat(batch.changes()).containsOnlyKeys("t|overtaken", "t|current", "t|large", "t|late");
    assertThat(batch.changes().keySet().stream().filter(key -> hasState(batch, key)))
        .containsExactlyInAnyOrder("t|current", "t|late");
    assertThat(batch.from().get(A)).isZero();
    assertThat(batch.to().get(A)).isEqualTo(6);
  }

  @Test
  void rowsThatWereForgottenOrNeverReportedAreLeftToTheLog() {
    for (int i = 1; i <= 12; i++) {
      commit(i, "t|" + i);
    }
    Batch overflowed = pending.take();
    assertThat(overflowed.from().get(A)).isEqualTo(11);
    assertThat(overflowed.changes()).containsOnlyKeys("t|12");

    commit(20, "t|20");
    assertThat(pending.take().from().get(A)).isEqualTo(19);
  }
}
