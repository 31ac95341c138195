package dev.converge.node.access;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A request waits for the index to have every row that may grant, and for no other row. */
class GrantingRowsTest {
  private static final ReplicaId SELF = ReplicaId.of("node-1");

  private final GrantingRows rows = waiting(3_600_000);

  private static GrantingRows waiting(long millis) {
    return new GrantingRows(Set.of("member"), new GroupNotifier(Runnable::run), millis);
  }

  private static VersionVector at(long lsn) {
    return VersionVector.empty().with(SELF, lsn);
  }

  private void report(long lsn, String key) {
    LogEntry entry = new LogEntry.Event(key, new byte[0]);
    rows.committed(List.of(new LogRow(SELF, lsn, VersionVector.empty(), entry, 0)));
  }

  private CompletableFuture<VersionVector> upTo(long held) {
    return rows.upTo(at(held)).toCompletableFuture();
  }

  @Test
  void aRowThatIsHeldCountsOnlyIfItsReportShowsThatItMayGrant() {
    report(1, "member|ann");
    CompletableFuture<VersionVector> afterJob = upTo(2);
    assertThat(afterJob).isNotDone();
    report(2, "job|1");
    assertThat(afterJob).isCompletedWithValue(at(1));
    assertThat(upTo(2)).isCompletedWithValue(at(1));

    CompletableFuture<VersionVector> afterMember = upTo(3);
    report(3, "member|ann");
    assertThat(afterMember).isCompletedWithValue(at(3));
  }

  @Test
  void aRowThatTheNextReportLacksMayGrant() {
    CompletableFuture<VersionVector> target = upTo(2);
    report(1, "job|1");
    assertThat(target).isCompletedWithValue(at(2));
  }

  @Test
  void aRowThatIsNeverReportedMayGrant() throws Exception {
    assertThat(waiting(1).upTo(at(2)).toCompletableFuture().get(30, SECONDS)).isEqualTo(at(2));
  }

  @Test
  void skippedRowsMayGrant() {
    rows.skipTo(at(5));
    report(6, "job|1");
    assertThat(upTo(6)).isCompletedWithValue(at(5));
    report(8, "job|1");
    assertThat(upTo(8)).isCompletedWithValue(at(8));
  }
}
