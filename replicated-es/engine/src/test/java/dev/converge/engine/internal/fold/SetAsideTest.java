package dev.converge.engine.internal.fold;

import static dev.converge.engine.support.Events.event;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.EventFields.Ruling;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Judged;
import dev.converge.engine.support.Events;
import dev.converge.engine.support.Models;
import dev.converge.engine.support.Models.Model;
import dev.converge.engine.support.Note;
import dev.converge.engine.testkit.EntityLaws;
import dev.converge.engine.testkit.LawViolation;
import dev.converge.engine.testkit.ReplicatedEntityTestKit;
import dev.converge.engine.testkit.internal.RandomHistories;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SetAsideTest {
  private static final Model<Long> ACCOUNT =
      account(() -> new IllegalStateException("overdrawn"), Resolvers.none());

  private static final ReplicatedEvent<Note> DEPOSIT = event("node-1:1", 10, amount(100));
  private static final ReplicatedEvent<Note> FIRST = event("node-1:2", 20, amount(-70), "node-1:1");
  private static final ReplicatedEvent<Note> SECOND =
      event("node-2:1", 30, amount(-60), "node-1:1");
  private static final String[] ALL = {"node-1:1", "node-1:2", "node-2:1"};

  private static Note amount(long amount) {
    return Note.on("balance", String.valueOf(amount));
  }

  private static Model<Long> account(
      Supplier<Throwable> failure, ConflictResolver<Long, Note> resolver) {
    return new Model<>(
        0L,
        (balance, note, context) -> {
          long next = balance + Long.parseLong(note.text());
          if (next >= 0) {
            return next;
          } else if (failure.get() instanceof RuntimeException exception) {
            throw exception;
          }
          throw (Error) failure.get();
        },
        resolver,
        false);
  }

  private static ReplicatedEvent<Note> ruling(
      String dot, long millis, boolean applies, String... seen) {
    ReplicatedEvent<Note> it = event(dot, millis, SECOND.payload(), seen);
    EventFields fields = it.fields().withRuling(new Ruling(SECOND.dot(), applies));
    return ReplicatedEvent.of(
        it.dot(), it.time(), it.context(), 1, null, fields, it.payload(), new byte[0]);
  }

  /** Folds the two withdrawals and further events in many orders, and compares the results. */
  @SafeVarargs
  private static NaiveFold.Result<Long, Note> fold(
      Model<Long> model, ReplicatedEvent<Note>... more) {
    List<ReplicatedEvent<Note>> events = new ArrayList<>(List.of(DEPOSIT, FIRST, SECOND));
    for (ReplicatedEvent<Note> one : more) {
      events.add(one);
    }
    NaiveFold.Result<Long, Note> expected = NaiveFold.fold(model, events);
    for (int seed = 0; seed < 30; seed++) {
      IndexedFold<Long, Note> fold = new IndexedFold<>(model);
      RandomHistories.batches(new Random(seed), events).forEach(fold::insert);
      assertThat(
              new NaiveFold.Result<>(
                  fold.state(), fold.history(0, 99).events(), fold.openConflicts()))
          .isEqualTo(expected);
    }
    return expected;
  }

  @Test
  void theLaterOfTwoWithdrawalsIsSetAsideAndTheFoldContinues() {
    var result = fold(ACCOUNT, event("node-2:2", 40, amount(5), "node-1:1", "node-2:1"));

    assertThat(result.state()).isEqualTo(35);
    assertThat(result.history().get(2).decision())
        .isEqualTo(Decision.escalateAndHold("not-applicable: java.lang.IllegalStateException"));
    assertThat(result.conflicts()).extracting(Escalation::id).containsExactly(SECOND.dot());
  }

  @Test
  void aLateEventCanMakeItFit() {
    var result = fold(ACCOUNT, event("node-3:1", 15, amount(50)));

    assertThat(result.state()).isEqualTo(20);
    assertThat(result.conflicts()).isEmpty();
  }

  @Test
  void aResolverThatThrowsSetsTheEventAsideAsTheOnlySideOfItsConflict() {
    ConflictResolver<Long, Note> broken =
        Resolvers.custom(
            Note::keys,
            conflict -> {
              throw new UnsupportedOperationException();
            });
    Escalation conflict = fold(account(AssertionError::new, broken)).conflicts().get(0);

    assertThat(conflict.reason()).endsWith("UnsupportedOperationException");
    assertThat(conflict.sides()).containsExactly(SECOND.dot());
  }

  @Test
  void aResolversReasonDoesNotMakeAnEventOneThatIsSetAside() {
    for (String reason :
        List.of(
            "not-applicable: the account is closed",
            "not-applicable: closed",
            "dismissed: by rule")) {
      ConflictResolver<Long, Note> holding =
          Resolvers.custom(Note::keys, conflict -> Decision.escalateAndHold(reason));
      var result = fold(account(AssertionError::new, holding));

      assertThat(result.conflicts().get(0).sides()).containsExactly(FIRST.dot(), SECOND.dot());
      assertThat(result.history().get(2).concurrentWith()).containsExactly(FIRST.dot());
      assertThat(result.conflicts().get(0).isSetAside()).isFalse();
      assertThat(result.conflicts().get(0).explanation()).isEqualTo(reason);
    }
  }

  @Test
  void aRulingThatAnOlderReleaseWroteForAResolversReasonStillSettlesTheConflict() {
    ConflictResolver<Long, Note> holding =
        Resolvers.custom(Note::keys, it -> Decision.escalateAndHold("not-applicable: closed"));

    assertThat(
            fold(account(AssertionError::new, holding), ruling("node-1:3", 40, false, ALL))
                .conflicts())
        .isEmpty();
  }

  @Test
  void theLawsHoldForAnAccountWhoseEventsFitTheirAuthorsState() {
    EntityLaws.of(ACCOUNT)
        .expectSetAside()
        .events((author, random) -> amount(author.state() >= 70 ? -70 : 100))
        .check();
  }

  @Test
  void whatMissedEventsDoNotExplainStillFailsTheFold() {
    var informed = event("node-2:1", 30, amount(-60), "node-1:1", "node-1:2");
    ConflictResolver<Long, Note> withoutKeys =
        Resolvers.custom(
            note -> {
              if (note.equals(SECOND.payload())) {
                throw new IllegalStateException();
              }
              return note.keys();
            },
            conflict -> Decision.apply());
    Map<Model<Long>, ReplicatedEvent<Note>> cases =
        Map.of(
            ACCOUNT,
            informed,
            account(AssertionError::new, Resolvers.none()),
            SECOND,
            account(IllegalStateException::new, withoutKeys),
            SECOND,
            Models.pretendingToCommute(ACCOUNT),
            SECOND);
    cases.forEach((model, last) -> {
      List<ReplicatedEvent<Note>> events = List.of(DEPOSIT, FIRST, last);
      IndexedFold<Long, Note> fold = new IndexedFold<>(model);
      fold.insert(events);
      assertThatThrownBy(fold::state).isInstanceOf(FoldException.class);
      assertThatThrownBy(() -> NaiveFold.fold(model, events)).isInstanceOf(FoldException.class);
    });
  }

  @Test
  void aLinearizableEventThatThrowsFailsTheFoldAlthoughItHasMissedALoser() {
    List<ReplicatedEvent<Note>> events =
        Stream.of(
                DEPOSIT,
                event("node-2:1", 20, amount(1)),
                event("node-1:2", 30, amount(-500), "node-1:1"))
            .map(it ->
                ReplicatedEvent.of(
                    it.dot(),
                    it.time(),
                    it.context(),
                    1,
                    null,
                    it.fields().linearizable(),
                    it.payload(),
                    new byte[0]))
            .toList();
    IndexedFold<Long, Note> fold = new IndexedFold<>(ACCOUNT);
    fold.insert(events);

    assertThatThrownBy(fold::state).hasMessageContaining("overdrawn");
    assertThatThrownBy(() -> NaiveFold.fold(ACCOUNT, events)).hasMessageContaining("overdrawn");
  }

  @Test
  void theFirstRulingSettlesTheConflictAndAppliesTheEventAtMostOnce() {
    var refill = event("node-1:3", 40, amount(100), ALL);
    String[] seen = Stream.concat(Stream.of(ALL), Stream.of("node-1:3")).toArray(String[]::new);
    for (boolean first : List.of(true, false)) {
      for (boolean second : List.of(true, false)) {
        var result =
            fold(
                ACCOUNT,
                refill,
                ruling("node-1:4", 50, first, seen),
                ruling("node-2:2", 60, second, seen));
        assertThat(result.state()).isEqualTo(first ? 70 : 130);
        assertThat(result.conflicts()).isEmpty();
      }
    }
    // The original fits after all, so the ruling has nothing to decide.
    var late = event("node-3:1", 15, amount(50));
    assertThat(fold(ACCOUNT, late, refill, ruling("node-1:4", 50, true, seen)).state())
        .isEqualTo(120);
  }

  @Test
  void aSnapshotKeepsTheEventUntilItIsDecided() {
    IndexedFold<Long, Note> fold = new IndexedFold<>(ACCOUNT);
    fold.insert(List.of(DEPOSIT, FIRST, SECOND));
    fold.markFinal(SECOND.time());
    fold.release(VersionVector.empty().with(Events.R1, 2).with(Events.R2, 1), List.of());
    IndexedFold<Long, Note> restarted =
        new IndexedFold<>(ACCOUNT, FoldOptions.DEFAULT, fold.checkpoint());

    assertThat(restarted.size()).isZero();
    assertThat(restarted.sides(SECOND.dot())).extracting(Judged::event).containsExactly(SECOND);
    restarted.insert(List.of(ruling("node-1:3", 50, false, ALL)));
    assertThat(restarted.openConflicts()).isEmpty();
    assertThat(restarted.state()).isEqualTo(30);
  }

  @Test
  void aRulingKeepsItsBytes() {
    Ruling ruling = new Ruling(new Dot(Events.R2, 3), true);
    byte[] stored = HexFormat.of().parseHex("01000000000000000300000000000000006e6f64652d32");

    assertThat(EventFields.NONE.withRuling(ruling).values().get(9)).isEqualTo(stored);
    assertThat(EventFields.of(Map.of(9, stored)).ruling()).isEqualTo(ruling);
    assertThatThrownBy(() -> EventFields.of(Map.of(9, new byte[3])))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void theTestKitsFailUnlessTheyExpectIt() {
    var kit = ReplicatedEntityTestKit.create(ACCOUNT, "a", "b");
    kit.at("a").run(amount(100));
    kit.deliverAll();
    kit.at("a").run(amount(-70));
    kit.at("b").run(amount(-60));
    kit.deliverAll();
    assertThatThrownBy(kit::assertConverged)
        .isInstanceOf(FoldException.class)
        .hasMessageContainingAll("overdrawn", "expectSetAside()")
        .hasMessageNotContaining("replay");
    kit.expectSetAside().assertConverged();
    assertThat(kit.at("b").conflicts()).hasSize(1);

    var laws =
        EntityLaws.of(Models.touchy(Models.append(Resolvers.none()), false))
            .histories(20)
            .events(random -> amount(random.nextInt(100)));
    assertThatThrownBy(laws::check)
        .isInstanceOf(LawViolation.class)
        .hasMessageContainingAll("does not fit", "expectSetAside()", "ClusterTestKit");
    laws.expectSetAside().check();
  }
}
