package dev.converge.replica.feed.rows;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.feed.rows.FinalRows.FinalRow;
import dev.converge.replica.feed.rows.FinalRows.Page;
import dev.converge.replica.wire.BatchMark;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class WholeBatchesTest {
  private static final ReplicaId ORIGIN = new ReplicaId("a", 1);

  private static FinalRow row(long lsn, long time, BatchMark mark) {
    HybridTimestamp at = HybridTimestamp.ofPacked(time);
    EventFields fields = mark == null ? EventFields.NONE : mark.addedTo(EventFields.NONE);
    CausalContext none = CausalContext.of(VersionVector.empty());
    EventRecord event =
        new EventRecord(new Dot(ORIGIN, 1), at, none, 1, null, fields, new byte[0], new byte[0]);
    LogEntry entry = new LogEntry.Event("t|" + lsn, new byte[0], event);
    FeedPlace place = new FeedPlace(at, ORIGIN, lsn);
    return new FinalRow(
        place,
        new LogRow(ORIGIN, lsn, VersionVector.empty(), entry, lsn),
        new FeedCursor(place, VersionVector.empty()));
  }

  private static Page lastPage(FinalRow... rows) {
    Page page =
        new Page(List.of(rows), rows[rows.length - 1].cursor(), true, false, VersionVector.empty());
    return WholeBatches.completed(FeedCursor.START, page, next -> null)
        .toCompletableFuture()
        .join();
  }

  @Test
  void a_batch_waits_while_the_final_time_lies_inside_it() {
    FinalRow single = row(1, 100, null);
    FinalRow first = row(2, 200, new BatchMark(2, 0, 1));
    FinalRow other = row(4, 200, new BatchMark(0, 0, 1));

    Page early = lastPage(single, first, other);

    assertThat(early.rows()).containsExactly(single);
    assertThat(early.next()).isEqualTo(single.cursor());
    assertThat(lastPage(first, other).next()).isEqualTo(FeedCursor.START);
    assertThat(lastPage(first, other, row(3, 201, new BatchMark(1, 1, 1))).rows()).hasSize(3);
  }

  @Test
  void interleaved_batches_stay_on_one_page() {
    List<String> names = Arrays.asList(null, "x", "y", "x", null, "y", null);
    assertThat(WholeBatches.endBefore(5, names.size(), names::get)).isEqualTo(1);
    assertThat(WholeBatches.endAfter(2, names.size(), names::get)).isEqualTo(6);
  }
}
