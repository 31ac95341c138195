package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.fold.Folded;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.replica.entity.BoardVariant;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes whose authors have missed more events than fit in memory. */
@Tag("integration")
class OldContextsTest {
  private static final int EVENTS = 6_000;
  private static final EntityType<Board.Command, Board.Event, Board.State> TYPE =
      EntityType.<Board.Command, Board.Event, Board.State>of(
              "board", Board.Event.class, id -> new BoardVariant(BoardVariant.Kind.ENDS))
          .withStates(Board.State.class);

  @Test
  void only_the_first_one_reads_the_missed_events_also_at_a_peer_and_after_a_crash(
      @TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, "converge.memory.budget = 4 MiB")) {
      LongAdder rowsRead = new LongAdder();
      cluster.logs = log -> RowCounting.of(log, "entityRows", rowsRead);
      Node node = cluster.start("n1", TYPE);
      Node peer = cluster.start("n2", TYPE);
      List<EntityAnswer<Board.State>> authors = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        authors.add(join(node.get(TYPE, "b").run(Board.Command.pin("a", "early" + i))));
      }
      for (int i = 0; i < EVENTS; i += 500) {
        join(node.get(TYPE, "b").run(new Board.Command("a", Collections.nCopies(500, "t"))));
        settle(cluster, node, peer);
      }

      for (int i = 0; i < authors.size(); i++) {
        if (i == 3) {
          node.close();
          node = cluster.start("n1", TYPE);
        }
        rowsRead.reset();
        var board = node.get(TYPE, "b");
        EntityAnswer<Board.State> author = authors.get(authors.size() - 1 - i);
        Dot dot =
            join(board.run(
                    Board.Command.pin("a", "late"), RunOptions.DEFAULT.withSeen(author.token())))
                .written()
                .get(0);
        settle(cluster, node, peer);
        Folded<Board.Event> outcome =
            join(board.history((int) dot.sequence() - 1, 1)).events().get(0);

        assertThat(outcome.event().context().vector()).isEqualTo(author.version());
        assertThat(outcome.effect().orElseThrow().text())
            .isEqualTo(
                "late"
                    + BoardVariant.saw(author.state())
                    + new Dot(dot.replica(), dot.sequence() - 1));
        if (i > 0) {
          assertThat(rowsRead.sum()).as("rows for write %d", i).isLessThan(EVENTS / 6);
        }
      }
    }
  }

  @Test
  void authors_from_before_the_first_snapshot_do_not_each_read_all_that_it_covers(
      @TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, "converge.memory.budget = 4 MiB")) {
      LongAdder rowsRead = new LongAdder();
      cluster.logs = log -> RowCounting.of(log, "entityRows", rowsRead);
      Node node = cluster.start("n1", TYPE);
      var board = node.get(TYPE, "b");
      List<EntityAnswer<Board.State>> authors = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        authors.add(join(board.run(Board.Command.pin("a", "early" + i))));
      }
      for (int i = 0; i < EVENTS; i += 500) {
        join(board.run(new Board.Command("a", Collections.nCopies(500, "t"))));
      }
      eventually(() -> {
        settle(cluster, node, node);
        assertThat(node.database.checkpoints(TYPE.key("b"))).isNotEmpty();
      });

      for (int i = 0; i < authors.size(); i++) {
        rowsRead.reset();
        RunOptions late = RunOptions.DEFAULT.withSeen(authors.get(i).token());
        Dot dot = join(board.run(Board.Command.pin("a", "late"), late)).written().get(0);
        if (i > 1) {
          assertThat(rowsRead.sum()).as("rows for write %d", i).isLessThan(EVENTS / 6);
        }
        Folded<Board.Event> outcome =
            join(board.history((int) dot.sequence() - 1, 1)).events().get(0);
        assertThat(outcome.effect().orElseThrow().text())
            .startsWith("late" + BoardVariant.saw(authors.get(i).state()));
      }
    }
  }

  private static void settle(TestCluster cluster, Node node, Node peer) {
    cluster.settle();
    eventually(() ->
        assertThat(join(peer.get(TYPE, "b").get())).isEqualTo(join(node.get(TYPE, "b").get())));
  }
}
