package dev.converge.engine.fold;

import static dev.converge.engine.support.Events.event;
import static dev.converge.engine.support.Wallet.change;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.EventFields.Ruling;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.internal.fold.NaiveFold;
import dev.converge.engine.support.Events;
import dev.converge.engine.support.Models.Model;
import dev.converge.engine.support.Note;
import dev.converge.engine.support.RandomHistory;
import dev.converge.engine.support.Wallet;
import dev.converge.engine.testkit.EntityLaws;
import dev.converge.engine.testkit.LawViolation;
import dev.converge.engine.testkit.internal.RandomHistories;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WholeCommandsTest {
  private static final List<Note> SAVE = List.of(change("current", -70), change("savings", 70));
  private static final List<ReplicatedEvent<Note>> FIRST = command("node-1:1", 10, SAVE);
  private static final List<ReplicatedEvent<Note>> SECOND = command("node-2:1", 20, SAVE);

  private static List<ReplicatedEvent<Note>> command(
      String first, long millis, List<Note> notes, String... seen) {
    Dot dot = Dot.parse(first);
    List<String> context = new ArrayList<>(List.of(seen));
    List<ReplicatedEvent<Note>> events = new ArrayList<>();
    for (int i = 0; i < notes.size(); i++) {
      String name = new Dot(dot.replica(), dot.sequence() + i).toString();
      var event = event(name, millis, notes.get(i), context.toArray(String[]::new));
      events.add(RandomHistory.with(event, Events.NEWEST_RULES.inCommand(i, notes.size())));
      context.add(name);
    }
    return events;
  }

  private static List<ReplicatedEvent<Note>> ruling(
      String first, long millis, boolean applies, String... seen) {
    Ruling ruling = new Ruling(SECOND.get(0).dot(), applies);
    return command(first, millis, SAVE, seen).stream()
        .map(it -> RandomHistory.with(it, it.fields().withRuling(ruling)))
        .toList();
  }

  /** Folds commands in many orders of delivery, and compares the results. */
  private static <S> NaiveFold.Result<S, Note> fold(
      Model<S> model, List<List<ReplicatedEvent<Note>>> commands) {
    List<ReplicatedEvent<Note>> events = commands.stream().flatMap(List::stream).toList();
    NaiveFold.Result<S, Note> expected = NaiveFold.fold(model, events);
    for (int seed = 0; seed < 30; seed++) {
      IndexedFold<S, Note> fold = new IndexedFold<>(model);
      RandomHistories.batches(new Random(seed), events).forEach(fold::insert);
      assertThat(
              new NaiveFold.Result<>(
                  fold.state(), fold.history(0, 99).events(), fold.openConflicts()))
          .isEqualTo(expected);
    }
    return expected;
  }

  @Test
  void allEventsOfACommandAreOneConflictWhicheverOfThemFails() {
    for (int failing = 0; failing < 3; failing++) {
      List<Note> notes = new ArrayList<>(List.of(change("savings", 30), change("savings", 40)));
      notes.add(failing, change("current", -70));
      var second = command("node-2:1", 20, notes);
      var result = fold(Wallet.MODEL, List.of(FIRST, second));

      assertThat(result.state()).isEqualTo(new Wallet(30, 70));
      assertThat(result.history().subList(2, 5))
          .extracting(Folded::decision)
          .containsOnly(
              Decision.escalateAndHold("not-applicable: java.lang.IllegalStateException"));
      assertThat(result.conflicts()).singleElement().matches(Escalation::isSetAside);
      assertThat(result.conflicts().get(0).sides())
          .containsExactlyElementsOf(second.stream().map(ReplicatedEvent::dot).toList());
    }
  }

  @Test
  void eventsWithoutTheMarkKeepTheirResults() {
    var stored =
        List.of(event("node-2:1", 20, SAVE.get(0)), event("node-2:2", 21, SAVE.get(1), "node-2:1"));

    assertThat(fold(Wallet.MODEL, List.of(FIRST, stored)).state()).isEqualTo(new Wallet(30, 140));
  }

  @Test
  void noConcurrentEventFallsBetweenThemEvenAtTheSameTime() {
    var result =
        fold(
            Wallet.MODEL,
            List.of(command("node-1:1", 20, SAVE), SECOND, command("node-3:1", 20, SAVE)));

    assertThat(result.state()).isEqualTo(new Wallet(30, 70));
    assertThat(result.conflicts()).hasSize(2);
  }

  @Test
  void aLateEventCanMakeAllOfThemFit() {
    var late = List.of(event("node-3:1", 15, change("current", 40)));

    assertThat(fold(Wallet.MODEL, List.of(FIRST, SECOND, late)).state())
        .isEqualTo(new Wallet(0, 140));
  }

  @Test
  void aResolverDecidesEachEventByItself() {
    Model<Wallet> discardsCredits =
        new Model<>(
            new Wallet(200, 0),
            Wallet.MODEL::apply,
            Resolvers.custom(
                Note::keys,
                it ->
                    it.event().payload().equals(SAVE.get(1))
                        ? Decision.discard("no")
                        : Decision.apply()),
            false);

    assertThat(fold(discardsCredits, List.of(FIRST, SECOND)).state()).isEqualTo(new Wallet(60, 70));
  }

  @Test
  void theFirstRulingAppliesOrDismissesAllOfThem() {
    String[] seen = {"node-1:1", "node-1:2", "node-2:1", "node-2:2", "node-3:1"};
    var refill = List.of(event("node-3:1", 30, change("current", 200)));
    for (boolean first : List.of(true, false)) {
      for (boolean second : List.of(true, false)) {
        var result =
            fold(
                Wallet.MODEL,
                List.of(
                    FIRST,
                    SECOND,
                    refill,
                    ruling("node-1:3", 40, first, seen),
                    ruling("node-2:3", 50, second, seen)));

        assertThat(result.state()).isEqualTo(first ? new Wallet(160, 140) : new Wallet(230, 70));
        assertThat(result.conflicts()).isEmpty();
      }
    }
  }

  @Test
  void aPartlyArrivedCommandHasNoEffectAndStaysInMemory() {
    IndexedFold<Wallet, Note> fold = new IndexedFold<>(Wallet.MODEL);
    fold.insert(FIRST.subList(0, 1));
    fold.eviction().evict(1);

    assertThat(fold.state()).isEqualTo(new Wallet(100, 0));
    assertThat(fold.released()).isZero();

    fold.insert(FIRST.subList(1, 2));
    fold.insert(SECOND);
    fold.markFinal(SECOND.get(1).time());
    fold.release(VersionVector.empty().with(Events.R1, 1), List.of());
    assertThat(fold.released()).as("only its first event is stable").isZero();

    fold.eviction().evict(3);
    var restarted = new IndexedFold<>(Wallet.MODEL, FoldOptions.DEFAULT, fold.checkpoint());
    assertThat(restarted.released()).isEqualTo(4);
    assertThat(restarted.state()).isEqualTo(new Wallet(30, 70));
    assertThat(restarted.sides(SECOND.get(0).dot())).extracting(Judged::event).isEqualTo(SECOND);
    assertThat(restarted.openConflicts()).singleElement().matches(Escalation::isSetAside);
  }

  @Test
  void aHandlerSeesTheTimeGrowWithinACommand() {
    Model<List<HybridTimestamp>> times =
        new Model<>(
            List.of(),
            (seen, note, context) ->
                Stream.concat(seen.stream(), Stream.of(context.time())).toList(),
            Resolvers.none(),
            false);

    assertThat(fold(times, List.of(FIRST)).state())
        .hasSize(2)
        .isSorted()
        .doesNotHaveDuplicates()
        .endsWith(FIRST.get(1).time());
  }

  @Test
  void theMarkKeepsItsBytes() {
    byte[] stored = HexFormat.of().parseHex("00010102");
    EventFields read = EventFields.of(Map.of(10, stored));

    assertThat(EventFields.NONE.inCommand(1, 260)).isEqualTo(read);
    assertThat(List.of(read.eventsBefore(), read.eventsAfter())).containsExactly(1, 258);
    assertThat(read.inCommand(0, 1)).isEqualTo(EventFields.NONE);
    assertThatThrownBy(() -> EventFields.of(Map.of(10, new byte[3])))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void theLawsGenerateCommandsAndCheckAnInvariant() {
    var laws =
        EntityLaws.of(Wallet.MODEL)
            .expectSetAside()
            .histories(200)
            .commands((author, random) -> Wallet.transfer(random, author.state().current() >= 50))
            .invariant("a transfer keeps the total", it -> it.total() == Wallet.TOTAL);
    laws.check();

    assertThatThrownBy(laws.invariant("nothing is saved", it -> it.savings() == 0)::check)
        .isInstanceOf(LawViolation.class)
        .hasMessageContaining("'nothing is saved' does not hold");
  }
}
