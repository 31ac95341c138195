package dev.converge.engine.internal.fold;

import static dev.converge.engine.support.Events.event;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.EventFields.Ruling;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.support.Events;
import dev.converge.engine.support.Models.Model;
import dev.converge.engine.support.Note;
import dev.converge.engine.support.RandomHistory;
import dev.converge.engine.testkit.internal.RandomHistories;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MissedFiringsTest {
  private static final Model<String> BASKET = basket(Resolvers.none());
  private static final ReplicatedEvent<Note> EXPIRY = firing("node-1:1", 50);
  private static final ReplicatedEvent<Note> PAYMENT = payment(40);

  /** Keeps whichever of payment and expiry comes first. */
  private static Model<String> basket(ConflictResolver<String, Note> resolver) {
    return new Model<>(
        "", (state, note, context) -> state.isEmpty() ? note.text() : state, resolver, false);
  }

  private static ReplicatedEvent<Note> firing(String dot, long millis) {
    ReplicatedEvent<Note> it = event(dot, millis, Note.on("k", "expired"));
    OriginId request = new OriginId("timer/expire/50");
    return ReplicatedEvent.of(
        it.dot(), it.time(), it.context(), 1, request, it.payload(), new byte[0]);
  }

  private static ReplicatedEvent<Note> payment(long written, String... seen) {
    ReplicatedEvent<Note> it =
        RandomHistory.recovered(event("node-3:1", 900, Note.on("k", "paid"), seen), written);
    return RandomHistory.with(it, it.fields().checkedAgainstTimers());
  }

  private static ReplicatedEvent<Note> dismissal() {
    ReplicatedEvent<Note> it = event("node-1:2", 950, PAYMENT.payload(), "node-1:1", "node-3:1");
    EventFields fields = it.fields().checkedAgainstTimers();
    return RandomHistory.with(it, fields.withRuling(new Ruling(PAYMENT.dot(), false)));
  }

  /** Folds the events in many orders, and compares the results with the specification. */
  private static NaiveFold.Result<String, Note> fold(
      Model<String> model, List<ReplicatedEvent<Note>> events) {
    NaiveFold.Result<String, Note> expected = NaiveFold.fold(model, events);
    for (int seed = 0; seed < 30; seed++) {
      IndexedFold<String, Note> fold = new IndexedFold<>(model);
      RandomHistories.batches(new Random(seed), events).forEach(fold::insert);
      assertThat(
              new NaiveFold.Result<>(
                  fold.state(), fold.history(0, 999).events(), fold.openConflicts()))
          .isEqualTo(expected);
    }
    return expected;
  }

  @Test
  void aPaymentThatIsRecoveredAfterTheExpiryIsAConflictUntilItIsDismissed() {
    var result = fold(BASKET, List.of(EXPIRY, PAYMENT));

    assertThat(result.state()).isEqualTo("expired");
    Escalation conflict = result.conflicts().get(0);
    assertThat(conflict.isWithTimer()).isTrue();
    assertThat(conflict.applied()).isTrue();
    assertThat(conflict.reason()).contains("timer/expire/50");
    assertThat(conflict.sides()).containsExactly(PAYMENT.dot());
    assertThat(fold(BASKET, List.of(EXPIRY, PAYMENT, dismissal())).conflicts()).isEmpty();
  }

  @Test
  void aPaymentThatItsResolverDiscardsIsAConflictWithTheSameDecisions() {
    Model<String> model = basket(Resolvers.firstWriterWins(note -> "k"));
    var result = fold(model, List.of(EXPIRY, PAYMENT));
    var unmarked =
        fold(
            model,
            List.of(
                EXPIRY, RandomHistory.recovered(event("node-3:1", 900, PAYMENT.payload()), 40)));

    assertThat(result.conflicts().get(0).applied()).isFalse();
    assertThat(result.conflicts().get(0).isSetAside()).isFalse();
    assertThat(unmarked.conflicts()).isEmpty();
    assertThat(result.history().get(1).decision()).isEqualTo(unmarked.history().get(1).decision());
  }

  @Test
  void aFiringThatIsEarlierOrSeenOrOrderedLaterIsNoConflict() {
    assertThat(fold(BASKET, List.of(EXPIRY, payment(60))).conflicts()).isEmpty();
    assertThat(fold(BASKET, List.of(EXPIRY, payment(40, "node-1:1"))).conflicts()).isEmpty();
    assertThat(fold(BASKET, List.of(firing("node-1:1", 901), PAYMENT)).conflicts()).isEmpty();
    assertThat(fold(BASKET, List.of(firing("node-2:1", 30), EXPIRY, PAYMENT)).conflicts())
        .as("only the first execution counts")
        .isEmpty();
  }

  @Test
  void aLateFiringThatChangesNoStateIsFound() {
    List<ReplicatedEvent<Note>> events = new ArrayList<>();
    events.add(event("node-2:1", 1, Note.on("k", "closed")));
    for (int i = 2; i < 400; i++) {
      events.add(event("node-2:" + i, 2L * i, Note.on("other", "noise"), "node-2:" + (i - 1)));
    }
    events.add(PAYMENT);
    IndexedFold<String, Note> fold = new IndexedFold<>(BASKET);
    fold.insert(events);
    fold.insert(List.of(EXPIRY));

    assertThat(fold.openConflicts()).extracting(Escalation::id).containsExactly(PAYMENT.dot());
  }

  @Test
  void theFiringAndTheConflictOutliveTheirEventsInMemory() {
    VersionVector expired = VersionVector.empty().with(Events.R1, 1);
    IndexedFold<String, Note> fold = restartedAfter(new IndexedFold<>(BASKET), EXPIRY, expired);
    fold = restartedAfter(fold, PAYMENT, expired.with(PAYMENT.replica(), 1));

    assertThat(fold.size()).isZero();
    assertThat(fold.openConflicts()).isEqualTo(fold(BASKET, List.of(EXPIRY, PAYMENT)).conflicts());
    fold.insert(List.of(dismissal()));
    assertThat(fold.openConflicts()).isEmpty();
  }

  private static IndexedFold<String, Note> restartedAfter(
      IndexedFold<String, Note> fold, ReplicatedEvent<Note> event, VersionVector stable) {
    fold.insert(List.of(event));
    fold.markFinal(new HybridTimestamp(event.time().millis() + 1, 0));
    fold.release(stable, List.of());
    return new IndexedFold<>(BASKET, FoldOptions.DEFAULT, fold.checkpoint());
  }
}
