package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.fold.Folded;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.pekko.feed.FeedCursor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backlog that alternates among more entities than there is room for folds of old events. */
@Tag("integration")
class FeedBacklogTest {
  private static final int ENTITIES = 20;
  private static final int ROUNDS = 50;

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
      eventually(
          () -> {
            cluster.settle();
            IntStream.range(0, ENTITIES)
                .forEach(i -> join(node.get(Board.TYPE, "b" + i).conflicts()));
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
      assertThat(rowsRead.sum()).isBetween(events, 10 * events);
      assertThat(delivered).hasSize(ENTITIES - 1).doesNotContainKey("b0");
      delivered.forEach(
          (id, outcomes) ->
              assertThat(outcomes)
                  .containsExactlyElementsOf(
                      join(node.get(Board.TYPE, id).history(0, 100)).events())
                  .filteredOn(outcome -> !outcome.concurrentWith().isEmpty())
                  .hasSize(2));
    }
  }
}
