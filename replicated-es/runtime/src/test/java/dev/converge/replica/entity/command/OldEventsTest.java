package dev.converge.replica.entity.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.Board;
import dev.converge.replica.journal.history.HistoryMark;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Histories of one node, all of which has left memory. */
class OldEventsTest {
  private final AtomicLong wall = new AtomicLong(1_000);
  private final HistoryNode node = new HistoryNode("n1", wall::get);

  /** No command is one that was sent before. */
  private final Random random =
      new Random() {
        @Override
        public int nextInt(int bound) {
          return bound - 1;
        }
      };

  private VersionVector early = VersionVector.empty();

  @BeforeEach
  void begin() {
    write(null);
    early = node.live.response().token().positions();
    for (int i = 0; i < 30; i++) {
      write(null);
    }
    node.check();
    assertThat(node.log.marks).isNotEmpty();
  }

  private void write(@Nullable VersionVector seen) {
    node.run(new Board.Command("d", List.of("t" + wall.incrementAndGet())), seen, random);
    wall.addAndGet(1_000);
    node.promise();
    node.advance(List.of(node));
    assertThat(node.live.released()).isEqualTo(node.log.rows.size());
  }

  /** Marks that were stored before it came do not have its rivals. */
  @Test
  void an_event_whose_author_had_seen_little_is_shown_with_all_that_it_is_concurrent_with() {
    write(early);
    assertThat(node.old(31, 1).get(0).concurrentWith()).hasSize(30);
    write(null);
    node.check();
  }

  @Test
  void a_page_reads_the_rows_around_it() {
    node.forget();
    node.log.pageRows = 2;
    node.log.rowsRead = 0;
    assertThat(node.old(15, 1)).hasSize(1);
    assertThat(node.log.rowsRead).isPositive().isLessThan(15);
  }

  @Test
  void marks_that_are_damaged_or_gone_are_done_without() {
    node.forget();
    for (HistoryMark mark : List.copyOf(node.log.marks.keySet())) {
      node.log.marks.put(mark, new byte[] {1, 2, 3});
    }
    node.check();
    node.forget();
    node.log.marks.clear();
    node.check();
  }
}
