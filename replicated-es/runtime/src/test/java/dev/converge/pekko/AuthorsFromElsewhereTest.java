package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.converge.engine.event.OriginId;
import dev.converge.pekko.batch.Batch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that were made somewhere else, before their author knew what became of earlier ones. */
class AuthorsFromElsewhereTest {
  private static final OriginId FIRST = new OriginId("phone-1");
  private static final RunOptions BLIND = RunOptions.DEFAULT.withSeen(SessionToken.EMPTY);

  @TempDir Path folder;
  private TestCluster cluster;

  @BeforeEach
  void begin() {
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  private static EntityRef<Board.Command, Board.Event, Board.State> board(TestCluster.Node node) {
    return node.get(Board.TYPE, "b");
  }

  private static List<?> rivalsOfTheLast(TestCluster.Node node) {
    var events = join(board(node).history(0, 100)).events();
    return events.get(events.size() - 1).concurrentWith();
  }

  private void settle(TestCluster.Node node) {
    await("the release of all events")
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          cluster.settle();
          // A query makes the entity apply the frontier and update its status.
          join(board(node).conflicts());
          return node.entities.status().notSettled() == 0;
        });
  }

  @Test
  void a_command_has_seen_all_events_of_the_earlier_requests_that_it_names_and_no_others() {
    TestCluster.Node node = cluster.start("n1", Board.TYPE);
    join(board(node).run(Board.Command.pin("x", "one", "two", "three"), BLIND.withRequest(FIRST)));
    RunOptions after = RunOptions.DEFAULT.withSeen(SessionToken.EMPTY, List.of(FIRST));
    join(board(node).run(Board.Command.pin("x", "four"), after));
    assertThat(rivalsOfTheLast(node)).isEmpty();
    join(board(node).run(Board.Command.pin("x", "five"), after));
    assertThat(rivalsOfTheLast(node)).as("it had not seen the fourth").hasSize(1);
  }

  @Test
  void a_command_is_not_run_before_the_requests_that_it_was_made_on_top_of_are_here() {
    TestCluster.Node one = cluster.start("n1", Board.TYPE);
    TestCluster.Node two = cluster.start("n2", Board.TYPE);
    join(board(one).run(Board.Command.pin("x", "one"), BLIND.withRequest(FIRST)));
    RunOptions after = RunOptions.DEFAULT.withSeen(SessionToken.EMPTY, List.of(FIRST));
    assertThatThrownBy(() -> join(board(two).run(Board.Command.pin("x", "two"), after)))
        .hasCauseInstanceOf(EarlierRequestMissingException.class)
        .hasMessageContaining("'phone-1'");
    cluster.shipAll();
    join(board(two).run(Board.Command.pin("x", "two"), after));
    assertThat(rivalsOfTheLast(two)).isEmpty();
  }

  @ParameterizedTest(name = "in batches: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("integration")
  void late_writes_with_differing_contexts_do_not_each_fold_the_journal(boolean inBatches) {
    LongAdder rowsRead = new LongAdder();
    cluster.logs = log -> RowCounting.of(log, "entityRows", rowsRead);
    TestCluster.Node node = cluster.start("n1", Board.TYPE);
    int history = 500;
    int writes = 60;
    join(board(node).run(new Board.Command("old", Collections.nCopies(history, "note"))));
    List<SessionToken> contexts = new ArrayList<>();
    for (int i = 0; i < writes + 2; i++) {
      contexts.add(join(board(node).run(Board.Command.pin("d" + i, "first"))).token());
    }

    for (int i = 0; i < writes; i++) {
      cluster.settle();
      join(board(node).conflicts());
      // Every second author has missed the note at its place.
      Board.Command command = Board.Command.pin("d" + (i + i % 2 * 2), "late " + i);
      RunOptions options = RunOptions.DEFAULT.withSeen(contexts.get(i));
      if (inBatches) {
        Batch batch = new Batch();
        batch.add(Board.TYPE, "b", command);
        batch.add(Board.TYPE, "other-" + i, command);
        join(node.entities.run(batch, options));
      } else {
        join(board(node).run(command, options));
      }
    }

    assertThat(rowsRead.sum()).isBetween((long) history, (long) history * writes / 2);
    settle(node);
    var late = join(board(node).history(history + writes + 2, writes)).events();
    assertThat(late).hasSize(writes);
    for (int i = 0; i < writes; i++) {
      assertThat(late.get(i).concurrentWith()).as("write %d", i).hasSize(i % 2);
    }
  }

  @Test
  void a_part_that_needs_dropped_events_does_not_reload_the_other_entities_of_its_batch() {
    LongAdder rowsRead = new LongAdder();
    cluster.logs = log -> RowCounting.of(log, "entityRows", rowsRead);
    TestCluster.Node node = cluster.start("n1", Board.TYPE);
    join(board(node).run(Board.Command.pin("x", "missed")));
    settle(node);
    join(board(node).run(Board.Command.pin("x", "one"), BLIND.withRequest(FIRST)));
    settle(node);
    int history = 200;
    join(
        node.get(Board.TYPE, "a")
            .run(
                new Board.Command("x", Collections.nCopies(history, "note")),
                BLIND.withRequest(FIRST)));

    rowsRead.reset();
    Batch batch = new Batch();
    batch.add(Board.TYPE, "a", Board.Command.pin("x", "two"));
    batch.add(Board.TYPE, "b", Board.Command.pin("x", "two"));
    join(node.entities.run(batch, RunOptions.DEFAULT.withSeen(SessionToken.EMPTY, List.of(FIRST))));

    assertThat(rowsRead.sum()).isPositive().isLessThan(history);
    assertThat(rivalsOfTheLast(node)).hasSize(1);
  }

  @Test
  void a_command_that_comes_after_its_time_leaves_nothing() {
    TestCluster.Node node = cluster.start("n1", Board.TYPE);
    assertThatThrownBy(
            () -> join(board(node).run(Board.Command.pin("x", "late"), BLIND.notAfter(1))))
        .hasCauseInstanceOf(CommandTooLateException.class);
    assertThat(join(board(node).history(0, 10)).total()).isZero();
    long soon = System.currentTimeMillis() + 60_000;
    assertThat(join(board(node).run(Board.Command.pin("x", "y"), BLIND.notAfter(soon))).written())
        .hasSize(1);
  }

  @Test
  void an_answer_says_where_the_write_stands_also_when_it_is_repeated_elsewhere() {
    TestCluster.Node one = cluster.start("n1", Board.TYPE);
    TestCluster.Node two = cluster.start("n2", Board.TYPE);
    RunOptions request = BLIND.withRequest(FIRST);
    SessionToken before = join(board(one).run(Board.Command.pin("x", "zero"))).token();
    var written = join(board(one).run(Board.Command.pin("x", "one"), request));
    join(board(one).run(Board.Command.pin("x", "two")));
    assertThat(written.token().covers(written.place())).isTrue();
    assertThat(before.covers(written.place())).isFalse();
    assertThat(written.time().millis()).isPositive();
    cluster.shipAll();
    assertThat(join(board(two).run(Board.Command.pin("x", "one"), request)).place())
        .isEqualTo(written.place());
  }
}
