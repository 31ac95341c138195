package dev.converge.replica.peer;

import static dev.converge.replica.peer.TestRows.A;
import static dev.converge.replica.peer.TestRows.lsns;
import static dev.converge.replica.peer.TestRows.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.peer.LogSender.Step;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogSenderTest {
  /** Chunks of 2 rows, windows of 6. */
  private static final LinkSettings SETTINGS =
      LinkSettings.DEFAULT.with(
          new LinkSettings.Limits(
              4_096, 1 << 20, 1 << 20, 6, 1 << 20, 1 << 20, 100, 1 << 20, 100, 1 << 20, 2, 8));

  private final RecentRows recent = new RecentRows(1 << 20);
  private final LogSender sender = new LogSender(A, recent, SETTINGS);
  private long last;

  private void commit(int count) {
    rows(A, last + 1, last + count).forEach(recent::add);
    last += count;
  }

  /** All that is to be sent now. */
  private List<Long> pump(long now) {
    List<Long> sent = new ArrayList<>();
    for (Step step = sender.step(now, last); step != null; step = sender.step(now, last)) {
      sent.addAll(lsns(((Step.Send) step).rows()));
    }
    return sent;
  }

  @Test
  void nothing_is_sent_before_the_handshake_nor_after_the_peer_is_lost() {
    commit(3);
    assertThat(sender.step(0, last)).isNull();
    sender.start(1);
    assertThat(pump(0)).containsExactly(2L, 3L);
    sender.stop();
    commit(1);
    assertThat(sender.step(0, last)).isNull();

    assertThat(sender.step(100_000, last)).isNull();
  }

  @Test
  void a_window_is_under_way_and_moves_with_what_is_acknowledged() {
    commit(20);
    sender.start(0);
    assertThat(pump(0)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
    sender.acked(2, 10, LinkLoad.IDLE);
    assertThat(pump(10)).containsExactly(7L, 8L);
    sender.acked(1, 20, LinkLoad.IDLE);
    assertThat(pump(20)).isEmpty();
    sender.acked(8, 30, LinkLoad.IDLE);
    assertThat(pump(30)).hasSize(6);
    commit(10);
    sender.acked(20, 40, LinkLoad.IDLE);
    assertThat(pump(40)).containsExactly(21L, 22L, 23L, 24L, 25L, 26L);
    assertThat(sender.bytes()).isPositive();
  }

  @Test
  void only_rows_that_the_peer_still_lacks_after_a_response_are_sent_again() {
    commit(20);
    sender.start(0);
    assertThat(pump(0)).hasSize(6);
    assertThat(pump(600_000)).isEmpty();

    assertThat(sender.lacks(0, 0, LinkLoad.IDLE)).as("they may be on their way").isZero();
    assertThat(sender.lacks(6, 0, LinkLoad.IDLE)).as("the others will follow").isEqualTo(6);
    assertThat(sender.resends()).isZero();
    assertThat(sender.lacks(2, 0, LinkLoad.IDLE)).isEqualTo(6);
    assertThat(sender.resends()).isEqualTo(1);

    LinkLoad full = new LinkLoad(true, false, false, false, 0, 0);
    assertThat(sender.lacks(2, 29_999, full)).as("the response may still wait").isEqualTo(2);
    assertThat(sender.lacks(2, 30_000, full)).isEqualTo(6);

    sender.stop();
    assertThat(sender.lacks(6, 0, LinkLoad.IDLE)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void the_window_grows_by_what_the_network_holds_but_not_by_what_waits_at_the_peer() {
    commit(1_000);
    sender.start(0);
    List<Integer> windows = new ArrayList<>();
    long now = 0;
    for (long took : new long[] {250, 250, 250, 25_000, 25_000}) {
      List<Long> sent = pump(now);
      windows.add(sent.size());
      now += took;
      sender.acked(
          sent.get(sent.size() - 1), now, new LinkLoad(false, false, false, false, 250, 250));
    }
    assertThat(windows).containsExactly(6, 12, 24, 36, 6);
  }

  @Test
  void the_window_holds_two_seconds_of_a_narrow_link() {
    RecentRows rows = new RecentRows(16 << 20);
    LogSender narrow = new LogSender(A, rows, LinkSettings.DEFAULT);
    for (int lsn = 1; lsn <= 5_000; lsn++) {
      rows.add(TestRows.row(A, lsn, VersionVector.empty(), new byte[1_000]));
    }
    narrow.start(0);
    long now = 0;
    for (int round = 0; round < 8; round++) {
      long upTo = 0;
      for (Step step = narrow.step(now, 5_000); step != null; step = narrow.step(now, 5_000)) {
        List<LogRow> chunk = ((Step.Send) step).rows();
        upTo = chunk.get(chunk.size() - 1).lsn();
      }
      assertThat(narrow.bytes()).isBetween(round < 3 ? 32_000L : 128_000L, 128_000L + 33_000);
      now += narrow.bytes() / 64;
      narrow.acked(upTo, now, new LinkLoad(true, false, false, false, 200, 0));
    }
  }

  @Test
  void what_is_not_in_memory_is_read_once_page_by_page() {
    last = 10;
    rows(A, 9, 10).forEach(recent::add);
    sender.start(4);
    assertThat(sender.step(0, last)).isEqualTo(new Step.Read(4));
    assertThat(sender.step(0, last)).isNull();
    sender.page(4, rows(A, 5, 6), 1);
    assertThat(lsns(((Step.Send) step(1)).rows())).containsExactly(5L, 6L);
    assertThat(step(1)).isEqualTo(new Step.Read(6));
    sender.page(6, rows(A, 7, 8), 2);
    assertThat(pump(2)).containsExactly(7L, 8L, 9L, 10L);
  }

  private Step step(long now) {
    Step step = sender.step(now, last);
    assertThat(step).isNotNull();
    return step == null ? new Step.Read(-1) : step;
  }

  @Test
  void a_page_that_comes_after_a_step_back_is_not_taken_for_another() {
    last = 8;
    sender.start(0);
    step(0);
    sender.page(0, rows(A, 1, 2), 0);
    assertThat(lsns(((Step.Send) step(0)).rows())).containsExactly(1L, 2L);
    assertThat(step(0)).isEqualTo(new Step.Read(2));
    sender.start(0);
    sender.page(2, rows(A, 3, 4), 1_001);
    assertThat(step(1_001)).isEqualTo(new Step.Read(0));
    sender.page(0, rows(A, 1, 2), 1_002);
    assertThat(lsns(((Step.Send) step(1_002)).rows())).containsExactly(1L, 2L);
  }

  @Test
  void a_database_that_cannot_be_read_is_not_asked_again_at_once() {
    last = 3;
    sender.start(0);
    step(0);
    sender.page(0, null, 10);
    assertThat(sender.step(11, last)).isNull();
    assertThat(step(510)).isEqualTo(new Step.Read(0));
  }

  @Test
  void rows_that_are_gone_are_said_to_be_gone_once_until_the_peer_has_them_from_elsewhere() {
    last = 10;
    sender.start(2);
    step(0);
    sender.page(2, rows(A, 6, 7), 1);
    assertThat(step(1)).isEqualTo(new Step.Compacted(2));
    assertThat(sender.step(2, last)).isNull();

    assertThat(sender.step(60_000, last)).isNull();
    sender.acked(5, 60_001, LinkLoad.IDLE);
    assertThat(step(60_001)).isEqualTo(new Step.Read(5));
  }

  @Test
  void a_row_larger_than_the_window_goes_alone() {
    LinkSettings small =
        LinkSettings.DEFAULT.with(
            new LinkSettings.Limits(
                4_096, 100, 1_000, 6, 1 << 20, 1 << 20, 100, 1 << 20, 100, 1 << 20, 10, 8));
    LogSender one = new LogSender(A, recent, small);
    for (int lsn = 1; lsn <= 3; lsn++) {
      recent.add(TestRows.row(A, lsn, VersionVector.empty(), new byte[5_000]));
    }
    one.start(0);
    List<LogRow> first = ((Step.Send) java.util.Objects.requireNonNull(one.step(0, 3))).rows();
    assertThat(lsns(first)).containsExactly(1L);
    assertThat(one.step(0, 3)).isNull();
    one.acked(1, 5, LinkLoad.IDLE);
    assertThat(one.step(5, 3)).isInstanceOf(Step.Send.class);
  }
}
