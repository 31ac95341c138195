package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.fold.Folded;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.pekko.feed.FeedCursor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers of events that have left memory, and the results that are stored for them. */
@Tag("integration")
class FeedBacklogTest {
  private static final int ENTITIES = 20;
  private static final int ROUNDS = 50;

  private final LongAdder handlerCalls = new LongAdder();

  private static void pinOnAll(Node node, String place) {
    IntStream.range(0, ENTITIES)
        .mapToObj(i -> node.get(Board.TYPE, "b" + i).run(Board.Command.pin(place, node.name)))
        .toList()
        .forEach(TestCluster::join);
  }

  @Test
  void the_feed_has_the_outcomes_of_the_histories_without_a_fold_for_each_event(
      @TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, "converge.memory.budget = 4 MiB")) {
      Node other = cluster.start("n2", Board.TYPE);
      LongAdder rowsRead = new LongAdder();
      cluster.logs = log -> RowCounting.of(log, "entityRows", rowsRead);
      Node node = cluster.start("n1", Board.TYPE);
      for (int round = 0; round < ROUNDS; round++) {
        String place = (round < 20 ? "d" : "r") + round;
        pinOnAll(node, place);
        if (round % 20 == 10) {
          pinOnAll(other, place);
        }
      }
      eventually(() -> {
        cluster.settle();
        IntStream.range(0, ENTITIES).forEach(i -> join(node.get(Board.TYPE, "b" + i).conflicts()));
        assertThat(node.entities.status().notSettled()).isZero();
      });

      rowsRead.reset();
      Map<String, List<Folded<?>>> delivered = new HashMap<>();
      FinalFeed.Page page = new FinalFeed.Page(List.of(), FeedCursor.START, false, false);
      for (int number = 1; !page.atEnd(); number++) {
        page = join(node.entities.feed().page(page.next(), ENTITIES));
        for (FinalFeed.FeedEvent one : page.events()) {
          delivered
              .computeIfAbsent(one.event().id(), id -> new ArrayList<>())
              .add(one.event().outcome());
        }
        if (number == 5) {
          join(node.entities.erase(Board.TYPE, "b0", "test", RunOptions.DEFAULT));
          assertThat(delivered.remove("b0")).isNotEmpty();
        }
      }

      long events = (long) ENTITIES * ROUNDS;
      assertThat(rowsRead.sum()).isBetween(events, 3 * events);
      assertThat(delivered).hasSize(ENTITIES - 1).doesNotContainKey("b0");
      delivered.forEach((id, outcomes) ->
          assertThat(outcomes)
              .containsExactlyElementsOf(join(node.get(Board.TYPE, id).history(0, 100)).events())
              .filteredOn(outcome -> !outcome.concurrentWith().isEmpty())
              .hasSize(2));
    }
  }

  private EntityType<Deploys.Paid, Deploys.Paid, Deploys.Balance> ledger(int factor) {
    return Deploys.ledger(
        "ledger",
        new Deploys.Balance(0),
        (old, cents) -> {
          handlerCalls.increment();
          return new Deploys.Balance(old.cents() + factor * cents);
        });
  }

  /** Reads the whole feed in small pages, checks each state, and returns the handler calls. */
  private long readStates(Node node, int events, int factor) {
    handlerCalls.reset();
    FeedCursor cursor = FeedCursor.START;
    for (int read = 0; read < events; ) {
      var result = join(node.entities.feed().readWithStates(cursor, 5, entity -> true));
      FinalFeed.Page page = result.result().page();
      assertThat(result.states())
          .isNotEmpty()
          .isEqualTo(
              page.events().stream()
                  .map(one -> new Deploys.Balance(factor * one.event().dot().sequence()))
                  .toList());
      read += page.events().size();
      cursor = page.next();
    }
    return handlerCalls.sum();
  }

  /** Begins in the middle of a history of 60 events, where the reader needs a stored state. */
  private void checkStates(Node node, int factor) {
    FinalFeed feed = node.entities.feed();
    FeedCursor middle = join(feed.read(FeedCursor.START, 40, entity -> false)).page().next();
    assertThat(join(feed.readWithStates(middle, 1, entity -> true)).states())
        .containsExactly(new Deploys.Balance(41L * factor));
    readStates(node, 60, factor);
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 400})
  void the_handler_calls_for_an_event_do_not_grow_with_the_history(
      int rounds, @TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, "converge.memory.budget = 4 MiB")) {
      var type = ledger(1);
      Node writer = cluster.start("n1", Entities.Settings.DEFAULT, type);
      for (int round = 0; round < rounds; round++) {
        IntStream.range(0, 5)
            .mapToObj(i -> writer.get(type, "l" + i).run(new Deploys.Paid(1)))
            .toList()
            .forEach(TestCluster::join);
      }
      writer.close();
      Node node = cluster.start("n1", Entities.Settings.DEFAULT, type);
      cluster.settle();
      // After a start, the conflict scan folds each entity that it had not checked.
      eventually(() -> assertThat(node.entities.warnings()).isEmpty());
      int events = 5 * rounds;

      assertThat(readStates(node, events, 1)).isLessThan(7L * events);
      assertThat(readStates(node, events, 1)).isLessThan(2L * events);
      handlerCalls.reset();
      assertThat(join(node.entities.feed().page(FeedCursor.START, events)).events())
          .hasSize(events);
      assertThat(handlerCalls.sum()).isZero();
    }
  }

  @Test
  void results_outlast_a_crash_but_neither_a_repair_nor_a_revision(@TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder)) {
      var type = ledger(1);
      Node node = cluster.start("n1", type);
      Deploys.pay(node, type, 60);
      Deploys.checkpoint(cluster, node, type, 60);
      checkStates(node, 1);

      node.close();
      type = ledger(2);
      node = cluster.start("n1", type);
      cluster.settle();
      handlerCalls.reset();
      assertThat(join(node.get(type, Deploys.ID).history(20, 30)).events()).hasSize(30);
      assertThat(handlerCalls.sum()).isZero();

      join(node.entities.repair(type, Deploys.ID));
      Deploys.checkpoint(cluster, node, type, 60);
      checkStates(node, 2);

      node = Deploys.deploy(cluster, node, ledger(3).revision(2));
      cluster.settle();
      checkStates(node, 3);
    }
  }

  @Test
  void an_entity_without_a_snapshot_follows_changed_code_without_a_revision(@TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder)) {
      for (int factor = 1; factor <= 3; factor++) {
        var type = ledger(factor);
        try (Node node = cluster.start("n1", Entities.Settings.DEFAULT, type)) {
          Deploys.pay(node, type, factor == 1 ? 60 : 0);
          cluster.settle();
          checkStates(node, factor);
        }
      }
    }
  }

  @Test
  void an_event_that_precedes_final_ones_outdates_their_results(@TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder);
        TestCluster outside = new TestCluster(folder)) {
      Node late = outside.start("n2", Board.TYPE);
      join(late.get(Board.TYPE, "b").run(Board.Command.pin("d", "first")));
      Node node = cluster.start("n1", Board.TYPE);
      var board = node.get(Board.TYPE, "b");
      join(board.run(new Board.Command("d", Collections.nCopies(20, "later"))));
      cluster.settle();
      assertThat(join(board.history(1, 1)).events().get(0).effect()).isPresent();

      cluster.ship(late, node);
      cluster.settle();

      assertThat(join(board.history(1, 1)).events().get(0).effect()).isEmpty();
    }
  }
}
