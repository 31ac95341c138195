package dev.converge.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ConflictCheckQueueTest {
  private final ConflictCheckQueue queue = new ConflictCheckQueue();

  private void add(String name, int count) {
    for (int i = 0; i < count; i++) {
      queue.add(name + i);
    }
  }

  @Test
  void each_is_looked_at_once_in_order_and_never_too_many_at_once() {
    add("e", 150);
    List<String> first = queue.next(1);
    assertThat(first).hasSize(ConflictCheckQueue.AT_ONCE).startsWith("e0", "e1");
    assertThat(queue.next(2)).as("none has ended").isEmpty();
    first.forEach(key -> queue.ended(key, true, 2));
    assertThat(queue.hasTriedAll()).isFalse();
    List<String> others = queue.next(3);
    assertThat(others).hasSize(50).startsWith("e100");
    assertThat(queue.hasTriedAll()).as("they are under way").isFalse();
    others.forEach(key -> queue.ended(key, true, 3));
    assertThat(queue.hasTriedAll()).isTrue();
    assertThat(queue.pending()).isEmpty();
  }

  @Test
  void one_that_gets_a_row_during_its_check_is_checked_again() {
    queue.add("e");
    assertThat(queue.next(1)).containsExactly("e");
    queue.add("e");
    assertThat(queue.next(2)).isEmpty();
    queue.ended("e", true, 2);
    assertThat(queue.next(3)).containsExactly("e");
    queue.ended("e", true, 3);
    assertThat(queue.pending()).isEmpty();
  }

  @Test
  void one_that_fails_comes_again_behind_the_others_after_longer_and_longer_pauses() {
    queue.add("bad");
    long last = 0;
    long pause = 0;
    for (long tick = 1; tick < 5_000; tick++) {
      queue.add("good " + tick);
      List<String> next = queue.next(tick);
      assertThat(next).contains("good " + tick);
      if (next.contains("bad")) {
        assertThat(tick - last).isGreaterThanOrEqualTo(pause).isLessThanOrEqualTo(256);
        pause = tick - last;
        last = tick;
        queue.ended("bad", false, tick);
        queue.add("bad"); // new rows of it do not shorten the pause
      }
      queue.ended("good " + tick, true, tick);
      assertThat(queue.hasTriedAll()).as("what fails holds nothing back").isTrue();
      assertThat(queue.pending()).containsExactly("bad");
    }
    assertThat(pause).isEqualTo(256);
    queue.next(10_000);
    queue.ended("bad", true, 10_000);
    assertThat(queue.pending()).isEmpty();
  }

  @Test
  void those_that_fail_do_not_keep_others_from_their_turn() {
    add("bad", 500);
    for (long tick = 1; tick < 20; tick++) {
      long now = tick;
      queue.next(tick).forEach(key -> queue.ended(key, false, now));
    }
    queue.add("good");
    boolean found = false;
    for (long tick = 20; tick < 26 && !found; tick++) {
      long now = tick;
      List<String> next = queue.next(tick);
      found = next.contains("good");
      next.forEach(key -> queue.ended(key, false, now));
    }
    assertThat(found).isTrue();
  }

  @Test
  void there_is_an_end_to_what_is_remembered() {
    add("e", ConflictCheckQueue.CAPACITY);
    assertThat(queue.hasRoom()).isFalse();
    for (long tick = 1; !queue.hasTriedAll(); tick++) {
      long now = tick;
      queue.next(tick).forEach(key -> queue.ended(key, false, now));
    }
    assertThat(queue.hasRoom()).as("all have failed; the others stay in the logs").isFalse();
  }
}
