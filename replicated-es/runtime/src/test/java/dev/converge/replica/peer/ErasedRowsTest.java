package dev.converge.replica.peer;

import static dev.converge.replica.peer.TestRows.A;
import static dev.converge.replica.peer.TestRows.B;
import static dev.converge.replica.peer.TestRows.row;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.RowHash;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Rows without contents, between peers. */
class ErasedRowsTest {
  @Test
  void a_row_is_the_same_with_and_without_its_contents_and_another_is_another() {
    LogRow row = row(A, 1);
    LogRow erased = Erased.of(row);
    assertThat(RowIntegrity.damage(erased)).isNull();
    assertThat(RowIntegrity.difference(row, erased)).isNull();
    assertThat(RowIntegrity.difference(erased, row)).isNull();
    assertThat(Erased.of(erased)).isSameAs(erased);
    assertThat(RowIntegrity.isSame(row, RowHash.of(erased))).isTrue();
    assertThat(RowIntegrity.isErased(erased)).isTrue();
    assertThat(RowIntegrity.isErased(row)).isFalse();
    LogRow forked = row(A, 1, VersionVector.empty(), "another text");
    assertThat(RowIntegrity.difference(row, forked)).contains("has forked");
    LogRow later = Erased.of(row(A, 2));
    LogRow inItsPlace = new LogRow(A, 1, row.after(), later.entry(), 0);
    assertThat(RowIntegrity.difference(row, inItsPlace)).contains("has forked");
  }

  @Test
  void rows_in_memory_lose_their_contents_when_the_record_comes() {
    RecentRows recent = new RecentRows(1 << 20);
    for (int lsn = 1; lsn <= 20; lsn++) {
      recent.add(row(A, lsn)); // rows 1 and 11 are of note|1
    }
    LogEntry.Event record =
        new LogEntry.Event(
            "note|1",
            EventRecordCodec.encode(
                Erased.record(
                    Dot.of(B, 1),
                    new HybridTimestamp(9_000, 0),
                    CausalContext.empty(),
                    "by order")));
    recent.add(new LogRow(B, 1, VersionVector.empty(), record, 0));
    for (int lsn = 1; lsn <= 20; lsn++) {
      LogRow kept = Objects.requireNonNull(recent.get(A, lsn));
      assertThat(RowIntegrity.isErased(kept)).isEqualTo(lsn % 10 == 1);
      assertThat(RowIntegrity.difference(row(A, lsn), kept)).isNull();
    }
    long counted = 0;
    for (int lsn = 1; lsn <= 20; lsn++) {
      LogRow kept = recent.get(A, lsn);
      counted += kept == null ? 0 : RowSize.of(kept);
    }
    LogRow last = recent.get(B, 1);
    assertThat(recent.bytes()).isEqualTo(counted + (last == null ? 0 : RowSize.of(last)));
  }
}
