package dev.converge.replica.entity.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.pekko.Board;
import dev.converge.pekko.Choice;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.entity.BoardVariant;
import dev.converge.replica.entity.memory.FoldLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random histories of one entity on three nodes: commands with old contexts, rows in any order that
 * shipping allows, frontiers, floors, checkpoints, restarts, requests that several nodes take, and
 * a change of the fold's rules half way. Whatever happened, a node shows what the naive fold of all
 * its rows comes to, also of events that have left memory.
 *
 * <p>A failure names its seed; replay it with {@code -Dconverge.seed=N}.
 */
class EntityHistoriesTest {
  private static final int SEEDS =
      Integer.getInteger("converge.cases", Boolean.getBoolean("tests.quick") ? 100 : 500) / 5;
  private static final List<String> PLACES = List.of("a", "d1", "d2", "r1", "e1", "e2");

  private int tailsRead;
  private int checkpointsUsed;
  private int released;
  private int conflicts;
  private int marks;
  private int numbersAlone;
  private int evicted;
  private int omitted;
  private int inexactFolds;

  private ReplicatedEntity<Board.Command, Board.Event, Board.State> entity = new Board();
  private FoldLimits limits = FoldLimits.DEFAULT;
  private boolean hasOutage;

  @Test
  void an_entity_shows_what_the_naive_fold_of_its_rows_comes_to() {
    Long only = Long.getLong("converge.seed");
    for (long seed = only == null ? 0 : only; seed < (only == null ? SEEDS : only + 1); seed++) {
      try {
        history(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + "; replay with -Dconverge.seed=" + seed, e);
      }
    }
    if (only == null && SEEDS >= 100) {
      // Or the test has tested nothing. Of fewer histories, some lack the rarer of these.
      assertThat(tailsRead).isGreaterThan(SEEDS / 20 - 1);
      assertThat(checkpointsUsed).isGreaterThan(SEEDS / 20);
      assertThat(released).isGreaterThan(SEEDS);
      assertThat(conflicts).isGreaterThan(SEEDS / 10);
      assertThat(marks).isGreaterThan(SEEDS);
      assertThat(numbersAlone).isGreaterThan(SEEDS);
    }
  }

  /** Entities keep a few events in memory, and one node is cut off for most of each history. */
  @ParameterizedTest
  @EnumSource(BoardVariant.Kind.class)
  void the_same_holds_when_events_are_evicted_during_an_outage(BoardVariant.Kind kind) {
    Long only = Long.getLong("converge.seed");
    entity = new BoardVariant(kind);
    hasOutage = true;
    int seeds = SEEDS / 2;
    for (long seed = only == null ? 0 : only; seed < (only == null ? seeds : only + 1); seed++) {
      limits =
          new FoldLimits(
              1_500L * (2 + seed % 5), (int) (seed % 3), 1 << 30, 1 + (int) (seed % 4), 4);
      try {
        history(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + "; replay with -Dconverge.seed=" + seed, e);
      }
    }
    if (only == null && seeds >= 50) {
      assertThat(evicted).isGreaterThan(seeds);
      assertThat(tailsRead).isGreaterThan(seeds);

      if (kind != BoardVariant.Kind.COMMUTING) {
        assertThat(omitted).isGreaterThan(seeds);
        assertThat(inexactFolds).isPositive();
      }
    }
  }

  /** Folds start from summaries, and authors' states are folded apart from the entity. */
  @ParameterizedTest
  @EnumSource(BoardVariant.Kind.class)
  void the_same_holds_when_many_writes_have_very_old_contexts(BoardVariant.Kind kind) {
    int foldedApart = 0;
    int seeds = SEEDS / 4;
    for (int seed = 0; seed < seeds; seed++) {
      Random random = new Random(seed);
      AtomicLong wall = new AtomicLong(1_000);
      FoldLimits small =
          new FoldLimits(6_000, seed % 3, 1 << 30, 1 + seed % 4, 4 + 80 * (seed % 2));
      List<HistoryNode> nodes =
          Stream.of("n1", "n2")
              .map(name ->
                  new HistoryNode(name, wall::incrementAndGet, new BoardVariant(kind), small))
              .toList();
      List<VersionVector> tokens = new ArrayList<>();
      for (int step = 0; step < 60; step++) {
        HistoryNode node = nodes.get(random.nextInt(2));
        boolean isLate = step > 25 && random.nextBoolean();
        node.run(
            command(random, step), isLate ? tokens.get(random.nextInt(step - 8)) : null, random);
        tokens.add(node.live.response().token().positions());
        if (step % 4 == 0) {
          node.promise();
          spread(nodes, random);
          node.advance(nodes);
          node.checkpoint();
        } else if (step % 10 == 9) {
          node.restart(random);
          nodes.forEach(HistoryNode::check);
        }
      }
      foldedApart +=
          nodes.stream().anyMatch(node -> node.log.marks.firstKey().events() < -66) ? 1 : 0;
    }
    if (kind != BoardVariant.Kind.LISTING) { // which no summary can serve
      assertThat(foldedApart).isGreaterThanOrEqualTo(seeds / 2);
    }
  }

  /** The author saw four events. The summary omits the third, and marks a gap before the sixth. */
  @Test
  void a_late_write_is_not_retried_forever_on_a_summary_with_a_gap_around_its_context() {
    Random random = new Random(1);
    AtomicLong wall = new AtomicLong(1_000);
    HistoryNode node =
        new HistoryNode("n1", wall::incrementAndGet, entity, new FoldLimits(1, 0, 1 << 30, 1, 4));
    for (String place : List.of("b", "a", "a", "b")) {
      node.run(new Board.Command(place, List.of("seen")), null, random);
    }
    VersionVector seen = node.live.response().token().positions();
    for (String place : List.of("c", "a")) {
      node.run(new Board.Command(place, List.of("missed")), null, random);
    }
    node.run(new Board.Command("d", List.of("stores the summary")), seen, random);

    node.run(new Board.Command("a", List.of("late")), seen, random);

    assertThat(node.inexactFolds).as("attempts that met the gap").isEqualTo(1);
    assertThat(node.live.state().places()).containsEntry("a", "late");
    node.check();
  }

  @Test
  void old_states_count_the_original_of_a_duplicate_as_seen() {
    Random random = new Random(1);
    AtomicLong wall = new AtomicLong(1_000);
    BoardVariant board = new BoardVariant(BoardVariant.Kind.ENDS);
    List<HistoryNode> nodes =
        Stream.of("n1", "n2")
            .map(name -> new HistoryNode(name, wall::incrementAndGet, board, limits))
            .toList();
    for (HistoryNode node : nodes) {
      node.request("twice", new Board.Command("a", List.of("t")), random);
    }
    HistoryNode second = nodes.get(1);
    second.run(new Board.Command("a", Collections.nCopies(30, "u")), null, random);
    spread(nodes, random);
    second.live.memory().evict(32);

    second.check();
  }

  @Test
  void authors_who_never_see_each_other_do_not_keep_an_entity_searching_for_a_checkpoint() {
    for (long seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      AtomicLong wall = new AtomicLong(1_000);
      List<HistoryNode> nodes =
          List.of(
              new HistoryNode("n1", wall::incrementAndGet),
              new HistoryNode("n2", wall::incrementAndGet));
      List<List<OriginId>> authors = List.of(new ArrayList<>(), new ArrayList<>());
      for (int step = 0; step < 24; step++) {
        List<OriginId> own = authors.get(random.nextInt(2));
        OriginId name = new OriginId("r" + step);
        nodes
            .get(random.nextInt(2))
            .blind(name, own, new Board.Command("a", List.of("t" + step)), random);
        own.add(name);
        spread(nodes, random);
        nodes.get(random.nextInt(2)).promise();
        for (HistoryNode node : nodes) {
          nodes.forEach(other -> node.receive(other, random));
          node.advance(nodes);
          node.checkpoint();
        }
      }
      nodes.forEach(HistoryNode::check);
    }
  }

  private void history(long seed) {
    Random random = new Random(seed);
    AtomicLong wall = new AtomicLong(1_000);
    List<HistoryNode> nodes = new ArrayList<>();
    for (String name : List.of("n1", "n2", "n3")) {
      long skew = random.nextInt(50);
      nodes.add(new HistoryNode(name, () -> wall.get() + skew, entity, limits));
    }
    List<VersionVector> tokens = new ArrayList<>();
    for (int step = 0; step < 150; step++) {
      wall.addAndGet(random.nextInt(5));
      HistoryNode node = nodes.get(random.nextInt(3));
      HistoryNode other = nodes.get(random.nextInt(3));
      int what = random.nextInt(20);
      if (what < 6) {
        VersionVector seen =
            tokens.isEmpty() || random.nextBoolean()
                ? null
                : tokens.get(random.nextInt(tokens.size()));
        if (seen == null || node.log.held().covers(seen)) {
          node.run(command(random, step), seen, random);
        }
      } else if (what < 12) {
        boolean isCutOff =
            hasOutage && step > 15 && step < 110 && (node == nodes.get(2) || other == nodes.get(2));
        if (!isCutOff) {
          node.receive(other, random);
        }
      } else if (what == 12) {
        node.promise();
        noteStable(nodes);
      } else if (what == 13) {
        node.advanceRetaining(nodes);
      } else if (what < 16) {
        node.advance(nodes);
      } else if (what == 16) {
        node.checkpoint();
      } else if (what == 17) {
        node.restart(random);
        node.check();
      } else if (what == 18) {
        tokens.add(node.live.response().token().positions());
      } else {
        List<OpenConflict<Board.Event>> open = node.live.conflicts();
        if (!open.isEmpty() && random.nextBoolean()) {
          conflicts++;
          node.decide(open.get(0), new Choice.AsItIs<>(), random);
        }
        if (random.nextInt(4) == 0) {
          raiseFloors(nodes);
        }
      }
      if (step % 7 == 0) {
        evicted += node.live.memory().isTentative() ? 1 : 0;
        omitted += node.live.memory().replica().fold().eviction().omitted().isEmpty() ? 0 : 1;
        node.check();
      }
    }
    for (HistoryNode node : nodes) {
      node.check();
      tailsRead += node.tailsRead;
      inexactFolds += node.inexactFolds;

      checkpointsUsed += node.checkpointsUsed;
      released += (int) node.live.released();
      marks += node.log.marks.size();
    }
    if (seed % 4 == 0 && !entity.commutes()) {
      muchLater(nodes, wall, random, seed % 8 == 0 && !hasOutage);
    }
  }

  /**
   * A device sends its writes; and again everywhere, when all of them are below the floor or just
   * long stable.
   */
  private void muchLater(
      List<HistoryNode> nodes, AtomicLong wall, Random random, boolean isBelowFloor) {
    nodes.forEach(node -> node.writesOfDevice(new Board.Command("a", List.of("once")), random));
    spread(nodes, random);
    if (isBelowFloor) {
      raiseFloors(nodes);
    } else {
      noteStable(nodes);
    }
    wall.addAndGet(1_000);
    for (HistoryNode node : nodes) {
      node.run(new Board.Command("a", List.of("later")), null, random);
      node.promise();
    }
    spread(nodes, random);
    for (HistoryNode node : nodes) {
      nodes.forEach(other -> node.receive(other, random));
      node.advance(nodes);
      node.checkpoint();
      assertThat(node.numbersAlone()).isPositive();
      numbersAlone += (int) node.numbersAlone();
      if (random.nextBoolean()) {
        node.restart(random);
      }
      node.writesOfDevice(new Board.Command("a", List.of("twice")), random);
      assertThat(node.live.state().log()).noneMatch(text -> text.contains("twice"));
      node.check();
    }
  }

  private static void spread(List<HistoryNode> nodes, Random random) {
    while (nodes.stream().map(node -> node.log.held()).distinct().count() > 1) {
      nodes.forEach(node -> nodes.forEach(other -> node.receive(other, random)));
    }
  }

  /** What all have is below the floor of what they write from now on. */
  private static void raiseFloors(List<HistoryNode> nodes) {
    VersionVector floor = stable(nodes).merge(nodes.get(0).floor);
    for (HistoryNode one : nodes) {
      one.floor = floor;
      one.announced.put(floor, ends(nodes));
    }
  }

  private static void noteStable(List<HistoryNode> nodes) {
    nodes.forEach(one -> one.stableBefore.putIfAbsent(stable(nodes), ends(nodes)));
  }

  private static VersionVector ends(List<HistoryNode> nodes) {
    VersionVector ends = VersionVector.empty();
    for (HistoryNode one : nodes) {
      ends = ends.with(one.self, one.log.held().get(one.self));
    }
    return ends;
  }

  private static VersionVector stable(List<HistoryNode> nodes) {
    VersionVector stable = nodes.get(0).log.held();
    for (HistoryNode node : nodes) {
      stable = stable.meet(node.log.held());
    }
    return stable;
  }

  private static Board.Command command(Random random, int step) {
    String place = PLACES.get(random.nextInt(PLACES.size()));
    return new Board.Command(
        place, random.nextInt(5) == 0 ? List.of("t" + step, "u" + step) : List.of("t" + step));
  }
}
