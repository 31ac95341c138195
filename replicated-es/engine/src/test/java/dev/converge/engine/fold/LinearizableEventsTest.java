package dev.converge.engine.fold;

import static dev.converge.engine.support.Events.event;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.FoldRules;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.support.Models;
import dev.converge.engine.support.Note;
import dev.converge.engine.support.RandomHistory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LinearizableEventsTest {
  private static final OriginId REQUEST = new OriginId("r");

  private final IndexedFold<List<String>, Note> fold =
      new IndexedFold<>(Models.append(Resolvers.none()));

  private static ReplicatedEvent<Note> marked(
      String dot, int time, String request, String... seen) {
    ReplicatedEvent<Note> plain = event(dot, time, request, Note.on("a", dot), seen);
    return RandomHistory.with(plain, EventFields.of(FoldRules.NEWEST, null).linearizable());
  }

  @Test
  void theMarkKeepsItsBytes() {
    assertThat(EventFields.NONE.linearizable())
        .isEqualTo(EventFields.of(Map.of(8, new byte[] {1})));
    assertThat(EventFields.NONE.voided()).isEqualTo(EventFields.of(Map.of(8, new byte[] {2})));
  }

  @Test
  void missingOnlyALoserIsNoLoss() {
    fold.insert(
        List.of(marked("a:1", 1, "x"), marked("b:1", 2, "y"), marked("a:2", 3, "z", "a:1")));

    assertThat(fold.state()).containsExactly("a:1", "a:2");
  }

  @Test
  void aLoserDoesNotCountForItsRequestEvenAfterItHasLeftMemory() {
    fold.insert(List.of(marked("b:1", 2, "r")));
    assertThat(fold.find(REQUEST)).contains(Dot.parse("b:1"));
    fold.insert(List.of(marked("a:1", 1, "x")));
    assertThat(fold.find(REQUEST)).isEmpty();

    var again = marked("b:2", 3, "r", "a:1", "b:1");
    fold.markFinal(new HybridTimestamp(2, 0));
    fold.release(again.context().vector(), List.of());
    assertThat(fold.released()).isEqualTo(2);
    assertThat(fold.find(REQUEST)).isEmpty();
    fold.insert(List.of(again));

    assertThat(fold.state()).containsExactly("a:1", "b:2");
    assertThat(fold.find(REQUEST)).contains(Dot.parse("b:2"));
  }

  @Test
  void seeingAnotherExecutionOfTheWinnersRequestIsNotSeeingTheWinner() {
    fold.insert(
        List.of(marked("a:1", 1, "r"), marked("b:1", 2, "r"), marked("b:2", 3, "z", "b:1")));

    assertThat(fold.state()).containsExactly("a:1");
  }

  @Test
  void aModelThatCommutesFailsInsteadOfApplyingLosers() {
    IndexedFold<Long, Note> sum = new IndexedFold<>(Models.sum());
    sum.insert(List.of(marked("a:1", 1, "x")));

    assertThatThrownBy(sum::state).hasMessageContaining("commutes() must return false");
  }
}
