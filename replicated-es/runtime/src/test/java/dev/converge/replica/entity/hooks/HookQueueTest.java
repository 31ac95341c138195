package dev.converge.replica.entity.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.entity.hooks.RetrySchedule.Retry;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class HookQueueTest {
  private final HookQueue queue = new HookQueue(HookProgress.NONE.withDoneUpTo(10), List.of(), 0);

  private static HybridTimestamp at(long millis) {
    return new HybridTimestamp(millis, 0);
  }

  private static HookQueue.Entry entry(long lsn, String key) {
    return new HookQueue.Entry(lsn, key, Dot.of(ReplicaId.of("n1"), lsn), at(lsn), false);
  }

  private List<Long> begin(long finalTime) {
    return queue.begin(at(finalTime), 10).stream().map(HookQueue.Entry::lsn).toList();
  }

  @Test
  void what_is_final_is_begun_once_and_of_each_entity_one_at_a_time() {
    queue.add(entry(11, "a"));
    queue.add(entry(12, "b"));
    queue.add(entry(13, "a"));
    queue.add(entry(15, "c"));
    assertThat(begin(10)).isEmpty();
    assertThat(begin(13)).containsExactly(11L, 12L);
    assertThat(begin(13)).isEmpty();
    queue.done(11);
    assertThat(begin(13)).containsExactly(13L);
  }

  @Test
  void it_is_done_up_to_the_first_that_is_not() {
    assertThat(queue.mark()).isEqualTo(10);
    queue.pass(11);
    assertThat(queue.mark()).isEqualTo(11);
    queue.add(entry(12, "a"));
    queue.add(entry(13, "b"));
    queue.pass(14);
    queue.done(13);
    assertThat(queue.mark()).isEqualTo(11);
    queue.done(12);
    assertThat(queue.mark()).isEqualTo(14);
  }

  @Test
  void a_call_that_ends_after_an_erasure_neither_repeats_nor_removes_the_next_entry() {
    queue.add(entry(11, "a"));
    queue.add(entry(12, "a"));
    queue.add(entry(13, "b"));
    assertThat(begin(11)).containsExactly(11L);
    queue.forget("a");
    queue.forget("b");
    queue.add(entry(14, "a"));
    assertThat(begin(99)).containsExactly(14L);
    queue.done(11);
    queue.failed(entry(11, "a"), "no", 0, 0);
    assertThat(begin(99)).isEmpty();
    assertThat(queue.progressOf("a").pending()).containsExactly(14L);
    assertThat(queue.waiting()).isEqualTo(1);
  }

  @Test
  void a_row_that_was_looked_at_is_not_added_again() {
    queue.add(entry(11, "a"));
    queue.add(entry(11, "a"));
    queue.add(entry(9, "a"));
    assertThat(queue.waiting()).isEqualTo(1);
  }

  @Test
  void a_failing_entity_waits_longer_each_time_and_the_mark_passes_it() {
    queue.add(entry(11, "a"));
    queue.add(entry(12, "a"));
    queue.add(entry(13, "b"));
    begin(99);
    queue.failed(entry(11, "a"), "no", 0, 0);
    queue.done(13);
    assertThat(begin(99)).isEmpty();
    assertThat(queue.mark()).isEqualTo(13);
    assertThat(queue.progress(1).doneUpTo()).isEqualTo(10);
    long now = 0;
    for (int attempt = 0; attempt < 70; attempt++) {
      now += 1_000_000_000L << Math.min(6, attempt);
      assertThat(queue.failing().begin(now - 1, 8)).isEmpty();
      Retry retry = queue.failing().begin(now, 8).get(0);
      queue.failing().failed(retry, entry(11, "a"), "no", now);
    }
  }

  @Test
  void memory_is_bounded_however_many_events_and_entities_fail() {
    long lsn = 11;
    queue.add(entry(lsn, "a"));
    queue.failed(entry(lsn, "a"), "no", 0, 0);
    while (lsn < 1_000_000) {
      queue.add(entry(++lsn, "a"));
    }
    assertThat(queue.progress(1).pending()).isEmpty();
    assertThat(queue.waiting()).isEqualTo(lsn - 10);
    while (queue.hasRoom()) {
      HookQueue.Entry next = entry(++lsn, "e" + lsn);
      queue.add(next);
      queue.failed(next, "no", 0, 0);
    }
    assertThat(queue.failing().size()).isEqualTo(HookQueue.MAX_FAILING);
  }

  @Test
  void a_call_that_fails_after_its_event_was_skipped_does_not_bring_it_back() {
    queue.add(entry(11, "a"));
    queue.add(entry(12, "a"));
    queue.failed(entry(11, "a"), "no", 0, 0);
    Retry running = queue.failing().begin(Long.MAX_VALUE, 8).get(0);
    assertThat(queue.failing().skip("a", 0)).isEqualTo(1);
    assertThat(queue.failing().begin(0, 8)).as("one call at a time").isEmpty();
    queue.failing().failed(running, entry(11, "a"), "no", 0);
    assertThat(queue.failing().begin(0, 8)).extracting(Retry::after).containsExactly(11L);
  }

  @Test
  void through_failures_and_restarts_each_event_is_done_once_and_in_the_order_of_its_entity() {
    for (long seed = 0; seed < 200; seed++) {
      History history = new History(seed);
      history.play(progress -> progress);
      assertThat(history.done)
          .as("seed %d", seed)
          .containsExactlyInAnyOrderElementsOf(history.log.keySet());
      for (int key = 0; key < 3; key++) {
        int of = key;
        assertThat(history.done.stream().filter(lsn -> lsn % 3 == of))
            .as("seed %d", seed)
            .isSorted();
      }
    }
  }

  @Test
  void a_successor_that_gets_shortened_progress_or_only_the_mark_loses_no_event() {
    for (long seed = 0; seed < 200; seed++) {
      History history = new History(seed);
      history.play(progress ->
          history.random.nextBoolean()
              ? progress.limitedTo(1)
              : HookProgress.NONE.withDoneUpTo(progress.doneUpTo()));
      assertThat(history.done).as("seed %d", seed).containsAll(history.log.keySet());
    }
  }

  /** A log of 100 rows whose calls end in random order and fail at random. */
  private static final class History {
    final Random random;
    final TreeMap<Long, HookQueue.Entry> log = new TreeMap<>();
    final List<Long> done = new ArrayList<>();
    private final List<Runnable> running = new ArrayList<>();
    private HookQueue queue = new HookQueue(HookProgress.NONE, List.of(), 0);
    private long now;

    History(long seed) {
      random = new Random(seed);
      for (long lsn = 1; lsn <= 100; lsn++) {
        if (random.nextBoolean()) {
          log.put(lsn, entry(lsn, "e" + lsn % 3));
        }
      }
    }

    void play(UnaryOperator<HookProgress> restart) {
      while (queue.scanned() < 100 || queue.waiting() > 0) {
        now += 1_000_000_000L;
        long next = Math.min(100, queue.scanned() + 1);
        if (log.containsKey(next)) {
          queue.add(log.get(next));
        }
        queue.pass(next);
        queue.begin(at(next), 2).forEach(entry -> running.add(() -> end(entry)));
        queue.failing().begin(now, 1).forEach(retry -> running.add(() -> end(retry)));
        if (!running.isEmpty() && random.nextBoolean()) {
          running.remove(random.nextInt(running.size())).run();
        }
        HookProgress progress = queue.progress(0);
        assertThat(done).containsAll(log.headMap(progress.doneUpTo(), true).keySet());
        if (random.nextInt(30) == 0) {
          HookProgress stored = restart.apply(progress);
          running.clear();
          queue = new HookQueue(stored, stored.pending().stream().map(log::get).toList(), now);
        }
      }
    }

    private void end(HookQueue.Entry entry) {
      if (random.nextInt(4) == 0) {
        queue.failed(entry, "no", now, 0);
      } else {
        queue.done(entry.lsn());
        done.add(entry.lsn());
      }
    }

    private void end(Retry retry) {
      HookQueue.Entry first =
          log.subMap(retry.after(), false, retry.last(), true).values().stream()
              .filter(entry -> entry.key().equals(retry.key()))
              .findFirst()
              .orElseThrow();
      if (random.nextInt(4) == 0) {
        queue.failing().failed(retry, first, "no", now);
      } else {
        queue.failing().done(retry, first.lsn(), 0, now);
        done.add(first.lsn());
      }
    }
  }
}
