package dev.converge.engine.fold;

import static dev.converge.engine.support.Events.event;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.internal.fold.NaiveFold;
import dev.converge.engine.support.Events;
import dev.converge.engine.support.Models;
import dev.converge.engine.support.Note;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Who has seen a repetition has seen what it repeats. */
class RepeatedEventsTest {
  /** Notes by their dots; one that says "clear" takes away what its author had seen. */
  private static final EntityModel<Set<Dot>, Note> BOARD =
      new Models.Model<>(
          Set.of(),
          (notes, note, context) -> {
            Set<Dot> after = new TreeSet<>(notes);
            if (note.text().equals("clear")) {
              after.removeIf(context.dependencies()::contains);
            } else {
              after.add(context.dot());
            }
            return after;
          },
          Resolvers.none(),
          false);

  private static final EntityModel<List<String>, Note> PERSONS =
      Models.append(Resolvers.decidedBy(Note::resolution, Resolvers.escalate(Note::keys, true)));

  private static final Note TEA = Note.on("tea", "two");
  private static final Note CLEAR = Note.on("tea", "clear");
  private static final ReplicatedEvent<Note> COUNTS = event("node-1:1", 10, "phone:1", TEA);
  private static final ReplicatedEvent<Note> REPETITION =
      knowing(event("node-2:1", 20, "phone:1", TEA));
  private static final ReplicatedEvent<Note> UNDONE =
      knowing(event("node-2:2", 30, CLEAR, "node-2:1"));

  private static ReplicatedEvent<Note> knowing(ReplicatedEvent<Note> event) {
    return knowing(event, Events.NEWEST_RULES);
  }

  private static ReplicatedEvent<Note> knowing(ReplicatedEvent<Note> event, EventFields rules) {
    return ReplicatedEvent.of(
        event.dot(),
        event.time(),
        event.context(),
        event.schemaVersion(),
        event.originId(),
        rules,
        event.payload(),
        event.payload().bytes());
  }

  /** The state, which is the same for the naive fold, and for the indexed one in both orders. */
  private static <S> S state(EntityModel<S, Note> model, List<ReplicatedEvent<Note>> events) {
    NaiveFold.Result<S, Note> expected = NaiveFold.fold(model, events);
    for (int late = 0; late < events.size(); late++) {
      IndexedFold<S, Note> fold = new IndexedFold<>(model);
      int last = late;
      events.stream().filter(e -> e != events.get(last)).forEach(e -> fold.insert(List.of(e)));
      fold.insert(List.of(events.get(last)));
      assertThat(fold.state()).isEqualTo(expected.state());
      assertThat(fold.openConflicts()).isEqualTo(expected.conflicts());
    }
    return expected.state();
  }

  @Test
  void whatWasUndoneAfterARepetitionStaysUndone() {
    assertThat(state(BOARD, List.of(COUNTS, REPETITION, UNDONE))).isEmpty();
  }

  @Test
  void anEventWithoutTheNumberOfTheRuleIsJudgedWithoutIt() {
    ReplicatedEvent<Note> undone = event("node-2:2", 30, CLEAR, "node-2:1");
    ReplicatedEvent<Note> repetition = event("node-2:1", 20, "phone:1", TEA);
    assertThat(state(BOARD, List.of(COUNTS, REPETITION, undone))).containsExactly(COUNTS.dot());
    assertThat(state(BOARD, List.of(COUNTS, repetition, UNDONE))).containsExactly(COUNTS.dot());
  }

  @Test
  void ofSeveralEventsEachStandsForTheOneWithItsNumber() {
    ReplicatedEvent<Note> first = event("node-1:1", 10, "r\u001f1\u001fnode-1:1", TEA);
    ReplicatedEvent<Note> second = event("node-1:2", 11, "r\u001f2\u001fnode-1:1", TEA, "node-1:1");
    ReplicatedEvent<Note> again = knowing(event("node-2:1", 20, "r\u001f1\u001fnode-2:1", TEA));
    ReplicatedEvent<Note> more =
        knowing(event("node-2:2", 21, "r\u001f2\u001fnode-2:1", TEA, "node-2:1"));
    ReplicatedEvent<Note> undone = knowing(event("node-3:1", 30, CLEAR, "node-2:1"));
    assertThat(state(BOARD, List.of(first, second, again, more, undone)))
        .containsExactly(second.dot());
    undone = knowing(event("node-3:1", 30, CLEAR, "node-2:1", "node-2:2"));
    assertThat(state(BOARD, List.of(first, second, again, more, undone))).isEmpty();
  }

  @Test
  void whatAPersonDecidedAboutARepetitionIsDecidedAboutWhatCounts() {
    // The other side comes before both, or between them: then the conflict bears its name.
    for (long other : new long[] {5, 15}) {
      ReplicatedEvent<Note> side = knowing(event("node-3:1", other, Note.on("tea", "three")));
      Note decision =
          Note.decision(Set.of("tea"), REPETITION.dot(), List.of(REPETITION.dot(), side.dot()));
      ReplicatedEvent<Note> decided =
          knowing(event("node-2:2", 30, decision, "node-2:1", "node-3:1"));
      List<ReplicatedEvent<Note>> events = List.of(COUNTS, side, REPETITION, decided);
      state(PERSONS, events);
      assertThat(NaiveFold.fold(PERSONS, events).conflicts()).isEmpty();
    }
  }

  @Test
  void aHandlerLearnsWhatCountsForARepetitionThatADecisionNames() {
    EntityModel<List<Dot>, Note> chosen =
        new Models.Model<>(
            List.of(),
            (none, note, context) ->
                note.resolution().stream()
                    .flatMap(said -> said.sides().stream())
                    .map(context::counted)
                    .toList(),
            Resolvers.decidedBy(Note::resolution, Resolvers.escalate(Note::keys, true)),
            false);
    ReplicatedEvent<Note> side = knowing(event("node-3:1", 15, Note.on("tea", "three")));
    Note decision =
        Note.decision(Set.of("tea"), REPETITION.dot(), List.of(REPETITION.dot(), side.dot()));
    ReplicatedEvent<Note> decided = event("node-2:2", 30, decision, "node-2:1", "node-3:1");
    assertThat(state(chosen, List.of(COUNTS, side, REPETITION, knowing(decided))))
        .containsExactly(COUNTS.dot(), side.dot());
    // Whoever replays what was written before has to come to the state that was stored then.
    ReplicatedEvent<Note> before = knowing(decided, EventFields.of(1, null));
    assertThat(state(chosen, List.of(COUNTS, side, REPETITION, before)))
        .containsExactly(REPETITION.dot(), side.dot());
  }

  @Test
  void aRepetitionThatHasLeftMemoryIsKnownUntilNobodyCanBeWithoutWhatItRepeats() {
    IndexedFold<Set<Dot>, Note> fold = new IndexedFold<>(BOARD);
    fold.insert(List.of(COUNTS, REPETITION));
    VersionVector all =
        VersionVector.empty().with(COUNTS.replica(), 1).with(REPETITION.replica(), 1);
    fold.finalUpTo(new HybridTimestamp(25, 0));
    fold.release(all, List.of(), VersionVector.empty());
    FoldCheckpoint<Set<Dot>, Note> stored = fold.checkpoint();
    assertThat(stored.repeated())
        .containsExactly(new RepeatedEvent(REPETITION.dot(), COUNTS.dot()));
    for (IndexedFold<Set<Dot>, Note> one :
        List.of(fold, new IndexedFold<>(BOARD, FoldOptions.DEFAULT, stored))) {
      one.insert(List.of(UNDONE));
      assertThat(one.state()).isEmpty();
    }
    fold.finalUpTo(new HybridTimestamp(40, 0));
    fold.release(all.with(UNDONE.replica(), 2), List.of(), all);
    assertThat(fold.checkpoint().repeated()).isEmpty();
  }
}
