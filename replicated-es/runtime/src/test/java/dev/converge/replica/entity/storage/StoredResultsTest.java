package dev.converge.replica.entity.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.RepeatedEvent;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.pekko.Board;
import dev.converge.pekko.EntityType;
import dev.converge.replica.entity.command.HistoryNode;
import dev.converge.replica.entity.command.MemoryLog;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.storage.HistoryFold.Position;
import dev.converge.replica.journal.history.ResultRow;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;

/** The history of an entity whose type stores no checkpoints, so that there are no marks. */
class StoredResultsTest {
  static final EntityKind<Board.Command, Board.Event, Board.State> KIND =
      EntityKind.of(
          EntityType.<Board.Command, Board.Event, Board.State>of(
              "board", Board.Event.class, id -> new Board()),
          new Board());

  private final AtomicLong millis = new AtomicLong(1_000);
  private final HistoryNode here = new HistoryNode("n1", millis::incrementAndGet);
  private final HistoryNode there = new HistoryNode("n2", millis::incrementAndGet);
  private final MemoryLog journal = new MemoryLog(here.self);
  private final ReaderStates states = new ReaderStates(() -> 0, 1 << 20);
  private OldEvents old = reader(key -> false);
  private HybridTimestamp finalTime = HybridTimestamp.ZERO;

  private OldEvents reader(Predicate<String> isRepairing) {
    return new OldEvents(journal, isRepairing, states, FoldLimits.DEFAULT, 1_000);
  }

  private EntityStorage<Board.State, Board.Event> storage() {
    return new EntityStorage<>(HistoryNode.KEY, KIND, journal, journal, new OptionalSteps(() -> 0));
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
    return old.page(storage(), from, limit, Long.MAX_VALUE, end).stream()
        .map(PastEvent::outcome)
        .toList();
  }

  private static void write(HistoryNode node, Random random) {
    node.run(
        new Board.Command("k" + random.nextInt(3), List.of("v" + random.nextInt(9))), null, random);
  }

  @Test
  void a_reader_of_consecutive_pages_has_the_journal_folded_once() {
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
    assertThat(journal.rowsRead)
        .as("one fold, and the rows of the later pages")
        .isEqualTo(2 * events - 10);
  }

  @Test
  void readers_at_different_positions_share_one_fold() {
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

    assertThat(journal.rowsRead).isEqualTo(journal.rows.size() + 899);
  }

  @Test
  void the_rows_that_a_reader_has_are_not_read_again() {
    Random random = new Random(1);
    while (here.log.rows.size() < 300) {
      write(here, random);
    }
    here.log.rows.forEach(journal::add);
    List<Folded<Board.Event>> all = page(end(), 0, 300);
    long before = journal.rowsRead;

    for (int i = 0; i < 300; i++) {
      var found =
          old.find(storage(), Set.of(all.get(i).dot()), List.of(journal.rows.get(i)), false, end());
      assertThat(found)
          .map(PastEvent::outcome)
          .map(Folded::event)
          .containsExactly(all.get(i).event());
    }
    assertThat(journal.rowsRead).isEqualTo(before);
  }

  /** Two nodes write beside each other; their rows come here by and by. */
  @Test
  void stored_results_say_what_the_whole_journal_says() {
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
                    .map(one ->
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

  /** Returns the outcome of an event of this node. */
  private Folded<Board.Event> outcome(long sequence) {
    return old.find(storage(), Set.of(new Dot(here.self, sequence)), List.of(), false, end())
        .get(0)
        .outcome();
  }

  private static void pin(HistoryNode node, int notes) {
    for (int i = 0; i < notes; i++) {
      node.run(new Board.Command("d", List.of("note")), null, new Random(1));
    }
  }

  @Test
  void an_outcome_that_can_still_change_does_not_outlast_a_late_event() {
    pin(there, 1);
    pin(here, 9);
    here.log.rows.forEach(journal::add);
    assertThat(outcome(1).effect()).isPresent();

    there.log.rows.forEach(journal::add);

    assertThat(outcome(2).effect()).isEmpty();
  }

  @Test
  void a_final_outcome_outlasts_its_fold_but_not_a_repair() {
    pin(there, 1);
    pin(here, 9);
    here.log.rows.forEach(journal::add);
    finalTime = FoldLimits.END_OF_TIME;
    assertThat(outcome(1).effect()).isPresent();
    assertThat(outcome(2).effect()).isPresent();
    assertThat(journal.rowsRead).isEqualTo(9 + 1);

    there.log.rows.forEach(journal::add);
    old.dataChanged();

    assertThat(outcome(3).effect()).isEmpty();
  }

  @Test
  void a_fold_during_a_repair_stores_nothing() {
    pin(here, 9);
    here.log.rows.forEach(journal::add);
    old = reader(key -> true);

    assertThat(outcome(1).effect()).isPresent();
    assertThat(journal.results).isEmpty();
  }

  @Test
  void results_that_cannot_be_decoded_are_replaced() {
    pin(here, 9);
    here.log.rows.forEach(journal::add);
    Folded<Board.Event> expected = outcome(2);
    journal.results.replaceAll(
        (first, row) -> new ResultRow(first, row.position(), row.stamp(), new byte[] {1, 9}));

    assertThat(List.of(outcome(2), outcome(2))).containsOnly(expected);
    assertThat(journal.rowsRead).isEqualTo(9 + 9 + 1);
  }

  @Test
  void an_event_is_found_with_few_queries_also_if_its_replica_began_late() {
    for (int i = 0; i < 2_000; i++) {
      (i < 1_500 ? there : here)
          .run(new Board.Command("k" + i % 3 + i / 1_500, List.of("v")), null, new Random(2));
    }
    there.log.rows.forEach(journal::add);
    here.log.rows.forEach(journal::add);
    assertThat(page(end(), 0, 2_000)).hasSize(2_000);

    for (int sequence = 1; sequence <= 500; sequence += 7) {
      journal.rowsRead = 0;
      journal.resultsRead = 0;
      assertThat(outcome(sequence).dot().sequence()).isEqualTo(sequence);
      assertThat(journal.rowsRead).isOne();
      assertThat(journal.resultsRead).isLessThanOrEqualTo(10);
    }
  }

  @Test
  void the_first_format_stays_readable() {
    Dot other = new Dot(there.self, 1);
    ReplicatedEvent<Board.Event> event = outcomeOfOnePin().event();
    List<Folded<Board.Event>> outcomes =
        List.of(
            new Folded<>(event, Decision.apply(), List.of(), null, true),
            new Folded<>(
                event, Decision.apply(), List.of(other, new Dot(there.self, 2)), null, true),
            new Folded<>(event, new Decision.Apply<>("a"), List.of(), null, true),
            new Folded<>(event, Decision.discard("d"), List.of(), other, true),
            new Folded<>(event, Decision.replace(event.payload(), "r"), List.of(), null, true),
            new Folded<>(event, Decision.escalateAndHold("e"), List.of(), null, true));
    List<ResultBlock.Item> items = new ArrayList<>();
    for (int i = 1; i <= outcomes.size(); i++) {
      items.add(
          new ResultBlock.Item(
              new Dot(here.self, i),
              2L * i,
              3L * i,
              OutcomeCodec.encode(KIND, outcomes.get(i - 1))));
    }
    ResultBlock block =
        new ResultBlock(
            VersionVector.empty().with(there.self, 2),
            VersionVector.empty().with(there.self, 5),
            true,
            true,
            new byte[] {7},
            40,
            List.of(new RepeatedEvent(new Dot(here.self, 4), other)),
            items);
    String stored =
        "0102026e31000000026e320002050600020600000206090000026e320002020200020604010161000002"
            + "060902016401026e320001000206290324bf65706c61636561646474657874646e6f74656764656369"
            + "646573f665736964657380ff01720000020605040165000001026e310004026e3200010101280107";

    assertThat(HexFormat.of().formatHex(block.toRow(1).content())).isEqualTo(stored);
    ResultBlock read = ResultBlock.decode(HexFormat.of().parseHex(stored));
    assertThat(read.toRow(1).content()).isEqualTo(block.toRow(1).content());
    assertThat(read.items())
        .map(item -> OutcomeCodec.decode(KIND.schema(), event, item.outcome(), true))
        .isEqualTo(outcomes);
  }

  private Folded<Board.Event> outcomeOfOnePin() {
    pin(here, 1);
    here.log.rows.forEach(journal::add);
    return outcome(1);
  }

  /** Carries all that a node has written, or half of it. */
  private int carry(HistoryNode from, int next, Random random) {
    int end = from.log.rows.size();
    int until = random.nextInt(3) == 0 ? next + (end - next) / 2 : end;
    from.log.rows.subList(next, until).forEach(journal::add);
    return until;
  }
}
