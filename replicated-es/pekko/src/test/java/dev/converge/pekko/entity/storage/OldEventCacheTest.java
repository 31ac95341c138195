package dev.converge.pekko.entity.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.IndexedFold;
import dev.converge.pekko.Board;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.entity.command.HistoryNode;
import dev.converge.pekko.entity.command.MemoryLog;
import dev.converge.pekko.entity.memory.EntityKind;
import dev.converge.pekko.entity.memory.FoldLimits;
import dev.converge.pekko.entity.storage.HistoryFold.Position;
import dev.converge.pekko.entity.storage.HistoryFold.Wanted;
import dev.converge.pekko.memory.MemoryBudget;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;

/** The history of an entity whose type stores no checkpoints, so that there are no marks. */
class OldEventCacheTest {
  static final EntityKind<Board.Command, Board.Event, Board.State> KIND =
      EntityKind.of(
          EntityType.<Board.Command, Board.Event, Board.State>of(
              "board", Board.Event.class, id -> new Board()),
          new Board());

  private final AtomicLong nanos = new AtomicLong();
  private final OldEventCache cache =
      new OldEventCache(nanos::get, FoldLimits.DEFAULT, 100, MemoryBudget.ofHeap());
  private final AtomicLong millis = new AtomicLong(1_000);
  private final HistoryNode here = new HistoryNode("n1", millis::incrementAndGet);
  private final HistoryNode there = new HistoryNode("n2", millis::incrementAndGet);
  private final MemoryLog journal = new MemoryLog(here.self);
  private HybridTimestamp finalTime = HybridTimestamp.ZERO;

  private EntityStorage<Board.State, Board.Event> storage() {
    return new EntityStorage<>(HistoryNode.KEY, KIND, journal, journal);
  }

  /** Returns the end of the journal, as if a live entity had evicted all of it. */
  private Position end() {
    VersionVector dots = VersionVector.empty();
    for (LogRow row : journal.rows) {
      Dot dot = ((LogEntry.Event) row.entry()).record().dot();
      dots = dots.with(dot.replica(), dot.sequence());
    }
    return new Position(journal.rows.size(), dots, finalTime);
  }

  private List<Folded<Board.Event>> page(Position end, int from, int limit) {
    return cache
        .look(storage(), Wanted.page(from, limit), end, replica -> replica.history(from, limit))
        .events();
  }

  private static void write(HistoryNode node, Random random) {
    node.run(
        new Board.Command("k" + random.nextInt(3), List.of("v" + random.nextInt(9))), null, random);
  }

  @Test
  void a_reader_of_consecutive_pages_has_the_journal_read_once() {
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      write(here, random);
    }
    here.log.rows.forEach(journal::add);
    int events = journal.rows.size();

    List<Object> seen = new ArrayList<>();
    for (int from = 0; from < events; from += 10) {
      seen.addAll(page(end(), from, 10));
    }
    assertThat(seen).doesNotHaveDuplicates().hasSize(events);
    assertThat(journal.rowsRead).isEqualTo(events);

    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    cache.forgetIdle();
    assertThat(page(end(), 0, 10)).hasSize(10);
    assertThat(journal.rowsRead).as("nobody had asked for long").isEqualTo(2 * events);
  }

  @Test
  void readers_at_different_positions_each_have_the_journal_read_once() {
    Random random = new Random(1);
    while (here.log.rows.size() < 1_500) {
      write(here, random);
    }
    here.log.rows.forEach(journal::add);
    Position end = end();

    for (int step = 0; step < 300; step++) {
      for (int start : List.of(400, 0, 800)) {
        assertThat(page(end, start + step, 1)).hasSize(1);
      }
    }

    assertThat(journal.rowsRead).isLessThanOrEqualTo(3 * journal.rows.size());
  }

  /** Two nodes write beside each other; their rows come here by and by. */
  @Test
  void a_cached_fold_says_what_the_whole_journal_says() {
    Random random = new Random(1);
    int ofHere = 0;
    int ofThere = 0;
    for (int i = 0; i < 1_000; i++) {
      write(random.nextBoolean() ? here : there, random);
      if (random.nextInt(8) == 0) {
        ofHere = carry(here, ofHere, random);
        ofThere = carry(there, ofThere, random);
        if (ofHere == here.log.rows.size() && ofThere == there.log.rows.size()) {
          finalTime = new HybridTimestamp(millis.get(), HybridTimestamp.MAX_COUNTER);
        }
        IndexedFold<Board.State, Board.Event> all =
            storage().load(storage().nothing(), FoldLimits.NONE).replica().fold();
        all.markFinal(finalTime);
        int from = Math.max(0, all.size() - 1 - random.nextInt(30));
        int limit = 1 + random.nextInt(30);
        assertThat(page(end(), from, limit))
            .as("after %s writes", i)
            .extracting(Folded::event, Folded::decision, Folded::concurrentWith, Folded::isFinal)
            .isEqualTo(
                all.history(from, limit).events().stream()
                    .map(
                        one ->
                            Tuple.tuple(
                                one.event(), one.decision(), one.concurrentWith(), one.isFinal()))
                    .toList());
      }
    }
    assertThat(page(end(), 0, 10_000)).anyMatch(Folded::isFinal);
  }

  @Test
  void an_event_that_arrives_during_a_read_makes_nothing_final_that_it_precedes() {
    write(there, new Random(1));
    write(here, new Random(2));
    here.log.rows.forEach(journal::add);
    Position before = end();
    there.log.rows.forEach(journal::add);
    finalTime = new HybridTimestamp(1_000_000, 0);

    assertThat(page(before, 0, 10)).hasSize(1).noneMatch(Folded::isFinal);
    assertThat(page(end(), 0, 10))
        .allMatch(Folded::isFinal)
        .extracting(one -> one.dot().replica().name())
        .containsExactly("n2", "n1");
  }

  /** Returns the outcome of an event of this node, after the folds have left the cache. */
  private Folded<Board.Event> outcome(long sequence) {
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    cache.forgetIdle();
    Dot dot = new Dot(here.self, sequence);
    return cache.outcomes(storage(), Set.of(dot), end()).get(dot);
  }

  private static void pin(HistoryNode node, int notes) {
    for (int i = 0; i < notes; i++) {
      node.run(new Board.Command("d", List.of("note")), null, new Random(1));
    }
  }

  @Test
  void an_outcome_that_can_still_change_does_not_outlast_its_fold() {
    pin(there, 1);
    pin(here, 2);
    here.log.rows.forEach(journal::add);
    assertThat(outcome(1).effect()).isPresent();

    there.log.rows.forEach(journal::add);

    assertThat(outcome(2).effect()).isEmpty();
  }

  @Test
  void a_final_outcome_outlasts_its_fold_but_not_a_repair() {
    pin(there, 1);
    pin(here, 3);
    here.log.rows.forEach(journal::add);
    finalTime = FoldLimits.END_OF_TIME;
    assertThat(outcome(1).effect()).isPresent();
    assertThat(outcome(2).effect()).isPresent();
    assertThat(journal.rowsRead).isEqualTo(3);

    there.log.rows.forEach(journal::add);
    cache.forget(HistoryNode.KEY);

    assertThat(outcome(3).effect()).isEmpty();
  }

  /** Carries all that a node has written, or half of it. */
  private int carry(HistoryNode from, int next, Random random) {
    int end = from.log.rows.size();
    int until = random.nextInt(3) == 0 ? next + (end - next) / 2 : end;
    from.log.rows.subList(next, until).forEach(journal::add);
    return until;
  }
}
